package invariant

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// recovers judges every service, whatever its contract says: that only tells which answers are final. A key is stuck if a client was told for the
// whole bound that it is in progress, or was told nothing. If the client could not ask for that long, or cannot know what it was told, the key is
// counted, and the run is inconclusive.
var recovers = Invariant{
	ID:      "recovers",
	Meaning: "After all faults, each key gets a final answer in time",
	Unit:    "keyed operations",
	Whole:   true,
	ByFault: true,
	judge: func(ix *index, res *checked) {
		from := max(ix.healedNS, ix.driven)
		ix.refusals = map[uint64]bool{}
		for _, sc := range ix.scopes {
			ix.learnFrom(sc)
			lost := func(a *attempt) bool { return !a.hasAnswer() } // it may still be at work
			if n := len(sc.attempts()); n > 0 && ix.onlyRefused(sc) && sc.find(lost) == nil {
				ix.refusals[sc.attempts()[n-1].body] = true
			}
		}
		var open, asked openKeys
		drained := ix.backlogEnds()
		for _, sc := range ix.scopes {
			if sc.key == "" || len(sc.attempts())+len(sc.cut)+sc.unsent == 0 {
				continue
			}
			if why, unclear := ix.judgeSettled(sc, from, drained, res); why != "" {
				open.add(why)
			} else if unclear {
				asked.add(whyUnclear)
			}
		}
		if res.doubt = open.String(); res.doubt == "" {
			res.doubt, res.asked = asked.String(), true
		}
	},
}

// openKeys counts the keys of which it is not known whether they recover, by the reason.
type openKeys struct {
	reasons []string
	keys    map[string]int
}

func (o *openKeys) add(why string) {
	if o.keys == nil {
		o.keys = map[string]int{}
	}
	if o.keys[why] == 0 {
		o.reasons = append(o.reasons, why)
	}
	o.keys[why]++
}

func (o *openKeys) String() string {
	var parts []string
	for _, why := range o.reasons[:min(len(o.reasons), mostLines)] {
		parts = append(parts, fmt.Sprintf("no final answer for %d key(s): %s", o.keys[why], why))
	}
	return strings.Join(parts, "; ")
}

// progress is how far one operation got.
type progress struct {
	final int64    // when its first final answer came; forever without one
	asked int64    // until when a client is known to have waited for one
	last  *attempt // its last attempt; nil if none was sent
}

// askedEnough is the share of the bound for which a client must have asked, to say that a key is stuck: between two requests it waits a little.
const askedEnough = 0.9

// Why it is not known whether a key recovers.
const (
	whyInterrupted = "the run was interrupted before the open keys had been asked for their final answers"
	whyTwoMeanings = `their last answer can mean "in progress" or "refused"; write contract.in_flight with a status or a code that only means "in progress"`
	whyAllFail     = "since the faults ended, all answers were errors, and a stored error looks like a new one; if replays have a header, write it as contract.replay.marker"
)

