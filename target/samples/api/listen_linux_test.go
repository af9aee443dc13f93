//go:build live

// Package api_test records clicks in a browser. cases.yaml has the tests that need none.
package api_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/idemstorm/idemstorm/target/internal/cases"
)

const typedPassword = "made-up-password-7"

var variables = []string{"FAULTS=", "COLUMNS=200"}

type project struct{ dir, idemstorm string }

func (p project) expect(t *testing.T, args []string, exit int, texts ...string) {
	t.Helper()
	cases.Run(t, p.dir, variables, append([]string{p.idemstorm}, args...)...).Expect(t, exit, texts...)
}

func (p project) read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(p.dir, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func (p project) add(t *testing.T, file, lines string) {
	t.Helper()
	err := os.WriteFile(filepath.Join(p.dir, file), []byte(p.read(t, file)+lines), 0o644)
	if err != nil {
		t.Fatal(err)
	}
}

// enrolInChromium logs in and sends the form. The last page stays open, with its event stream.
func enrolInChromium(t *testing.T, address string) {
	t.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.Flag("no-sandbox", os.Geteuid() == 0), chromedp.DisableGPU)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewExecAllocator(ctx, append(options, chromedp.WSURLReadTimeout(time.Minute))...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	err := chromedp.Do(ctx, chromedp.Navigate(address),
		chromedp.SendKeys("input[name=word]", typedPassword+"\r"),
		chromedp.SendKeys("input[name=name]", "a student\r"),
		chromedp.WaitVisible("#done"))
	if err != nil {
		t.Fatalf("click in chromium (it must be installed): %v", err)
	}
}

// listen clicks when it is asked to, and then presses Enter.
func (p project) listen(t *testing.T, exit int, text string, args ...string) {
	t.Helper()
	cmd := cases.Command(t.Context(), p.dir, variables, p.idemstorm, append([]string{"test", "--listen", "--downloads=false"}, args...)...)
	keyboard, noInput := cmd.StdinPipe()
	screen, noOutput := cmd.StdoutPipe()
	cmd.Stderr = cmd.Stdout
	if err := errors.Join(noInput, noOutput, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	invitation := regexp.MustCompile(`Open (http://localhost:\d+)`)
	for lines := bufio.NewScanner(io.TeeReader(screen, &out)); lines.Scan(); {
		if m := invitation.FindStringSubmatch(lines.Text()); m != nil {
			enrolInChromium(t, m[1])
			p.expectNoPassword(t) // as if the test were killed now
			fmt.Fprintln(keyboard)
		}
	}
	err := cmd.Wait()
	t.Log(out.String())
	if cmd.ProcessState.ExitCode() != exit || !strings.Contains(out.String(), text) || len(invitation.FindAllString(out.String(), -1)) != 1 {
		t.Fatalf("%v, want exit %d, one invitation and %q", err, exit, text)
	}
}

// expectNoPassword looks into all files but the service and the saved clicks.
func (p project) expectNoPassword(t *testing.T) {
	t.Helper()
	grep := exec.Command("grep", "-rl", "--exclude=server.js", "--exclude-dir=.clicks", typedPassword, p.dir)
	out, err := grep.CombinedOutput()
	if grep.ProcessState.ExitCode() != 1 {
		t.Errorf("these have the password: %s (%v)", out, err)
	}
}

// exportToClone copies only what a team commits. The commands of the clone begin with the arguments of env.
func (p project) exportToClone(t *testing.T, route string) project {
	t.Helper()
	p.expect(t, []string{"test", "--export", "ci.yaml", "--only", "explore", "--route", route}, 1,
		"set CLICKS_WORD in CI", "CLICKS_WORD=… ", "✗ "+route)
	clone := project{dir: p.dir + "-clone", idemstorm: "env"}
	err := os.Mkdir(clone.dir, 0o755)
	for _, file := range []string{"server.js", "schema.sql", "ci.yaml", "ci.clicks.json"} {
		err = errors.Join(err, os.WriteFile(filepath.Join(clone.dir, file), []byte(p.read(t, file)), 0o644))
	}
	if err != nil {
		t.Fatal(err)
	}
	return clone
}

// unusedPort lies below those that the system and the tests hand out.
func unusedPort(t *testing.T) int {
	for port := 12000; port < 12100; port++ {
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)); err == nil {
			l.Close()
			return port
		}
	}
	t.Fatal("no port is free")
	return 0
}

func TestClicksInABrowserShowARaceAndThenItsFix(t *testing.T) {
	t.Parallel()
	p := project{filepath.Join(cases.Install(t), "forms"), cases.Program(t)} // it finds the packages above it
	err := errors.Join(os.CopyFS(p.dir, os.DirFS("testdata/forms")),
		os.WriteFile(filepath.Join(p.dir, ".env"), fmt.Appendln(nil, fmt.Sprint("PORT=", unusedPort(t))), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	const route = "POST /courses/{id}/enrol"
	p.listen(t, 1, "✗ "+route, "--out", "out", "--", "node", "server.js")
	p.expectNoPassword(t)
	if log := p.read(t, "out/record/server-1.log"); !strings.Contains(log, "log-in with redacted-") {
		t.Errorf("the log lacks the log-in: %s", log)
	}

	clone := p.exportToClone(t, route)
	clone.expect(t, []string{"-u", "CLICKS_WORD", p.idemstorm, "test", "ci.yaml"}, 2, "set CLICKS_WORD")
	inCI := []string{"CLICKS_WORD=" + typedPassword, p.idemstorm, "test", "ci.yaml", "--only", "explore", "--route", route}
	clone.expect(t, inCI, 1, "✗ "+route)

	const fix = "CREATE UNIQUE INDEX ON enrolments (course, name);\n"
	p.add(t, "schema.sql", fix)
	clone.add(t, "schema.sql", fix)
	clone.expect(t, inCI, 0, "✓ "+route)
	clone.expectNoPassword(t)
	p.add(t, "idemstorm.yaml", "may_repeat: [POST /login]\n")
	p.expect(t, []string{"test", "--route", route}, 0, "Playing your clicks", "✓ "+route)
	p.add(t, "idemstorm.yaml", "must_not_repeat: ["+strconv.Quote(route)+"]\n")
	p.expect(t, []string{"run", "race"}, 0, "Playing your clicks", "The load goes to "+route+".", "✓ race")
	p.listen(t, 0, "✓ "+route, "--", "node", "server.js")
}
