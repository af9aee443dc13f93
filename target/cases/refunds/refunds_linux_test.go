//go:build live

// Package refunds_test tests requests that work only once, each from its curl line.
package refunds_test

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

const (
	refund = "curl -X POST localhost:3000/invoices/in_00007/refund"
	logIn  = "T=$(curl -X POST localhost:3000/login | jq -r .token)\n" + refund + ` -H "X-Session: $T"`
	event  = `curl localhost:3000/events --json '{"invoice": "in_00007"}'`

	doubled = "wallets.cents changed by 5000, but one execution changes it by 2500"
)

// project is a copy of this folder, with the variables of its service.
type project struct {
	*testing.T
	dir, env string
}

func newProject(t *testing.T, env string) project {
	t.Parallel()
	p := project{t, t.TempDir(), env}
	if err := os.CopyFS(p.dir, os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	testbinary.LinkNodeModules(t, p.dir)
	return p
}

func (p project) write(name, text string) {
	if err := os.WriteFile(p.dir+"/"+name, []byte(text), 0o644); err != nil {
		p.Fatal(err)
	}
}

func (p project) run(command string, exit int, texts ...string) {
	p.Helper()
	idemstorm, err := testbinary.Build()
	if err != nil {
		p.Fatal(err)
	}
	cmd := exec.CommandContext(p.Context(), idemstorm, strings.Fields(command)...)
	cmd.Dir, cmd.Env = p.dir, append(os.Environ(), strings.Fields(p.env)...)
	out, err := cmd.CombinedOutput()
	lacks := func(text string) bool { return !strings.Contains(strings.Join(strings.Fields(string(out)), " "), text) }
	if cmd.ProcessState.ExitCode() != exit || slices.ContainsFunc(texts, lacks) {
		p.Fatalf("%s idemstorm %s: %v, want exit %d and %q:\n%s", p.env, command, err, exit, texts, out)
	}
	p.Logf("%s", out)
}

func (p project) test(line, flags string, exit int, texts ...string) {
	p.Helper()
	p.write("line", line)
	p.run("test --verbose --curl @line --schema schema.sql --downloads=false --time 1h --out out "+flags+" -- node server.js", exit, texts...)
}

func TestARefundFailsFromItsCurlLineAndItsScheduleReplays(t *testing.T) {
	p := newProject(t, "BROKEN=1")
	p.test(refund, "--only explore", 1, doubled)
	p.run("check out", 1, doubled)
	p.run("explore --replay out/explore/schedule.json", 1, "wallets.cents")
	p.run("run race", 2, "nothing tells one operation from the next")
}

func TestACorrectRefundPassesAndSaysWhatWasNotTested(t *testing.T) {
	p := newProject(t, "HABIT=session")
	p.test(logIn, "", 0, "works only once", "Not tested: load", "1 round ", "✓ crash-points", "✓ fail-open")
	p.run("check out", 0, "works only once", "This was the short test")
	p.run("test --verbose --only outage --time 1h", 0, "✓ outage")
}

func TestAKeyThatNamesARowIsSentAsItIs(t *testing.T) {
	newProject(t, "BROKEN=1").test(event, "--key invoice --only explore", 1, doubled)
}

func TestARequestWhoseWorkFindsNoRowDoesNotPass(t *testing.T) {
	line := strings.Replace(event, "in_00007", "in_00008", 1)
	newProject(t, "BROKEN=1").test(line, "--key invoice", 5, "saves only its key in events", "UPDATE wallets")
}

func TestTheKeyIsTheValueThatMakesTheWorkHappenAgain(t *testing.T) {
	line := strings.Replace(event, "}", `, "reference": "abc"}`, 1)
	newProject(t, "BROKEN=1").test(line, "--only explore", 1, "Wrote reference: abc{{unique}}", doubled)
}

func TestARequestThatHasRunInTheCopy(t *testing.T) {
	const dump = "INSERT INTO events VALUES ('abc'); UPDATE invoices SET status = 'refunded';"
	line := strings.Replace(event, "}", `, "reference": "abc"}`, 1)
	for name, c := range map[string]struct {
		line, flags, says string
		exit              int
	}{
		"gets a new key":            {line, "--key reference", doubled, 1},
		"gets one that has no name": {line, "", doubled, 1},
		"says so without a key":     {refund, "", "may have run already", 5},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t, "BROKEN=1")
			p.write("rows.sql", dump)
			p.test(c.line, "--data rows.sql --only explore "+c.flags, c.exit, c.says)
		})
	}
}

func TestAStaleCacheDoesNotFailAService(t *testing.T) {
	newProject(t, "HABIT=cache").test(refund, "--only race", 0, "8 rounds")
}

func TestALateCommitIsFoundAlthoughTheBalanceIsSmall(t *testing.T) {
	p := newProject(t, "BROKEN=1")
	p.write("idemstorm.yaml", "version: 4\nstart: {command: [node, server.js], downloads: false}\nschema: {file: schema.sql}\n"+
		"request: {path: /payouts}\nlock_lifetime: 1s\n")
	p.run("test --verbose --only stalled-worker --time 1h", 1, "changed by -8000", "held until its claim had expired")
}
