package invariant_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
)

func useCode(s *shop) { s.write("codes", s.key, columns{"state": "used"}) }

func redeem(s *shop) {
	useCode(s)
	s.add("balance", 500)
}

// issueCode begins an operation. The code is there before the window.
func (s *shop) issueCode() {
	s.keys++
	s.key = fmt.Sprintf("key-%020d", s.keys)
	s.write("codes", s.key, columns{"state": "open"})
	s.changes = nil
}

// besideAnOpenOne adds an operation whose end is unknown.
const besideAnOpenOne = "# beside an open one"

// judgeRedemption judges a crash point of a service whose rows show no key. Its attempts got these statuses; 0 is lost.
func judgeRedemption(t *testing.T, lines string, work func(*shop), statuses ...int) invariant.Judgement {
	t.Helper()
	file, err := target.Parse("codes.yaml", []byte("version: 6\nstart: {command: [x]}\nrequest: {path: '/{{unique}}'}\n"+lines))
	if err != nil {
		t.Fatal(err)
	}
	s := newShop(asItIs, 0)
	f := effect.Facts{Started: shopOpens, Declared: effect.Declared{NoEvidence: true, NoKeys: !file.ClientsChooseKeys()}}
	for range 2 {
		s.issueCode()
		s.do(redeem)
		f.Controls = append(f.Controls, s.take(effect.Fresh, 0), s.take(effect.Repetition, 0))
	}
	s.issueCode()
	s.do(work)
	w := s.take(effect.Tested, 1)
	if slices.Contains(statuses, 409) {
		w.Done, w.Taken = 0, 1
	} else if !slices.Contains(statuses, 200) {
		w.Done, w.Refused = 0, 1
	}
	if strings.Contains(lines, besideAnOpenOne) {
		w.Open = 1
	}
	c := file.StatedContract()
	facts := invariant.ScheduleFacts{Key: s.key, Changes: &w, Recovery: time.Second, Operations: []history.Operation{{
		ID: 1, Route: c.Routes[0].ID, User: 1, Method: "POST", Keys: []string{s.key}, Key: s.key, Request: "usual",
	}}}
	for _, phase := range []string{history.FaultBegan, history.FaultHealing, history.FaultHealed} {
		fault := history.Fault{ID: 1, Name: "cut-after", Phase: phase, AtNS: 15, Hits: 1, Affects: []history.Part{history.PartDatabase}}
		facts.Events = append(facts.Events, history.Event{Fault: &fault})
	}
	for n, status := range statuses {
		at := int64(10 * (n + 1))
		a := history.Attempt{Op: 1, N: n + 1, IntendedNS: at, SentNS: at, DoneNS: at + 9, Outcome: history.Returned, Status: status}
		if status == 0 {
			a.Outcome, a.Cause = history.Lost, history.CauseReset
		}
		facts.Events = append(facts.Events, history.Event{Attempt: &a})
	}
	return invariant.JudgeSchedule(c, effect.Classify(f), facts)
}

func TestARefusedOperationIsExecutedWholeOrNotAtAll(t *testing.T) {
	const keyless = "key: {in: none}"
	for name, c := range map[string]struct {
		lines    string
		work     func(*shop)
		statuses []int
		want     string
	}{
		"already redeemed, and it is":      {keyless, redeem, []int{0, 400}, ""},
		"told to try again, and redeemed":  {keyless + "\nanswers: {try_again: [{status: 202}]}", redeem, []int{202, 400}, ""},
		"refused, and nothing has changed": {keyless, forget, []int{0, 400}, ""},
		"the code is used up for nothing":  {keyless, useCode, []int{0, 400}, "a part of its work has stayed"},
		"credited, and the code is open":   {"", func(s *shop) { s.add("balance", 500) }, []int{0, 400}, "a part of its work has stayed"},
		"a key is executed and refused":    {"", redeem, []int{0, 400}, "refused with 400, but the identical request was executed."},
		"a retry after a success":          {"", redeem, []int{200, 400}, "refused with 400, but the identical request was executed."},
		"the line that accepts it":         {"", redeem, []int{200, 400}, "contract: {replay: {does: refuses, status: [400]}}"},
		"with that line":                   {"contract: {replay: {does: refuses, status: [400]}}", redeem, []int{0, 400}, ""},
		"the work may be that of another":  {besideAnOpenOne, redeem, []int{0, 400}, ""},
		"a key has failed":                 {"", forget, []int{0, 400}, ""},
	} {
		j := judgeRedemption(t, c.lines, c.work, c.statuses...)
		if got := fmt.Sprint(j.Violated); !strings.Contains(got, c.want) || (c.want == "") != (len(j.Violated) == 0) {
			t.Errorf("%s: %s, want %q", name, got, c.want)
		}
	}
}

func TestAConflictIsFinalOnlyIfTheChangesShowTheExecution(t *testing.T) {
	for _, lines := range []string{"key: {in: none}", "contract: {replay: {does: refuses, status: [409]}}"} {
		for want, work := range map[string]func(*shop){passed: redeem, inconclusive: useCode} {
			if j := judgeRedemption(t, lines, work, 0, 409); wordFor(j) != want {
				t.Errorf("%s: %+v, want %s", lines, j, want)
			}
		}
	}
}