// judgeSettled compares each operation's first final answer with the bound. The clock starts when both faults and planned traffic
// are over: before that a client may have its own reasons not to ask again. A bound on the clock proves nothing on a machine that was late.
// After a ramp, a key is stuck only if it stays open for the whole bound from when the backlog has drained.
// It returns why something is not known of the key, and whether an operation has ended at an answer about which the user is asked.
func (ix *index) judgeSettled(sc *scope, from, drained int64, res *checked) (unknown string, unclear bool) {
	until := ix.recoveryEnds(from)
	// Another key shows that the server can still succeed, if there is another one.
	succeeds := ix.success >= ix.healedNS || len(ix.scopes) == 1

	ix.progress = ix.progress[:0] // one for each operation
	for range sc.ops() {
		ix.progress = append(ix.progress, progress{final: forever, asked: sc.tried})
	}
	for i := range sc.attempts() {
		a := &sc.attempts()[i]
		p := &ix.progress[a.op.place]
		p.last = a
		final := a.hasAnswer() && a.answer().Final()
		if final {
			p.final = min(p.final, a.done)
		}
		if !final || a.sent <= until { // or it was waited for
			p.asked = max(p.asked, a.done)
		}
	}

	for i, p := range ix.progress {
		op := sc.ops()[i]
		if op.firstSent == forever || op.once || (p.last != nil && p.last.answer() == contract.AnswerGated) {
			continue // never begun, or kept out by a gate until the end
		}
		res.countCheckedIn(sc.faults)
		if p.final != forever {
			ix.slowest = max(ix.slowest, ix.serviceTime(from, p.final))
		}
		final, ambiguous := ix.finalByRow(sc, p.last)
		stored := ix.repeatsFailure(sc, p.last)
		if p.last != nil && p.final <= until || final || stored && succeeds {
			continue
		}
		late := ix.machineLate(sc, p.last, from, until)
		if ix.readings.limited && p.final != forever && !ix.contract.RecoveryStated { // clients have waited as they were told
			ix.readings.lateByLimit = true
			continue
		}
		switch {
		case ix.interrupted:
			unknown = whyInterrupted
		case ix.readings.limited && (p.last == nil || p.last.rateLimited() || p.final != forever || p.last.sent < until-int64(ix.limits.Recovery)/2):
			unknown = throttle.TooLittle // clients have waited, or were kept out
		case p.last != nil && p.last.answer() == contract.AnswerUnclear:
			unclear = true
		case drained > from && !ix.askedFor(drained, p):
			unknown = whyBacklog
		case late != "":
			unknown, res.disturbed = late, true
		case stored:
			unknown = whyAllFail
		case ambiguous && ix.contract.Meanings.Undeclared == contract.ByControls && p.last.answer() == contract.AnswerRefused:
			unclear = true
			if len(res.questions) < mostLines {
				res.questions = result.AddQuestions(res.questions, ix.readings.conflicts[p.last.body])
			}
		case ambiguous:
			unknown = whyTwoMeanings
		case !ix.askedFor(from, p):
			unknown = fmt.Sprintf("Idemstorm's own clients asked for less than the %s in which a key must settle. That says nothing about the service", ix.limits.Recovery)
			res.disturbed = true
		case p.last != nil && p.final != forever && ix.contract.Recovery == contract.DefaultRecovery && !ix.contract.RecoveryStated: // it did settle, and nobody has said how soon
			unknown = fmt.Sprintf("it came after %s; if the service may take so long, write recovers_within with a longer time", time.Duration(p.final-from).Round(time.Millisecond))
		default:
			seen := "no answer at all"
			if p.last != nil {
				seen = "the last answer was " + p.last.describe()
			}
			if p.last != nil && ix.contract.Consumer {
				seen = "its last delivery was " + cmp.Or(p.last.settlement(), "not settled")
			}
			if p.last != nil && p.final != forever {
				seen = fmt.Sprintf("it came after %s", time.Duration(p.final-from).Round(time.Millisecond))
			}
			lacks, expected := "got no final answer", "a final answer"
			if ix.contract.Consumer {
				lacks, expected = "was not settled for good", "an acknowledgement or a dead letter"
			}
			v := sc.violation(fmt.Sprintf("Operation %d of %s %s within %s: %s.", op.id, keyInSentence(sc), lacks, ix.limits.Recovery, seen), p.last)
			v.Parts.Repeats = true
			if p.last != nil {
				addDetails(&v, ix.recoveryAdvice(sc, p.last))
				v.InProgress = p.last.answer() == contract.AnswerInFlight || ix.passing[p.last.body]
				finished := sc.find(func(a *attempt) bool { return a.acked() && a.op.request == op.request }) != nil
				if (finished && len(sc.faults) == 0 || ix.finished) && p.last.hasAnswer() && p.last.received/100 == 5 {
					v.OfAnswer = ix.promisesNoReplay()
					v.Harm = "A duplicate of a finished " + ix.contract.Words().Request + " is always " + p.last.answered()
				}
			}
			v.Expected, v.Seen = fmt.Sprintf("%s within %s", expected, ix.limits.Recovery), seen
			res.addViolationIn(sc.faults, v)
		}
	}
	return unknown, unclear
}

