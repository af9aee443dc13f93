package invariant

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// withControls is the contract of a service that answered two undisturbed requests so.
func withControls(c contract.Contract, success func(id int) reply) contract.Contract {
	got := func(r reply) contract.Received {
		return contract.Received{Route: contract.ServiceRoute, Status: r.status, Headers: r.headers, Body: []byte(r.body)}
	}
	c.Meanings.Undeclared = contract.ByControls
	c.Learn(got(success(1)), got(success(2)))
	return c
}

func orderAnswer(id int) reply {
	return reply{done: 50, status: 201, body: fmt.Sprintf(`{"id":%d}`, id)}
}

func redirectTo(page string) reply {
	return reply{done: 50, status: 303, headers: []string{"Location: " + page}}
}

// then is the answer to a later attempt of an operation.
func (r reply) then(op, sent int64) reply {
	r.op, r.sent, r.done = op, sent, sent+10
	return r
}

func wantVerdict(t *testing.T, name string, in Input, exit int, says string) verdict.Verdict {
	t.Helper()
	in.Claimed = nil
	v := Judge(in)
	if text := fmt.Sprintf("%+v", v); v.Exit() != exit || !strings.Contains(text, says) {
		t.Errorf("%s: exit %d, want %d and %q: %s", name, v.Exit(), exit, says, text)
	}
	return v
}

func busy(text string) reply {
	return reply{op: 1, sent: 10, done: 20, status: 200, body: fmt.Sprintf(`{"success":false,"error":%q}`, text)}
}

func TestTheLanguageOfAnAnswerDecidesNothing(t *testing.T) {
	match := []contract.Match{{JSON: map[string]string{"success": "false"}}}
	for _, text := range []string{"Request in progress", "Solicitud en curso", "insufficient funds"} {
		for _, stated := range []contract.Contract{oneEndpoint(contract.Spec{}).Contract(), profile("ietf")} {
			c := withControls(stated, orderAnswer)
			told := []reply{orderAnswer(7), busy(text), orderAnswer(7).then(1, 60)}
			v := wantVerdict(t, text, replies(c, 1, told...), verdict.ExitInconclusive, `answers: {try_again: [{status: 200, json: {"error": "`+text)
			if len(v.Assumed) > 0 || findingOf(v, "executed-not-refused").Status == result.Held {
				t.Errorf("%s: %+v", text, v)
			}
			c.Meanings.TryAgain = match
			wantVerdict(t, "try again", replies(c, 1, told...), verdict.ExitHeld, "")
			wantVerdict(t, "for ever", replies(c, 0, atLast(0, 200, busy(text).body)), verdict.ExitViolated, "was 200 (try-again)")
			c.Meanings.TryAgain, c.Meanings.Refusal = nil, match
			wantVerdict(t, "refusal", replies(c, 1, told[:2]...), verdict.ExitViolated, "was refused with 200")
		}
	}
}

func TestTheNameOfAnErrorPageDecidesNothing(t *testing.T) {
	receipt := func(id int) reply { return redirectTo(fmt.Sprint("/orders/", id)) }
	for _, page := range []string{"/failed", "/hoppla", "/orders/new", "/cart?x=no"} {
		c, failed := withControls(profile("ietf"), receipt), redirectTo(page)
		wantVerdict(t, page, replies(c, 0, failed), verdict.ExitInconclusive, fmt.Sprintf("[{redirect: %q}]", page))
		wantVerdict(t, "a receipt without an order", replies(c, 0, receipt(7)), verdict.ExitViolated, "no execution")
		c.Meanings.TryAgain = []contract.Match{{Redirect: page}}
		wantVerdict(t, page, replies(c, 1, failed, receipt(7).then(0, 60)), verdict.ExitHeld, "")
	}
}

func TestAnErrorOfGraphQLAfterAFaultIsLikeA500IfARetrySucceeds(t *testing.T) {
	c := withControls(profile("ietf"), orderAnswer)
	failed := reply{sent: 10, done: 20, status: 200, body: `{"errors":[{"message":"Unexpected error."}],"data":null}`}
	retried, other := orderAnswer(7).then(0, 60), busy("later")
	other.op = 0
	wantVerdict(t, "retried", struck(replies(c, 1, failed, retried)), verdict.ExitHeld, "")
	wantVerdict(t, "without a fault", replies(c, 1, failed, retried), verdict.ExitInconclusive, "Unexpected error.")
	wantVerdict(t, "it stays", struck(replies(c, 1, failed, failed.then(0, 60))), verdict.ExitInconclusive, "Unexpected error.")
	wantVerdict(t, "of no protocol", struck(replies(c, 1, other, retried)), verdict.ExitInconclusive, "later")
}

