//go:build live

package view

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
)

// answered runs a script whose calls the view answers, or one on the real files for nil. Unlike mv, its command
// "move" does not fall back to a copy.
func answered(t testing.TB, v *View, dir, script string) string {
	t.Helper()
	const move = `move() { perl -e 'rename $ARGV[0], $ARGV[1] or print "$!\n"' "$@"; }; `
	watch := netwatch.New(nil)
	defer watch.Close()
	var out bytes.Buffer
	cmd := exec.Command("/bin/sh", "-c", move+script+"; true")
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &out, &out
	check(t, v.Enter(cmd))
	check(t, watch.StartAnswering(cmd, func(c *netwatch.Call) {
		if !v.Answer(c, func(f func()) bool { go f(); return true }, func(string) {}) {
			c.Continue()
		}
	}, v.Calls()...))
	check(t, cmd.Wait())
	return out.String()
}

// expectAsReal runs a script in a view, and then on the real files.
func expectAsReal(t *testing.T, dir, script string) {
	t.Helper()
	before, v := shell(t, nil, dir, show), open(t, Options{Dir: dir})
	got := answered(t, v, dir, script+"; "+show)
	if why := v.CausedError(); why != "" {
		t.Error(why)
	}
	if now := shell(t, nil, dir, show); now != before {
		t.Errorf("the real files were\n%s\nand are\n%s", before, now)
	}
	if want := answered(t, nil, dir, script+"; "+show); got != want {
		t.Errorf("the view gives\n%s\nand the real files give\n%s", got, want)
	}
}

func TestMovesGiveTheSameResultAsOnTheRealFiles(t *testing.T) {
	for name, script := range map[string]string{
		"from the temporary folder": `f=$(mktemp); echo new > $f; chmod 640 $f; move $f old/deep/file; stat -c %a old/deep/file`,
		"out of the project":        `move .env link/env; move old/ ../../beside/old/`,
		"through an absolute link":  `ln -s "$PWD/old" link/back; move link/file link/back/deep/file; move link/back back; ls back/`,
		"a folder of the user":      `exec 3> old/log; move old older; echo late >&3; mkdir old`,
		"a hard link":               `ln link/file linked; ln link/file .env`,
		"errors":                    `move link/absent a; move link/file old; move ../../beside old; move old old/deep/a; echo more >> link/file`,
		"one of many wins":          `for i in 1 2 3 4 5 6; do move link/file won & done; wait`,
		"another file system":       `f=$(mktemp -p /dev/shm); move $f here; rm -f $f`,
		"devices":                   `echo a > /dev/null; echo b > /dev/stdout; mkdir -p /dev; rm -f /absent`,
	} {
		t.Run(name, func(t *testing.T) { expectAsReal(t, repository(t), script) })
	}
}

func TestErrorsOfTheViewAreNamedWithTheirFix(t *testing.T) {
	for _, c := range []struct {
		script, why, fix string
		onlyProject      bool
	}{
		{"echo > link/file", "beside/file is read-only", `/beside"]`, true},
		{"echo > link/new", "beside is read-only", `/beside"]`, true},
		{"mkdir link/new", "beside is read-only", `/beside"]`, true},
		{"rm -f link/file", "beside is read-only", `/beside"]`, true},
		{"move .env link/new", "beside is read-only", `/beside"]`, true},
		{"rmdir old/deep", "it is a mount point", `/old"]`, false},
		{"mv old older", "it contains a mount point", "allow: [.]", false},
		{"exec 3> link/new; move link/new new; echo late >&3", "lost that write", "TMPDIR", false},
	} {
		dir := repository(t)
		before, v := shell(t, nil, dir, show), open(t, Options{Dir: dir, Through: []string{filepath.Join(dir, "old", "deep")}})
		if a, _, _ := v.AreaOf(Resolved(dir)); c.onlyProject {
			v.areas = []Area{a}
		}
		answered(t, v, dir, c.script)
		if got := v.CausedError(); !strings.Contains(got, c.why) || !strings.Contains(got, c.fix) {
			t.Errorf("%s gives %q", c.script, got)
		}
		if now := shell(t, nil, dir, show); now != before {
			t.Errorf("%s has changed the real files to\n%s", c.script, now)
		}
	}
}

// preparedVariable names the project for a test that runs again in a child process.
const preparedVariable = "VIEW_TEST_PROJECT"

// rerun runs a script in a new project, and then the tests that match a pattern, in the same process.
func rerun(t *testing.T, pattern, script string, attributes *syscall.SysProcAttr) {
	t.Helper()
	dir, temp := repository(t), t.TempDir()
	program, err := os.Executable()
	check(t, err)
	check(t, os.Chmod(filepath.Dir(temp), 0o755))
	cmd := exec.Command("/bin/sh", "-ec", `cp "$0" $TMPDIR/test; `+script+`; exec $as $TMPDIR/test -test.run "$1"`, program, pattern)
	cmd.Dir, cmd.SysProcAttr, cmd.Env = dir, attributes, append(os.Environ(), preparedVariable+"="+dir, "TMPDIR="+temp, "as=")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// asNobody makes rerun give up root. The user has a second group, 100.
const asNobody = `chown -R 65534:65534 ../.. $TMPDIR; as="setpriv --reuid 65534 --regid 65534 --groups 100"`

func TestFoldersWithMountsBelowThemTakeWrites(t *testing.T) {
	if dir := os.Getenv(preparedVariable); dir != "" {
		expectAsReal(t, dir, `echo new | tee -a .env old/deep/file through/file $TMPDIR/log $TMPDIR/a/b/new $TMPDIR/a/new > $TMPDIR/new
			rm gone; move $TMPDIR/new old/new; cat $TMPDIR/log link/file; test -p $TMPDIR/pipe && echo pipe`)
		return
	}
	const mounts = `mkdir -p $TMPDIR/a/b; mount -t tmpfs none $TMPDIR/a/b; mount -t tmpfs none through
		echo mine | tee through/file > $TMPDIR/log; mkfifo $TMPDIR/pipe`
	own := &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	if os.Geteuid() == 0 {
		rerun(t, t.Name(), mounts+"; "+asNobody, own)
	} else {
		own.Cloneflags = syscall.CLONE_NEWUSER
		own.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		own.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	rerun(t, t.Name(), mounts, own)
}

// BenchmarkOpenForWriting shows what it costs that the view sees each such call.
func BenchmarkOpenForWriting(b *testing.B) {
	const script = `perl -e 'open F, ">>log" for 1..10000'`
	for name, run := range map[string]func(testing.TB, *View, string, string) string{"seen": answered, "unseen": shell} {
		b.Run(name, func(b *testing.B) {
			dir := b.TempDir()
			v := open(b, Options{Dir: dir})
			for b.Loop() {
				run(b, v, dir, script)
			}
		})
	}
}
