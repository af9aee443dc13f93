package crashes

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestTheQuestionAboutALostMailNamesItsFaultAndItsLine(t *testing.T) {
	const mail = "MAIL /any-subject at SMTP"
	lost := schedule.Outcome{Asked: []string{"It is missing."}}
	killed := schedule.CrashPoint{Step: 1, Fault: "kill-server-after", Story: "the server is killed", Outcome: lost}
	refused := schedule.CrashPoint{Step: 2, Fault: "503", Story: "the service that is called answers 503 and does nothing", Outcome: lost}
	for want, points := range map[string][]schedule.CrashPoint{
		"It is missing. The fault at server.js:52: the mail server fails and does nothing.": {killed, refused},
		"It is missing. The fault at step 1 (INSERT INTO users): the server is killed.":     {killed},
		"It is missing.": {{Step: 1, Fault: "cut-before"}},
	} {
		r := schedule.CrashResult{Points: points, Steps: []schedule.Step{
			{SQL: "INSERT INTO users"},
			{Store: schedule.HTTP, Form: "MAIL /any-subject", Source: &schedule.Source{File: "server.js", Line: 52}},
		}}
		r.SetDoubts(verdict.Ask(result.Question{Place: mail, Text: "It is missing."}, result.Question{Place: "logs", Text: "It grows."}))
		if got := explainCalls(r).Questions; got[0].Text != want || got[1].Text != "It grows." {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
}