func TestAnAnswerToADuplicateNeedsNoDeclarationIfEachMeaningIsLegal(t *testing.T) {
	keyed := withControls(oneEndpoint(contract.Spec{}).Contract(), orderAnswer)
	c, paid, again := keyed, busy("already paid"), orderAnswer(7).then(1, 60)
	c.MayRefuseDuplicates = true
	wantVerdict(t, "beside a success", replies(c, 1, orderAnswer(7), paid, again), verdict.ExitHeld, "")
	for _, means := range []*[]contract.Match{&c.Meanings.Success, &c.Meanings.Refusal, &c.Meanings.TryAgain} {
		*means = []contract.Match{{JSON: map[string]string{"success": "false"}}}
		wantVerdict(t, "declared", replies(c, 1, orderAnswer(7), paid, again), verdict.ExitHeld, "")
		*means = nil
	}
	wantVerdict(t, "after a lost answer", replies(c, 1, reply{done: 5}, paid.then(0, 10), again.then(0, 60)), verdict.ExitHeld, "")
	wantVerdict(t, "under a key", replies(keyed, 1, orderAnswer(7), paid, again), verdict.ExitInconclusive, "already paid")
	wantVerdict(t, "it stays", replies(c, 1, orderAnswer(7), paid, paid.then(1, 60)), verdict.ExitInconclusive, "already paid")
	wantVerdict(t, "before any success", replies(c, 1, paid.then(0, 10), again.then(0, 60)), verdict.ExitInconclusive, "already paid")
	wantVerdict(t, "without an execution", replies(c, 0, orderAnswer(7), paid, again), verdict.ExitViolated, "no execution")
}

func TestTheGuessesOfASavedRunBecomeItsDeclarations(t *testing.T) {
	for meaning, exit := range map[string]int{"try_again": verdict.ExitHeld, "refusal": verdict.ExitViolated} {
		c := profile("ietf")
		c.Meanings.Undeclared = "words"
		guesses := SavedGuesses([]string{
			"answers: {" + meaning + `: [{status: 200, json: {"error": "busy", "success": false}}]}, guessed from the words of that answer`,
			"answers: {varying_headers: [X-Runtime]}, guessed from these names", "the clock does not jump",
		})
		if guesses.DeclareAnswers(&c.Meanings); len(guesses) != 2 || c.RoleOf("X-Runtime") != contract.HeaderVaries {
			t.Errorf("%q gave %+v", guesses, c.Meanings)
		}
		wantVerdict(t, meaning, replies(c, 1, orderAnswer(7), busy("busy"), orderAnswer(7).then(1, 60)), exit, "")
	}
}

func TestTheStatusesOfAnOldRunAreNotReadAgain(t *testing.T) {
	c, refused := oneEndpoint(contract.Spec{}).Contract(), busy("Solicitud en curso")
	c.Meanings = contract.Meanings{}
	wantVerdict(t, "recorded as 200", replies(c, 1, orderAnswer(7), refused), verdict.ExitHeld, "")
	refused.status = 422
	wantVerdict(t, "recorded as 422", replies(c, 1, orderAnswer(7), refused), verdict.ExitViolated, "")
}

func TestTheNameOfAHeaderDecidesNothing(t *testing.T) {
	for _, name := range []string{"X-Runtime", "X-Dauer"} {
		c := withControls(profile("ietf"), orderAnswer)
		with := func(values ...string) Input {
			var told []reply
			for i, value := range values {
				told = append(told, orderAnswer(7).then(int64(i), int64(20*i)))
				told[i].headers = []string{name + ": " + value}
			}
			return replies(c, 1, told...)
		}
		wantVerdict(t, "it varies", with("1", "2", "3"), verdict.ExitHeld, "")
		wantVerdict(t, "replays have their own", with("1", "2", "2"), verdict.ExitInconclusive, "varying_headers: ["+name)
		c.Meanings.VaryingHeaders = []string{name}
		wantVerdict(t, "declared to vary", with("1", "2", "2"), verdict.ExitHeld, "")
		c.Meanings.VaryingHeaders, c.Meanings.ReplayedHeaders = nil, []string{name}
		wantVerdict(t, "declared to stay", with("1", "2", "3"), verdict.ExitViolated, "another value of the header "+name)
	}
}

