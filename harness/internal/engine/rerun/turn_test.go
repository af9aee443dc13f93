package rerun

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

func TestWhichTurnsAreVoid(t *testing.T) {
	failed, limit := []string{"at-most-once"}, &ratelimit.Limit{Served: 10, InProcess: true}
	asked := []verdict.Question{{Kind: verdict.AmbiguousPlace, Place: "mails", Text: "A row was added."}}
	other := []verdict.Question{{Kind: verdict.LateWork, Place: "orders", Text: "A row came late."}}
	erred, ofLoad, accepted := []string{"someone-succeeds"}, []string{"recovers"}, []string{"replay-fidelity"}
	kept := []Turn{
		{Questions: asked},
		{Exit: verdict.ExitViolated, Sure: true, Failed: erred},
		{Exit: verdict.ExitViolated, Failed: ofLoad},
		{Sure: true, Failed: accepted},
	}
	for rule, c := range map[string]struct {
		turn    Turn
		earlier int
		want    Repetition
	}{
		"a failure on new processes":   {Turn{Failed: failed}, 0, Stands},
		"a pass after a reload":        {Turn{Reloaded: true}, 0, Stands},
		"a failure after a reload":     {Turn{Reloaded: true, Failed: failed}, 0, OnNewProcesses},
		"also at Ctrl-C":               {Turn{Reloaded: true, Failed: failed, Stopped: true}, 0, OnNewProcesses},
		"unless a restart confirms it": {Turn{Reloaded: true, Failed: failed, Renewed: true}, 0, Stands},
		"a known question":             {Turn{Reloaded: true, Questions: asked}, 0, Stands},
		"a new question":               {Turn{Reloaded: true, Questions: other}, 0, OnNewProcesses},
		"no step to hold":              {Turn{Reloaded: true, Questions: verdict.AskEach(verdict.NoSteps, "no proxy")}, 0, Stands},
		"a known wrong answer":         {Turn{Reloaded: true, Failed: erred, Minor: true}, 0, Stands},
		"a worse harm of its check":    {Turn{Reloaded: true, Failed: erred}, 0, OnNewProcesses},
		"one that is not confirmed":    {Turn{Reloaded: true, Failed: ofLoad, Minor: true}, 0, OnNewProcesses},
		"one that was accepted":        {Turn{Reloaded: true, Failed: accepted, Minor: true}, 0, OnNewProcesses},
		"a new limit":                  {Turn{Limit: limit, OneByOne: true}, 0, PastLimit},
		"a limit each time":            {Turn{Limit: limit, OneByOne: true}, limitTries - 1, Stands},
		"a limit after a failure":      {Turn{Limit: limit, OneByOne: true, Exit: verdict.ExitViolated}, 0, Stands},
		"a limit under load":           {Turn{Limit: limit, OfLoad: true}, 0, Stands},
		"a limit in a reloaded check":  {Turn{Limit: limit, Checks: true, Reloaded: true}, 0, OnNewProcesses},
	} {
		if got := c.turn.Void(c.earlier, kept); got != c.want {
			t.Errorf("%s: got %d, want %d", rule, got, c.want)
		}
	}
}

func TestOnlyARepetitionThatHasEndedCallsAFaultRare(t *testing.T) {
	failed := Turn{Exit: verdict.ExitViolated, Failed: []string{"at-most-once"}, ByChance: true, OfLoad: true}
	for _, how := range []Repetition{OnNewProcesses, Alone} {
		for _, again := range []Turn{{Exit: verdict.ExitInconclusive}, {Exit: verdict.ExitInconclusive, Stopped: true}} {
			asked, _ := failed.Leaves(how, again)
			if len(asked) != 1 || strings.Contains(asked[0].Text, "rare") == again.Stopped {
				t.Errorf("repetition %d, stopped %v: %q", how, again.Stopped, asked)
			}
		}
	}
}
