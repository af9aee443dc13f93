package invariant

import (
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

// A service may refuse the retry of a whole execution, as with "this voucher is spent". That answer then tells a client
// that its work is done, whatever its status is. This file compares an answer with it.

// AnswersLikeRepetition reports whether an answer under a key is the refusal or the error that each repetition has got
// among some controls. Values that differ between those answers do not count, such as the id of a request.
func AnswersLikeRepetition(controls []effect.Window, key string, status int, body []byte) bool {
	var usual map[string]string
	seen := 0
	for _, w := range controls {
		if w.Kind != effect.Repetition {
			continue
		}
		if w.Status != status {
			return false
		}
		values := valuesOfAnswer(w.Key, w.Answer)
		if seen++; seen == 1 {
			usual = values
		}
		usual = renewal.Common(usual, values)
	}
	if seen == 0 || status == 0 || contract.Success(status) {
		return false
	}
	return renewal.RefusalOf(status, usual, usual).Matches(status, valuesOfAnswer(key, string(body)))
}

func valuesOfAnswer(key, body string) map[string]string {
	if key != "" {
		body = strings.NewReplacer(key, "", target.Token(key), "").Replace(body)
	}
	return serial.Lasting([]byte(body))
}

// SaysAlreadyDone reports whether an attempt got a final refusal that promises an execution. A client stops asking then.
func SaysAlreadyDone(controls []effect.Window, key string, means contract.Answer, a *history.Attempt) bool {
	return means == contract.AnswerRejected && AnswersLikeRepetition(controls, key, a.Status, a.Body)
}

// TrustsAlreadyDone reports whether the target file rules out that such a refusal comes from a lock that will end.
func TrustsAlreadyDone(c contract.Contract, status int) bool {
	return c.Refuses(contract.Repeated, status) && !c.Refuses(contract.SameInFlight, status) && c.StaleAfter == 0
}

// toldAlreadyDone is the answer of a repetition to a key that got only errors before; nil for any other key.
func (s *scope) toldAlreadyDone() *attempt {
	told := s.find(func(a *attempt) bool { return a.already })
	isOther := func(a *attempt) bool { return a.op.request != told.op.request || !a.already && !a.open() }
	if told == nil || told.op.once || s.find((*attempt).open) == nil || s.find(isOther) != nil {
		return nil
	}
	return told
}

const harmOfLostRetry = "A retry was refused as a duplicate, but its work was lost"

// judgeAlreadyDone looks for the work of such a key in the evidence.
func (ix *index) judgeAlreadyDone(sc *scope, res *checked) {
	told := sc.toldAlreadyDone()
	if told == nil || !sc.rulesApply() || sc.route.Evidence.Orders == 0 || ix.set.Orders == nil || sc.gone {
		return
	}
	if res.countCheckedIn(sc.faults); len(sc.orders) > 0 {
		return
	}
	if !TrustsAlreadyDone(ix.contract, int(told.received)) {
		res.doubt = fmt.Sprintf("operation %d has no execution, but was %s, like the repetition of a whole one. That is lost work, "+
			"unless a lock has caused it. idemstorm test waits for such a lock", told.op.id, told.answered())
		return
	}
	v := sc.violation(fmt.Sprintf("%s was %s, like the repetition of a whole execution, but the evidence shows none.", sc, told.answered()),
		sc.find((*attempt).open), told)
	v.Harm, v.Harms = harmOfLostRetry, nameOfLoss(false)
	v.Expected, v.Seen = "exactly 1 execution", "no execution"
	res.addLoss(sc, v)
}