func TestAKeyThatIsStuckDoesNotPassBecauseDuplicatesWait(t *testing.T) {
	waits := profile("ietf", contract.Promise{Situation: contract.SameInFlight, Does: contract.Waits})
	stuck := []reply{{done: 5}, atLast(0, 409, `{"error":"in progress"}`)}
	for _, c := range []contract.Contract{waits, oneEndpoint(contract.Spec{InFlight: []int{}}).Contract()} {
		wantVerdict(t, "a seat is taken", replies(c, 0, atLast(0, 409, "taken")), verdict.ExitHeld, "")
		wantVerdict(t, "a duplicate is told so", replies(c, 1, orderAnswer(7), reply{status: 409}.then(1, 10)), verdict.ExitViolated, "refused with 409")
		c = withControls(c, orderAnswer)
		wantVerdict(t, "undeclared", replies(c, 0, stuck...), verdict.ExitInconclusive, "try_again: [{status: 409")
		c.Meanings.TryAgain = []contract.Match{{Status: 409}}
		wantVerdict(t, "declared", replies(c, 0, stuck...), verdict.ExitViolated, "no final answer")
	}
}

func TestRetiringAStaleClaimIsNoRefusal(t *testing.T) {
	stale := reply{status: 409, body: string(told[contract.AnswerStale].Body)}
	failed := reply{status: 409, body: string(told[contract.AnswerPreviousFailed].Body)}
	lost, order, replay := reply{done: 5}, orderAnswer(7), orderAnswer(7)
	replay.marked = true
	adr := profile("adr0138")
	adr.StaleAfter = 3 * time.Second
	withReason := adr
	withReason.StaleLooksFailed = false
	for name, c := range map[string]struct {
		of      contract.Contract
		replies []reply
		exit    int
	}{
		"with its reason":           {adr, []reply{lost, stale.then(0, 4000), order.then(1, 4001), replay.then(0, 4100)}, verdict.ExitHeld},
		"as the ADR words it":       {adr, []reply{lost, failed.then(0, 4000), order.then(1, 4001), replay.then(0, 4100)}, verdict.ExitHeld},
		"the reason is promised":    {withReason, []reply{lost, failed.then(0, 4000), order.then(1, 4001)}, verdict.ExitViolated},
		"the claim is too young":    {adr, []reply{lost, failed.then(0, 1000), order.then(1, 1001)}, verdict.ExitViolated},
		"no claim was abandoned":    {adr, []reply{failed.then(0, 4000), order.then(1, 4001)}, verdict.ExitViolated},
		"the order was done before": {adr, []reply{lost, order.then(1, 3900), failed.then(0, 4000)}, verdict.ExitViolated},
		"nobody came afterwards":    {adr, []reply{lost, failed.then(0, 4000)}, verdict.ExitViolated},
	} {
		says := ""
		if c.exit == verdict.ExitViolated {
			says = "but the identical request was executed"
		}
		wantVerdict(t, name, replies(c.of, 1, c.replies...), c.exit, says)
	}
}

func TestARowPermitsWhatItsSourceLeavesOpen(t *testing.T) {
	for _, c := range []struct {
		profile      string
		row          contract.Situation
		first, again int
		want         result.Status
	}{
		{"ietf", contract.Repeated, 201, 200, result.Held},
		{"exact", contract.Repeated, 201, 200, result.Violated},
		{"ietf", contract.Repeated, 201, 409, result.Violated},
		{"ietf", contract.AfterFailure, 500, 500, result.Held},
		{"exact", contract.AfterFailure, 500, 500, result.Violated},
		{"ietf", contract.AfterFailure, 500, 409, result.Violated},
		{"ietf", contract.Respelled, 201, 422, result.Held},
		{"ietf", contract.Respelled, 201, 500, result.Violated},
		{"stripe", contract.AfterRefusal, 400, 400, result.Held},
		{"stripe", contract.AfterRefusal, 402, 402, result.Violated},
		{"stripe", contract.AfterFailure, 500, 500, result.Violated},
	} {
		in := situation(t, c.profile, 0, heard{spelling: c.row.First(), status: c.first, body: "a"}, heard{spelling: c.row.Probe(), status: c.again, body: "b"})
		if f := findingOf(Judge(in), c.row.Invariant()); f.Status != c.want {
			t.Errorf("%+v: %+v", c, f)
		}
	}
}

