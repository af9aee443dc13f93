package invariant

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// situational are the invariants that a scenario must create situations for: one for each row of the contract's table, and whether all sources of
// evidence agree.
var situational = func() (list []Invariant) {
	for _, s := range contract.Situations {
		list = append(list, Invariant{
			ID: s.Invariant(), Meaning: s.Meaning() + " is treated as the contract says", Unit: "requests",
			judge: func(ix *index, res *checked) {
				switch p := ix.contract.Promise(s); s {
				case contract.StoreUnreachable:
					ix.judgeUnreachable(p, res)
				case contract.SameInFlight:
					ix.judgeInFlight(p, res)
				case contract.OtherInFlight:
					ix.judgeOtherInFlight(p, res)
				case contract.KeyMissing:
					ix.judgeProbeAnswers(p, res)
					ix.judgeKeyless(res)
				default:
					ix.judgeProbeAnswers(p, res)
				}
			},
		})
	}
	return append(list, evidenceAgrees, always, staysUp)
}()

// judgeKeyless looks at what a request without a key was told before the traffic.
func (ix *index) judgeKeyless(res *checked) {
	if ix.set.Keyless != "" {
		res.addViolation(violation{
			Sentence: fmt.Sprintf("A request without a key was answered %s, and nothing was saved: the answer belongs to another request.", ix.set.Keyless),
			Expected: "an execution, or a refusal", Seen: "a success without an execution",
		})
	}
}

// judgeProbeAnswers compares the one answer of each operation that probes a situation with what the contract promises.
func (ix *index) judgeProbeAnswers(p contract.Promise, res *checked) {
	// Some situations begin with a request that must succeed, be refused or fail. The target file names its body.
	class, field := 0, ""
	if p.Situation == contract.Respelled && p.Does == contract.Replays { // it is a repeated request
		repeated := ix.contract.Promise(contract.Repeated)
		p.Does, p.Status, p.Code = repeated.Does, repeated.Status, repeated.Code
	}
	switch p.Situation {
	case contract.Repeated, contract.OtherRequest, contract.OtherUser, contract.SimilarKey, contract.Respelled, contract.DifferentRequest:
		class, field = 2, "request.body"
	case contract.AfterRefusal, contract.Corrected:
		class, field = 4, "refused_body"
	case contract.AfterFailure:
		class, field = 5, "failing_body"
	}
	for i := range ix.ops.Len() {
		op := ix.ops.At(i)
		if !op.once || op.spellingName() != p.Situation.Probe() {
			continue
		}
		a := op.answered()
		if a == nil {
			continue
		}
		first := ix.firstRequest(op)
		if first != nil && first.answer() == contract.AnswerUnclear {
			res.doubt, res.asked = whyUnclear, true
			continue
		}
		if class != 0 && (first == nil || !first.hasAnswer() || first.class() != class) {
			if p.Situation == contract.SimilarKey && first != nil && first.hasAnswer() {
				continue // the server need not accept every length
			}
			seen := "not answered"
			if first != nil && first.hasAnswer() {
				seen = fmt.Sprintf("answered %d", first.received)
			}
			res.doubt = fmt.Sprintf("a new request with %s was %s, but this check needs one that is answered %dxx: check that field of the target file", field, seen, class)
			continue
		}
		if p.Situation == contract.OtherRequest && op.special.differs != "" && a.status/100 == 4 {
			continue // two bodies were mixed: the service may refuse what came out, whatever the key
		}
		if p.Situation == contract.OtherUser && op.special.differs != "" && !a.acked() {
			continue // the same body: the first user may have taken the last of something
		}
		if unavailable(a) && !slices.Contains(p.Status, int(a.status)) {
			res.doubt = whyUnavailable(a)
			continue
		}
		if p.Does == contract.Executes && class > 2 && !a.marked && a.status == first.status && a.body == first.body {
			res.hidden = fmt.Sprintf("%s always fails with the same answer, so a stored failure cannot be told from a new one; run the scenario \"errors\"", field)
			continue
		}
		if ix.mayBeReplayed(p, a, first) {
			res.hidden = "the request got the same success as the first one, and " + noKeyRows
			continue
		}
		res.countChecked()
		if ix.isSecondTreatment(p, a, first) {
			continue
		}
		seen := ""
		switch p.Does {
		case contract.Executes:
			seen = ix.notExecuted(p, a, first)
		case contract.Replays:
			seen = ix.replayDifference(p, a, first)
		case contract.Refuses:
			seen = notRefused(p, a)
		case contract.Separates:
			seen = ix.describeSharedScope(a, first)
		}
		if seen != "" && p.Situation == contract.OtherUser && p.Does == contract.Separates { // nothing says that the users have nothing in common
			res.doubt = fmt.Sprintf("user %d sent a key of user %d, and was answered %s. If both users belong to one account, write contract: {profile: ietf, other_user: {does: replays}}. "+
				"Otherwise the service shows one user's data to another: make the user a part of the unique key", op.scope.user, first.op.scope.user, seen)
		} else if seen != "" {
			res.addViolation(op.scope.wrongAnswer(p, seen, first, a))
		} else if p.Does != contract.Replays || len(p.Status) > 0 {
			continue
		} else if header := ix.wrongHeader(first, a, res); header != "" {
			v := op.scope.violation(fmt.Sprintf("%s: %s (operation %d) was answered %d %s of the first answer.", op.scope, p.Situation.Meaning(), op.id, a.received, header), first, a)
			v.Expected, v.Seen = "the headers of the first answer", header
			res.addViolation(v)
		}
	}
}