// askedFor says whether a client has waited for its final answer for the bound, from a moment on.
func (ix *index) askedFor(from int64, p progress) bool {
	return float64(ix.serviceTime(from, p.asked)) >= askedEnough*float64(ix.limits.Recovery)
}

// serviceTime is the time between two moments, without the restarts that the retries had to wait for.
func (ix *index) serviceTime(from, to int64) time.Duration {
	took := to - from
	for _, restart := range ix.restarts {
		took -= max(0, min(restart.to, to)-max(restart.from, from))
	}
	return time.Duration(took)
}

// recoveryEnds is the moment at which the service has had all its time to recover.
func (ix *index) recoveryEnds(from int64) int64 {
	until := from + int64(ix.limits.Recovery)
	for _, restart := range ix.restarts {
		if restart.from < until {
			until += max(0, restart.to-max(restart.from, from))
		}
	}
	return until
}

// assumedOfClaims names the patience that keys have needed beyond the default.
func (ix *index) assumedOfClaims() []string {
	if !ix.contract.Meanings.ClaimsMayExpire || ix.slowest <= ix.contract.Recovery || ix.slowest > ix.limits.Recovery {
		return nil
	}
	return []string{fmt.Sprintf("a key may stay in progress for more than %s after a fault. Write its lock_lifetime, "+
		"so that stalled workers are tested too. A shorter lifetime in tests saves time", ix.contract.Recovery)}
}

// recoveryAdvice says what to write into the target file if the service treats the key as it means to; last is its last attempt.
func (ix *index) recoveryAdvice(sc *scope, last *attempt) (hint string) {
	if last.status/100 == 5 && !ix.contract.Consumer && sc.repeats(last) && ix.contract.Promise(contract.AfterFailure).Does != contract.Unstated {
		hint += accept(contract.Promise{Situation: contract.AfterFailure, Does: contract.Replays})
	}
	busy := []contract.Answer{contract.AnswerInFlight, contract.AnswerRefused, contract.AnswerTryAgain}
	if slices.Contains(busy, last.answer()) && ix.contract.StaleAfter == 0 {
		hint += " If a claim expires later, write in the target file how long it lasts: lock_lifetime"
	}
	killed := slices.ContainsFunc(ix.windows, window.kills)
	if !last.hasAnswer() && !ix.contract.RecoveryStated && killed {
		hint += " If a store keeps the locks of a killed process for longer, write in the target file how long: recovers_within"
	}
	return hint
}

// finalByRow says whether an answer that may mean that the key is in progress is a final one by a row of the contract: some services refuse with one
// status whatever is known of the key. What happened under the key tells which row applies; ambiguous says that this is not known.
func (ix *index) finalByRow(sc *scope, a *attempt) (final, ambiguous bool) {
	if a == nil || !a.hasAnswer() || a.answer().Final() || a.answer() == contract.AnswerTryAgain {
		return false, false
	}
	refuses := func(s contract.Situation) bool { return ix.contract.Refuses(s, int(a.status)) }
	same := sc.find(func(b *attempt) bool { return b.acked() && b.op.request == a.op.request }) != nil
	other := sc.find(func(b *attempt) bool { return b.acked() && b.op.request != a.op.request }) != nil
	rows := len(sc.orders)+len(sc.audits)+len(sc.charges) > 0
	switch {
	case ix.contract.RefusesCompleted(a.answer(), int(a.status)) && (same || rows || ix.effects.AllExecuted),
		refuses(contract.OtherRequest) && (other || rows && sc.hasOtherSpelling()),
		refuses(contract.AfterRefusal) && sc.any(contract.AnswerRejected) != nil,
		refuses(contract.AfterFailure) && sc.any(contract.AnswerFailed) != nil:
		return true, false
	}
	if ix.refusals[a.body] {
		ambiguous = a.answer() == contract.AnswerInFlight // if a status is all that the contract states, a seat that is taken sounds like a key in progress
		return !ambiguous, ambiguous
	}
	m := ix.contract.Meanings
	repeats := ix.repeats[sc.endpoint] || m.ClaimsMayExpire && len(m.InProgress) > 0
	if ix.passing[a.body] && !ix.completed[a.body] && (repeats || !same && !rows) {
		return false, false // an endpoint that repeats its answers does not refuse completed keys
	}
	// A request without an answer may have failed.
	_, loose := ix.contract.Unstated["legal-transitions"] // not every answer is stated
	unknown := a.answer() == contract.AnswerUnknown && loose
	return false, unknown || a.answer() == contract.AnswerRefused || refuses(contract.AfterFailure) || refuses(contract.Repeated) && ix.set.Orders == nil
}

