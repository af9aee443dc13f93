package reports

import (
	"bytes"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestTheCommandThatAllowsTheSealCanBeCopied(t *testing.T) {
	const command = `echo 'abi <abi/4.0>, profile idemstorm "/home/a long name/go/bin/idemstorm" flags=(unconfined) { userns, }'` +
		` | sudo tee /etc/apparmor.d/idemstorm && sudo apparmor_parser -r /etc/apparmor.d/idemstorm`
	network := verdict.Network{
		Guarded: true, Command: command,
		Why: "this system allows no user namespace (operation not permitted); allow it for this program: " + command + " (or for all)",
	}
	var test, exploration bytes.Buffer
	passed := Stage{Name: "explore", Orders: &schedule.Result{Complete: true, Schedules: 9}}
	c := Combined(Combined{Stages: []Stage{passed}, Network: network}.Result())
	if err := c.WriteSummary(&test, terminal.Terminal{}, model.HTMLFile); err != nil {
		t.Fatal(err)
	}
	if err := terminal.WriteExploration(&exploration, schedule.Result{Network: network}); err != nil {
		t.Fatal(err)
	}
	run := terminal.NewPrinter(terminal.Terminal{})
	run.Coverage([]verdict.Run{{Network: network}})
	for _, text := range []string{test.String(), exploration.String(), run.Text.String()} {
		copied := strings.ReplaceAll(strings.ReplaceAll(text, "\n    ", "\n"), "\\\n", "")
		if !strings.Contains(copied, "\n"+command+"\n(or for all)\n") {
			t.Errorf("the command is broken:\n%s", text)
		}
	}
}