// mayBeReplayed says whether a request that needs an execution of its own got the answer of the first, while nothing shows
// the executions of a key.
func (ix *index) mayBeReplayed(p contract.Promise, a, first *attempt) bool {
	ofItsOwn := p.Does == contract.Separates || p.Does == contract.Executes && !a.marked
	return ofItsOwn && first != nil && first.acked() && a.acked() && a.body == first.body && ix.set.Orders == nil && ix.set.Charges == nil
}

// isSecondTreatment says whether an answer shows the other treatment that a row permits.
func (ix *index) isSecondTreatment(p contract.Promise, a, first *attempt) bool {
	if first == nil || a.marked {
		return false
	}
	if p.May(contract.Executes, int(first.status)) { // it fails in the same way, or succeeds this time
		return a.status == first.status || a.acked() && !ix.hasNoEffect(a.op.scope)
	}
	// A request that is spelled in another way is refused like any other request.
	other := ix.contract.Promise(contract.OtherRequest)
	return p.May(contract.Refuses, int(a.status)) ||
		p.Or == contract.Refuses && other.Does == contract.Refuses && !a.acked() && notRefused(other, a) == ""
}

func whyUnavailable(a *attempt) string {
	if a.rateLimited() {
		return throttle.TooLittle
	}
	return fmt.Sprintf("operation %d was answered %d, which does not show how the server treats keys", a.op.id, a.received)
}

// unavailable says whether the answer may come from a proxy or a limiter, at any time.
func unavailable(a *attempt) bool {
	return slices.Contains([]int{http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout}, int(a.status))
}

// answered is the only attempt of an operation; nil if it has no answer.
func (op *operation) answered() *attempt {
	if a := op.scope.firstOf(op); a != nil && a.hasAnswer() {
		return a
	}
	return nil
}

// firstRequest is the request that began the situation of an operation, whichever user and key it had; nil if there is none.
func (ix *index) firstRequest(op *operation) (first *attempt) {
	for op != nil && op.special != nil && op.special.after != 0 {
		if op = ix.operation(op.special.after); op != nil {
			first = op.scope.firstOf(op)
		}
	}
	return first
}

// notExecuted says how an answer differs from that of an execution; "" if it does not. A request that is sent again after a failure may fail again.
func (ix *index) notExecuted(p contract.Promise, a, first *attempt) string {
	if p.Situation == contract.SimilarKey && ix.loses() {
		return ""
	}
	again := first != nil && a.status == first.status
	switch {
	case !a.allowedBy(p) && !again:
		return fmt.Sprintf("%d, which is not the answer of an execution", a.received)
	case a.marked:
		return fmt.Sprintf("%d, marked as a replay", a.received)
	case p.Situation == contract.OtherUser && a.acked() && ix.hasNoEffect(a.op.scope):
		if a.body == first.body {
			return fmt.Sprintf("%d with the answer of user %d, and nothing was executed for this user", a.received, first.op.scope.user)
		}
		return fmt.Sprintf("%d, but nothing was executed for this user", a.received)
	case p.Situation == contract.SimilarKey && a.acked() && ix.hasNoEffect(a.op.scope):
		return fmt.Sprintf("%d, but nothing was executed under this key", a.received)
	}
	return ""
}

// earlyPlaces is how many characters of a key no service ignores.
const earlyPlaces = 8

// lostSimilarKey tells whether the second of two similar keys left nothing although one of their first characters is different. Then the service does not take similar keys
// for one: it loses requests, whatever their keys are.
func (ix *index) lostSimilarKey() bool {
	for i := range ix.ops.Len() {
		op := ix.ops.At(i)
		if !op.once || op.spellingName() != contract.SimilarKey.Probe() {
			continue
		}
		a, first := op.answered(), ix.firstRequest(op)
		if a == nil || first == nil || !a.acked() || !ix.hasNoEffect(op.scope) {
			continue
		}
		key, other := op.scope.key, first.op.scope.key
		if n := min(earlyPlaces, len(key), len(other)); !strings.EqualFold(key[:n], other[:n]) {
			return true
		}
	}
	return false
}