// learnFrom notes what the answers to repeated requests say of the service: refusals that came while an identical request was at work, which then succeeded,
// mean that the key is in progress, under every key. Refusals for good of a request that had succeeded mean something else.
func (ix *index) learnFrom(sc *scope) {
	if len(sc.attempts()) < 2 {
		return
	}
	first, succeeded := map[uint64]*attempt{}, map[*operation]bool{} // the first success of each request
	for i := range sc.attempts() {
		if a := &sc.attempts()[i]; a.acked() {
			succeeded[a.op] = true
			if b := first[a.op.request]; b == nil || a.done < b.done {
				first[a.op.request] = a
			}
		}
	}
	for i := range sc.attempts() {
		a := &sc.attempts()[i]
		b := first[a.op.request]
		switch refused := a.hasAnswer() && a.answer() == contract.AnswerRefused; {
		case b == nil || a == b:
		case a.acked() && b.done < a.sent:
			ix.repeats[sc.endpoint] = true
		case refused && b.done < a.sent && !succeeded[a.op]:
			ix.completed[a.body] = true
		case refused && b.sent < a.done && a.done < b.done:
			ix.passing[a.body] = true
		}
	}
}

// onlyRefused says whether all answers to requests under the key were refusals, without a trace of work.
func (ix *index) onlyRefused(sc *scope) bool {
	rows := len(sc.orders) + len(sc.audits) + len(sc.charges) + len(sc.calls) + len(sc.records)
	return rows == 0 && ix.set.Orders != nil && len(sc.faults) == 0 && len(ix.crashes) == 0 &&
		sc.find(func(a *attempt) bool { return a.hasAnswer() && (a.status/100 != 4 || a.rateLimited()) }) == nil
}

// repeatsFailure says whether an answer is a stored failure, of a contract that has failures repeated without a marker: the same was answered before.
func (ix *index) repeatsFailure(sc *scope, last *attempt) bool {
	return last != nil && last.status/100 == 5 && last.answer() == contract.AnswerFailed && ix.contract.ReplaysErrorsWithoutMarker() && sc.repeats(last)
}

// repeats says whether the same request was given the same answer before.
func (s *scope) repeats(last *attempt) bool {
	return s.find(func(a *attempt) bool {
		return a.done < last.sent && a.op.request == last.op.request && a.status == last.status && a.body == last.body
	}) != nil
}

// answered says how an attempt with an answer ended, after "was".
func (a *attempt) answered() string { return contract.Answered(int(a.received)) }

// settlement is what a consumer did with a delivery; "" for nothing.
func (a *attempt) settlement() string {
	if !a.hasAnswer() || !contract.IsSettlement(int(a.received)) {
		return ""
	}
	return a.answered()
}

// describe says how an attempt ended.
func (a *attempt) describe() string {
	switch {
	case !a.hasAnswer() && a.answer() != contract.AnswerUnclear:
		return "no answer (" + string(outcomes[a.out]) + ")"
	case a.settlement() != "":
		return a.settlement()
	case a.answer() == contract.AnswerUnknown:
		return fmt.Sprintf("%d, an answer that the contract does not know", a.received)
	}
	return fmt.Sprintf("%d (%s)", a.received, a.answer())
}

// keyInSentence is the scope's name inside a sentence.
func keyInSentence(sc *scope) string {
	if sc.key == "" {
		return "a request without a valid key"
	}
	if sc.noKeys {
		return sc.endpoint
	}
	return "k" + sc.String()[1:]
}
