package prompt

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
)

// typist presses its next key whenever it is asked for one.
type typist struct {
	keyboard *os.File
	keys     []string
}

func (u *typist) Write(text []byte) (int, error) {
	if strings.Contains(string(text), "Press ") && len(u.keys) > 0 {
		if _, err := u.keyboard.WriteString(u.keys[0]); err != nil {
			return 0, err
		}
		u.keys = u.keys[1:]
	}
	return len(text), nil
}

const beforeKeys = "version: 6\nstart: {command: [serve]}\nrequest: {path: /pay}\n"

// atTerminal opens a prompt on a new terminal, and checks in the end that the terminal reads whole lines again.
func atTerminal(t *testing.T, keys ...string) Prompt {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	must(err)
	must(unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0))
	n, err := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	must(err)
	tty, err := os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	must(err)
	t.Cleanup(func() {
		if mode, err := unix.IoctlGetTermios(int(tty.Fd()), getTermios); err != nil || mode.Lflag&unix.ICANON == 0 || mode.Lflag&unix.ECHO == 0 {
			t.Errorf("the terminal was not restored: %v", err)
		}
		must(tty.Close())
		must(keyboard.Close())
	})
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	must(os.WriteFile(file, []byte(beforeKeys), 0o600))
	return Prompt{in: bufio.NewReader(tty), out: &typist{keyboard, keys}, file: file, tty: tty}
}

var counting = result.Question{Kind: result.AmbiguousPlace, Place: "jobs.n", Owner: "jobs", Text: "It counts.", Fixes: []result.Fix{
	{Field: "once", Value: "jobs.n", List: true}, {Field: "not_compared", Value: "jobs.n", List: true, Recommended: true},
}}

func TestOneKeyWithoutEnterAnswersAReview(t *testing.T) {
	const arrowUp, ctrlD = "\x1b[A", "\x04"
	for keys, added := range map[string]string{"a": "not_compared: [jobs.n]\n", "o 1": "once: [jobs.n]\n", arrowUp + " s": "", ctrlD: ""} {
		p := atTerminal(t, strings.Fields(keys)...)
		err := p.review(t.Context(), []result.Question{counting})
		if got, _ := os.ReadFile(p.file); err != nil || string(got) != beforeKeys+added {
			t.Errorf("%q: %v\n%s", keys, err, got)
		}
	}
}

func TestOneKeyAtTheEndOfATestWritesTheRecommendedLines(t *testing.T) {
	stage := combined.Stage{Name: "check", Fits: true}
	stage.Ask(counting)
	for key, added := range map[string]string{"a": "not_compared: [jobs.n]\n", "\n": ""} {
		p, dir := atTerminal(t, key), t.TempDir()
		result := combined.Result{Target: p.file, Stages: []combined.Stage{stage}}
		if err := (combined.Saved{Schema: combined.Schema, Result: result, Verdict: result.Judge()}).Save(dir); err != nil {
			t.Fatal(err)
		}
		_, err := p.AcceptAtEnd(t.Context(), reports.Combined(result), dir)
		_, missing := os.Stat(filepath.Join(dir, model.HTMLFile))
		if got, _ := os.ReadFile(p.file); err != nil || string(got) != beforeKeys+added || (missing == nil) != (added != "") {
			t.Errorf("%q: %v, %v\n%s", key, err, missing, got)
		}
	}
}

func TestEachRouteWithoutAKeyIsAnsweredByAKeyOfItsOwn(t *testing.T) {
	p := atTerminal(t, "1", "2")
	const before = "version: 6\nstart: {command: [serve]}\nrecord: npm test\n"
	if err := os.WriteFile(p.file, []byte(before), 0o600); err != nil {
		t.Fatal(err)
	}
	result := combined.Result{Target: p.file}
	for _, name := range []string{"POST /login", "POST /checkout"} {
		result.Routes = append(result.Routes, combined.Route{Name: name, Title: name})
		result.Stages = append(result.Stages, combined.Stage{Name: "check", Route: name, Fits: true, Repeats: []string{"rows"}})
	}
	code, err := p.AcceptAtEnd(t.Context(), reports.Combined(result), t.TempDir())
	got, _ := os.ReadFile(p.file)
	if err != nil || code != verdict.ExitInconclusive || string(got) != before+"may_repeat: [\"POST /login\"]\nmust_not_repeat: [\"POST /checkout\"]\n" {
		t.Errorf("exit code %d, %v\n%s", code, err, got)
	}
}

func TestOnlyTheKeyYAgreesToAnUnguardedTest(t *testing.T) {
	for key, want := range map[string]bool{"y": true, "n": false, "\n": false, "\x04": false} {
		if got := atTerminal(t, key).Agrees(t.Context()); got != want {
			t.Errorf("%q agrees: %t", key, got)
		}
	}
}