// describeSharedScope says how an answer shows that the server took a request for the first one; "" if it does not.
func (ix *index) describeSharedScope(a, first *attempt) string {
	other := ix.contract.Promise(contract.OtherRequest)
	switch {
	case a.op.spellingName() == contract.SimilarKey.Probe() && ix.loses():
		return ""
	case a.acked() && ix.contract.EndpointsShareKeys && a.op.scope.route != first.op.scope.route:
		return fmt.Sprintf("%d, although another endpoint has executed a request under the key (key.shared)", a.received)
	case a.acked() && ix.hasNoEffect(a.op.scope) && a.op.scope.user != first.op.scope.user && a.body == first.body:
		return fmt.Sprintf("%d with the answer of user %d, and nothing was executed for this user", a.received, first.op.scope.user)
	case a.acked() && ix.hasNoEffect(a.op.scope):
		return fmt.Sprintf("%d, but nothing was executed for it", a.received)
	case a.acked() || other.Does != contract.Refuses: // the contract may repeat the answer to whatever comes
		return ""
	case a.marked:
		return fmt.Sprintf("%d, marked as a replay of another request's answer", a.received)
	case a.status != first.status || a.body != first.body:
		return ""
	}
	// It may also be what the server answers to every other request under a used key.
	if a.allowedBy(other) {
		known := false
		for i := range ix.ops.Len() {
			if op := ix.ops.At(i); op.once && op.spellingName() == contract.OtherRequest.Probe() && op.answered() != nil {
				if known = true; op.answered().body == a.body {
					return ""
				}
			}
		}
		if !known {
			return ""
		}
	}
	return fmt.Sprintf("%d, the stored refusal of another request", a.received)
}

// hasNoEffect says whether the evidence lacks the effect that one execution of a scope has.
func (ix *index) hasNoEffect(s *scope) bool {
	if s.route == nil || s.gone {
		return false
	}
	e := s.route.Evidence
	return e.Orders > 0 && ix.set.Orders != nil && len(s.orders) == 0 || e.Charge && ix.set.Charges != nil && len(s.charges) == 0
}

// replayDifference says how an answer differs from a replay of the first; "" if it does not.
func (ix *index) replayDifference(p contract.Promise, a, first *attempt) string {
	switch {
	case first == nil:
		return ""
	case len(p.Status) > 0 && !a.allowedBy(p):
		return fmt.Sprintf("%d", a.received)
	case len(p.Status) == 0 && a.status != first.status:
		return fmt.Sprintf("%d, but the first answer was %d", a.received, first.received)
	case len(p.Status) == 0 && a.body != first.body:
		return fmt.Sprintf("%d with another body than the first answer's", a.received)
	case ix.contract.Marker.Stated() && !a.marked:
		return fmt.Sprintf("%d without %s", a.received, contract.DescribeMarker(ix.contract.Marker))
	}
	return ""
}

// notRefused says how an answer differs from the promised refusal; "" if it does not.
func notRefused(p contract.Promise, a *attempt) string {
	switch {
	case !a.allowedBy(p):
		return fmt.Sprintf("%d", a.received)
	case p.Code != "" && a.errorText().code != p.Code:
		return fmt.Sprintf("%d with the error %q", a.received, a.errorText().text)
	case a.op.scope.key == "" && len(a.op.scope.orders) > 0:
		return fmt.Sprintf("%d, but it was executed: %s", a.received, listIDs(exampleRows(a.op.scope.orderExecutions())))
	}
	return ""
}

// wrongAnswer is the counterexample of an answer that is not the promised one.
func (s *scope) wrongAnswer(p contract.Promise, seen string, attempts ...*attempt) (v violation) {
	last := attempts[len(attempts)-1]
	v = s.violation(fmt.Sprintf("%s: %s (operation %d) was answered %s.", s, p.Situation.Meaning(), last.op.id, seen), attempts...)
	if row, ok := rowForAnswer(p, attempts[0], last); ok {
		v.Sentence += accept(row)
	}
	v.Expected, v.Seen = fmt.Sprintf("%s (contract.%s)", p, p.Situation), seen
	if p.Does == contract.Separates {
		v.Expected = "an execution of its own, or a refusal"
	}
	return v
}

// judgeUnreachable looks at every request that was sent and answered while nothing reached the database.
func (ix *index) judgeUnreachable(p contract.Promise, res *checked) {
	for _, sc := range ix.scopes {
		for i := range sc.attempts() {
			a := &sc.attempts()[i]
			if sc.key == "" || !a.hasAnswer() || !sc.hasTier(contract.TierClosed) {
				continue
			}
			out := slices.IndexFunc(ix.windows, func(w window) bool { return w.total && w.database && !w.unfelt && w.spans(a) })
			if out < 0 {
				continue
			}
			wrong := p.Does == contract.Refuses && !a.allowedBy(p) || p.Does == contract.Executes && !contract.Success(a.status)
			if wrong && sc.knownToOtherStore(a, ix.windows[out].began) {
				continue
			}
			res.countChecked()
			if wrong {
				res.addViolation(sc.wrongAnswer(p, fmt.Sprintf("%d", a.received), a))
			}
		}
	}
}

// knownToOtherStore says whether the answer may come from a store of keys that can be reached while the database cannot: the success of a request that was sent
// before the outage began, or a refusal because of another request under the key.
func (s *scope) knownToOtherStore(a *attempt, began int64) bool {
	return s.find(func(b *attempt) bool {
		if contract.Success(a.status) {
			return b.sent < began && b.mayClaim()
		}
		return b != a && b.sent <= a.done
	}) != nil
}
