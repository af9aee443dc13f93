//go:build live

package endtoend

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"unsafe"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	children "github.com/idemstorm/idemstorm/harness/base/process"
)

// withoutNamespaces forbids user namespaces for one command, as Docker and Ubuntu 24.04 do by default.
func withoutNamespaces(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		t.Fatal(err)
	}
	const forbid = `echo 0 >/proc/sys/user/max_user_namespaces && exec setpriv --inh-caps=-all --ambient-caps=-all "$@"`
	cmd.Path, cmd.Args = unshare, append([]string{"unshare", "-U", "--map-current-user", "--keep-caps", "sh", "-c", forbid, "sh"}, cmd.Args...)
}

// hideLandlock lets the kernel answer this thread's children as one without Landlock does.
func hideLandlock() error {
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_LANDLOCK_CREATE_RULESET, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return err
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	return unix.Prctl(unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)), 0, 0)
}

func expectWithoutNamespaces(t *testing.T, limit func() error, cmd *exec.Cmd, out *bytes.Buffer, exit int, texts ...string) {
	t.Helper()
	withoutNamespaces(t, cmd)
	if err := children.StartLimited(cmd, limit); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // the exit code tells
	for _, text := range texts {
		if cmd.ProcessState.ExitCode() != exit || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), text) {
			t.Fatalf("%v: want exit code %d and %q:\n%s", cmd.ProcessState, exit, text, out)
		}
	}
}

// inVariable is a target file without a version, whose service takes the path of its database from a variable.
const inVariable = `start: {command: [python3, app.py]}
stores: {DB: sqlite}
schema: {command: [python3, -c, "import os, sqlite3; sqlite3.connect(os.environ['DB']).execute('CREATE TABLE orders (id integer PRIMARY KEY, key text)')"]}
allow: [./signs]
request: {path: /orders}
`

func TestWithoutNamespacesTheServiceChangesNoFileOfTheUser(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	d.write(t, "idemstorm.yaml", inVariable)
	d.write(t, "Procfile", "")
	before := d.files(t)
	noLimit := func() error { return nil }
	for _, c := range []struct {
		notes string // the file that the service overwrites at its start, beside those of its project
		exit  int
		says  string
	}{
		{"notes.txt", 0, "Files: protected"},
		{"", 3, "write its path under allow"}, // in its home folder
		{"../data/dev.db", 3, "write its path under allow"},
		{filepath.Join(d.dir, ".env"), 3, "write its path under allow"},
	} {
		cmd, out := d.test(t, "NOTES="+c.notes, "--only", "race")
		expectWithoutNamespaces(t, noLimit, cmd, out, c.exit, c.says)
		d.awaitNothingLeft(t)
		if diff := cmp.Diff(before, d.files(t)); diff != "" {
			t.Fatalf("with %q (-before +after):\n%s", c.notes, diff)
		}
	}
	if _, err := os.Stat(filepath.Join(d.dir, "signs", "served")); err != nil {
		t.Errorf("a write under allow was not real: %v", err)
	}
}

func TestWithoutNamespacesAndLandlockNothingStartsUntilTheUserAgrees(t *testing.T) {
	t.Parallel()
	d := newDeveloper(t)
	d.write(t, "idemstorm.yaml", inVariable)
	d.write(t, "Procfile", "")
	before := d.files(t)
	cmd, out := d.test(t, "NOTES=notes.txt", "--only", "race")
	expectWithoutNamespaces(t, hideLandlock, cmd, out, 2, "neither namespaces nor Landlock", "nothing was run", "--unguarded")
	if started, _ := os.ReadDir(filepath.Join(d.dir, "signs")); len(started) > 0 {
		t.Errorf("the service has written %v", started)
	}
	cmd, out = d.test(t, "NOTES=notes.txt", "--only", "race", "--unguarded")
	expectWithoutNamespaces(t, hideLandlock, cmd, out, 0, "Files: not protected")
	if diff := cmp.Diff(before, d.files(t)); diff != "" { // the copy still keeps its project as it is
		t.Error(diff)
	}
}
