//go:build live

package view

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// shell runs a script in a view, or on the real files for nil.
func shell(t testing.TB, v *View, dir, script string) string {
	t.Helper()
	cmd := exec.Command("/bin/sh", "-ec", script)
	cmd.Dir = dir
	check(t, v.Enter(cmd))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
	return string(out)
}

func open(t testing.TB, o Options) *View {
	t.Helper()
	v, err := New(o)
	check(t, err)
	t.Cleanup(func() { check(t, v.Close()) })
	return v
}

// repository returns the folder of a service. The name of its repository would need escapes in the options of a mount.
func repository(t *testing.T) (dir string) {
	t.Helper()
	top := t.TempDir()
	shell(t, nil, top, `mkdir -p 'a, b:c/.git' 'a, b:c/api/old/deep' 'a, b:c/api/through' beside
		echo mine > beside/file; cd 'a, b:c'; echo mine > top; cd api; echo mine | tee .env gone > old/deep/file; ln -s ../../beside link`)
	return filepath.Join(top, "a, b:c", "api")
}

const (
	write = `echo new | tee .env ../top link/file > added; rm gone; rm -r old; mkdir old; echo new > old/other
		printf '#!/bin/sh\necho built\n' > program; chmod 555 program; touch -d 2020-01-01 program; mkdir sealed; chmod 555 sealed`
	show = `cd ../..; find . -type f | sort | while read -r f; do echo "$f $(cat "$f")"; done; find . -type d | sort`
)

func TestWritesStayInTheView(t *testing.T) {
	dir := repository(t)
	before, v := shell(t, nil, dir, show), open(t, Options{Dir: dir})
	shell(t, v, dir, write)
	if now := shell(t, nil, dir, show); now != before {
		t.Errorf("the real files were\n%s\nand are\n%s", before, now)
	}
	if other := shell(t, open(t, Options{Dir: dir}), dir, show); other != before {
		t.Errorf("another view has\n%s", other)
	}
	if text, _ := os.ReadFile(v.Locate(filepath.Join(dir, "link", "file"))); string(text) != "new\n" {
		t.Errorf("behind a link, this program reads %q", text)
	}
	a, name, _ := v.AreaOf(Resolved(filepath.Join(dir, ".env")))
	written, _ := os.ReadFile(filepath.Join(a.Written, name))
	origin, _ := os.ReadFile(v.Origin(a, name))
	if !a.Project || name != "api/.env" || string(written) != "new\n" || string(origin) != "mine\n" {
		t.Errorf("%s in %+v was %q, and is %q", name, a, origin, written)
	}
	built := exec.Command("./program")
	built.Dir = dir
	check(t, v.Enter(built))
	check(t, built.Run())
}

func TestChosenPathsPassThrough(t *testing.T) {
	dir := repository(t)
	v := open(t, Options{Dir: dir, Through: []string{filepath.Join(dir, "through"), filepath.Join(dir, "absent")}})
	v.LetThrough(filepath.Join(dir, "link"))
	shell(t, v, dir, "echo new | tee through/a link/file > .env")
	if got := shell(t, nil, dir, "cat through/a link/file .env"); got != "new\nnew\nmine\n" {
		t.Errorf("the real files hold %q", got)
	}
	if err := Available(dir, []string{filepath.Dir(dir)}); err == nil || !strings.Contains(err.Error(), "allow lists") {
		t.Errorf("if the whole project passes through, the error is %v", err)
	}
}

func TestWhatNoAreaCoversIsReadOnly(t *testing.T) {
	dir := repository(t)
	v := open(t, Options{Dir: dir})
	a, _, _ := v.AreaOf(Resolved(dir))
	v.areas = []Area{a}
	if got := shell(t, v, dir, "! (echo new > link/file) 2>&1; cat link/file"); !strings.HasSuffix(got, "Read-only file system\nmine\n") {
		t.Errorf("a write gives %q", got)
	}
}

func TestLaterViewsBeginWithWhatWasKept(t *testing.T) {
	ctx, remove := WithBases(t.Context())
	t.Cleanup(func() { check(t, remove()) })
	dir := repository(t)
	o := Options{Dir: dir, Base: BaseOf(ctx, "a")}
	first := open(t, o)
	shell(t, first, dir, write)
	check(t, first.Keep(nil))
	want := shell(t, first, dir, show)
	shell(t, first, dir, "echo late > .env")

	second := open(t, o)
	if got := shell(t, second, dir, show); got != want {
		t.Errorf("the second view has\n%s\nwant\n%s", got, want)
	}
	if got := shell(t, second, dir, "./program; date -r program +%F"); got != "built\n2020-01-01\n" {
		t.Errorf("the built program gives %q", got)
	}
	shell(t, second, dir, "rm added; echo again > gone; echo more > old/more")
	want = shell(t, second, dir, show)
	shell(t, second, dir, "echo left out > ../top")
	a, _, _ := second.AreaOf(Resolved(dir))
	check(t, second.Keep(Copiers{filepath.Join(a.Written, "top"): nil}))
	if got := shell(t, open(t, o), dir, show); got != want {
		t.Errorf("the third view has\n%s\nwant\n%s", got, want)
	}
}