func TestTheSameRequestOfAnotherUserMayBeRefusedButNotReplayed(t *testing.T) {
	first := heard{spelling: contract.OtherUser.First(), status: 201, body: created}
	second := heard{spelling: contract.OtherUser.Probe(), user: 2, differs: "only the user is different", status: 201, body: created}
	wantVerdict(t, "replayed", situation(t, "ietf", 1, first, second), verdict.ExitViolated, "with the answer of user 1")
	second.status, second.body = 402, "the seat is taken"
	wantVerdict(t, "refused", situation(t, "ietf", 1, first, second), verdict.ExitHeld, "")
}

func TestAClaimOfUnknownLifetimeMayOutlastTheDefaultBound(t *testing.T) {
	c := withControls(profile("ietf"), orderAnswer)
	c.Recovery, c.Meanings.ClaimsMayExpire = contract.DefaultRecovery, true
	waited := func(rows int, last reply) Input {
		in := replies(c, rows, reply{done: 5}, atLast(0, 409, "busy"), last)
		in.Limits.Recovery = c.RecoveryAfterFault()
		return in
	}
	takenOver, stillBusy := orderAnswer(7).then(0, 30_000), atLast(0, 409, "busy")
	takenOver.settle = true
	wantVerdict(t, "it expires", waited(1, takenOver), verdict.ExitHeld, "Write its lock_lifetime")
	wantVerdict(t, "nobody waited", waited(0, stillBusy.then(0, 30_000)), verdict.ExitInconclusive, "asked for less than the 1m40s")
	wantVerdict(t, "it stays", waited(0, stillBusy.then(0, 101_000)), verdict.ExitViolated, "no final answer within 1m40s")
}

// struck puts a fault before the attempts of a run.
func struck(in Input) Input {
	var events []history.Event
	for i, phase := range []string{history.FaultBegan, history.FaultHealing, history.FaultHealed} {
		events = append(events, history.Event{Fault: &history.Fault{ID: 1, Name: "cut-after", Phase: phase, AtNS: int64(i), Hits: 1}})
	}
	for e := range in.Events {
		events = append(events, e)
	}
	in.Events = sequence(events, nil)
	return in
}

func TestTryAgainIsNotRecommendedForAnAnswerWithAllOfASuccess(t *testing.T) {
	saved := reply{done: 50, status: 200, body: `{"town":"Ulm"}`}
	c := withControls(profile("ietf"), func(int) reply { return saved })
	control := []contract.Received{{Route: contract.ServiceRoute, Status: saved.status, Body: []byte(saved.body)}}
	contract.LearnExecutions(&c.Meanings, control, control, false)
	for body, want := range map[string]bool{`{"town":"Ulm","plan":"free"}`: false, `{"wait":true}`: true} {
		first := reply{op: 1, sent: 10, done: 20, status: 200, body: body}
		v := wantVerdict(t, body, replies(c, 1, saved, first, saved.then(1, 60)), verdict.ExitInconclusive, "try_again")
		if got := v.Questions[0].Fixes[0]; got.Recommended != want {
			t.Errorf("%s: %+v", body, got)
		}
	}
}

func TestACheckThatTheTotalsLeaveOpenHasNotPassed(t *testing.T) {
	for id, masked := range map[string]effect.Masked{
		"at-most-once": {Doubled: true}, "acked-durable": {Lost: true}, "executed-not-refused": {Denied: true},
	} {
		in := replies(profile("adr0138"), 0, orderAnswer(7))
		in.Evidence.Orders = nil
		in.Effects = effect.Comparison{Declared: effect.Declared{NoEvidence: true}, Operations: 1, Masked: masked}
		for _, f := range Judge(in).Findings[:3] {
			want := result.Held
			if f.Invariant == id {
				want = result.NotJudged
			}
			if f.Status != want || f.Addable != (f.Invariant == id) {
				t.Errorf("with %+v, %s is %v: %s", masked, f.Invariant, f.Status, f.Why)
			}
		}
	}
}
