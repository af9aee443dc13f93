package effect_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// Each execution adds a row with the number 1, and each repetition raises that number.
func TestOnlyACountInTheRecordOfAKeyIsRecommendedAsHarmless(t *testing.T) {
	for name, c := range map[string]struct {
		hasKey        bool
		request, want string
	}{
		"the attempts of a key":        {true, `{"item": "book"}`, "not_compared: [lines.n]"},
		"a quantity in a basket":       {false, `{"item": "book"}`, "asks"},
		"a quantity that is asked for": {true, `{"item": "book", "n": 1}`, "asks"},
	} {
		f := effect.Facts{Started: time.Unix(1e9, 0)}
		for n := range 3 {
			fresh, again := ordered(effect.Fresh, n), ordered(effect.Repetition, n)
			owner := fmt.Sprint("basket-", n)
			if c.hasKey {
				owner = fresh.Key
			}
			values := func(count int) []byte {
				return fmt.Appendf(nil, `{"id": %d, "owner": %q, "n": %d}`, 500+n, owner, count)
			}
			row := effect.Change{Store: effect.Postgres, Tx: fresh.Key, Table: "lines", Row: fmt.Sprint(500 + n), New: values(1)}
			fresh.Changes = append(fresh.Changes, row)
			row.Tx, row.Old, row.New = "again "+fresh.Key, values(1), values(2)
			again.Changes = append(again.Changes, row)
			fresh.Request, again.Request = c.request, c.request
			f.Controls = append(f.Controls, fresh, again)
		}
		if got := outcomeOf(invariant.JudgeEffects(effect.Classify(f).Controls())); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestALostMailIsNamedByItsSubject(t *testing.T) {
	const kind = "MAIL /any-subject at SMTP"
	f := effect.Facts{Started: time.Unix(1e9, 0)}
	for n := range 3 {
		w := ordered(effect.Fresh, n)
		sent := fmt.Appendf(nil, `{"method": "MAIL", "body": "To: a@example.com\nSubject: Your order %d\n\nThanks"}`, 70+n)
		w.Changes = append(w.Changes, effect.Change{Store: effect.Calls, Table: kind, New: sent})
		f.Controls = append(f.Controls, w, ordered(effect.Repetition, n))
	}
	// After a success, most teams accept the loss. A client whose retries are refused is left without a way out.
	for misled, want := range map[int]string{0: "mail: {may_be: lost}", http.StatusConflict: "asks"} {
		lost := ordered(effect.Tested, 9)
		lost.Done, lost.Misled = 1, misled
		j := invariant.JudgeEffects(effect.Classify(f).Compare(lost))
		if len(j.Questions) != 1 || !strings.HasPrefix(outcomeOf(j), want) {
			t.Fatalf("%d: %+v", misled, j)
		}
		q := j.Questions[0]
		if !strings.Contains(q.Text, `1 mail "Your order …" is missing`) || strings.Contains(q.Text+q.Example, "MAIL") {
			t.Errorf("%d: %s %s", misled, q.Text, q.Example)
		}
		if q.Place != kind || len(q.Fixes) != 2 {
			t.Errorf("%d: %+v", misled, q)
		}
	}
}

func TestAMailThatAJobSendsAgainFailsOnlyIfTheFileHasChosenTheOtherRisk(t *testing.T) {
	const mail, call = "MAIL /any-subject at SMTP", "POST /texts at SMS_URL"
	for name, c := range map[string]struct {
		kind, want string
		struckJob  bool
		mayLose    []string
	}{
		"the file is silent":    {kind: mail, struckJob: true, want: "asks"},
		"a mail may be lost":    {kind: mail, struckJob: true, mayLose: effect.CallsTo("SMTP"), want: "failed"},
		"a retry sends it":      {kind: mail, want: "failed"},
		"a call can have a key": {kind: call, struckJob: true, want: "failed"},
	} {
		controls := effect.Classify(effect.Facts{Declared: effect.Declared{MayLose: c.mayLose}})
		facts := invariant.ScheduleFacts{Calls: []string{c.kind, c.kind}, StruckJob: c.struckJob}
		if got := outcomeOf(invariant.JudgeSchedule(contract.Contract{}, controls, facts)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// A sign-up saves its account, and then a row whose code the answer has. Each retry is refused, and that row is missing.
func TestALostTokenIsAQuestionAndALostCreditFails(t *testing.T) {
	for more, want := range map[string]string{`"expires": "2001-12-01T00:00:00Z"`: "asks", `"cents": 500`: "failed"} {
		f := effect.Facts{Started: time.Unix(1e9, 0)}
		for n := range 3 {
			w, code := ordered(effect.Fresh, n), fmt.Sprintf("eyJhbGciOiJIUzI1NiJ9-%d-c2lnbmF0dXJl", n)
			w.Answer = fmt.Sprintf(`{"id": %d, "code": %q}`, 70+n, code)
			row := fmt.Appendf(nil, `{"id": %d, "account": %d, "code": %q, %s}`, 900+n, 70+n, code, more)
			w.Changes = append(w.Changes, effect.Change{Store: effect.Postgres, Tx: fmt.Sprint(70 + n), Table: "grants", Row: fmt.Sprint(900 + n), New: row})
			f.Controls = append(f.Controls, w, ordered(effect.Repetition, n))
		}
		lost := ordered(effect.Tested, 9)
		lost.Done, lost.Misled = 1, http.StatusBadRequest
		if got := outcomeOf(invariant.JudgeEffects(effect.Classify(f).Compare(lost))); !strings.HasPrefix(got, want) {
			t.Errorf("with %s: %s, want %s", more, got, want)
		}
	}
}
