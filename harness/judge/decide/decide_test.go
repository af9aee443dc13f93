package decide

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

var update = flag.Bool("update", false, "write the table into the manual")

func TestTheManualShowsTheTable(t *testing.T) {
	const page, head = "../README.md", "| if | entry | recommended line |\n|---|---|---|\n"
	table := head
	for _, row := range Table {
		line := map[string]string{"": "", "calls": "`may_be: lost`"}[row.Recommends]
		if line == "" && row.Recommends != "" {
			line = "`" + row.Recommends + "`"
		}
		table += fmt.Sprintf("| %s | %s | %s |\n", row.When, row.Account, line)
	}
	text, err := os.ReadFile(page)
	if err == nil && *update {
		text = regexp.MustCompile(regexp.QuoteMeta(head)+`(\|.*\n)*`).ReplaceAllLiteral(text, []byte(table))
		err = os.WriteFile(page, text, 0o644)
	}
	if err != nil || !strings.Contains(string(text), table+"\n") {
		t.Errorf("run make generate: %v", err)
	}
}

func TestOnlyAProofRecommendsALine(t *testing.T) {
	call := effect.Difference{Place: effect.Place{Table: "POST /mail at mail.example"}, Store: effect.Calls, Usual: true, During: effect.Tested}
	message := effect.Difference{Place: effect.Place{Table: effect.MessagesTo + "payments"}, Store: effect.Messages, Usual: true}
	count := effect.Difference{Place: effect.Place{Table: "stats", Column: "hits"}, Sum: true, ByOne: true, Existing: true, Usual: true, More: true}
	row := effect.Difference{Place: effect.Place{Table: "lines"}, More: true, During: effect.Tested}
	with := func(d effect.Difference, change func(*effect.Difference)) effect.Difference {
		change(&d)
		return d
	}
	for name, c := range map[string]struct {
		effect.Difference
		want string
	}{
		"a call is lost after a fault":   {call, "calls"},
		"a call is lost without a fault": {with(call, func(d *effect.Difference) { d.Faultless = true }), ""},
		"a call is doubled":              {with(call, func(d *effect.Difference) { d.More = true }), ""},
		"a job doubles a call":           {with(call, func(d *effect.Difference) { d.More, d.Queue = true, true }), ""},
		"a report is doubled":            {with(call, func(d *effect.Difference) { d.More, d.Reports = true, true }), notCompared},
		"a message is lost":              {message, ""},
		"a message is doubled":           {with(message, func(d *effect.Difference) { d.More = true }), ""},
		"each attempt counts":            {count, ""},
		"only duplicates count":          {with(count, func(d *effect.Difference) { d.Usual = false }), notCompared},
		"only duplicates add a row":      {row, notCompared},
		"executions replace such rows":   {with(row, func(d *effect.Difference) { d.Renewed = true }), ""},
		"only duplicates take":           {with(count, func(d *effect.Difference) { d.Usual, d.Taken = false, true }), ""},
		"the count is the main effect":   {with(count, func(d *effect.Difference) { d.Main = true }), once},
	} {
		decided := About(c.Difference, effect.Declared{})
		if fix, _ := decided.Recommended(); fix.Field != c.want || len(decided.Question.Fixes) == 0 {
			t.Errorf("%s: %+v, want %q recommended", name, decided.Question.Fixes, c.want)
		}
	}
}

func TestThePlacesOfOneEventHaveOneOwner(t *testing.T) {
	column := effect.Difference{Place: effect.Place{Table: "jobs", Column: "queued_as"}, Usual: true, During: effect.Tested}
	list := effect.Difference{Place: effect.Place{Table: "Redis.mails", Column: "items"}, Usual: true, During: effect.Tested}
	call := effect.Difference{Place: effect.Place{Table: "POST /mail at mail.example"}, Store: effect.Calls, Usual: true, During: effect.Tested}
	doubled, doubledCall, log := column, call, column
	doubled.More, doubledCall.More, log.More, log.Usual = true, true, true, false
	for owner, differences := range map[string][]effect.Difference{
		"lost changes": {column, list}, "doubled changes": {doubled, doubledCall}, "jobs": {log}, call.Owner(): {call},
	} {
		for _, d := range differences {
			if got := About(d, effect.Declared{}).Question.Owner; got != owner {
				t.Errorf("%s has the owner %q, want %q", d.Place, got, owner)
			}
		}
	}
}
