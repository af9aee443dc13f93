package preflight

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file sends requests under the key of the first one, and compares their answers with the contract.

// sendAgain sends the first request once more, and checks whether it was executed again and whether the answer is what the contract says.
func (c *targetCheck) sendAgain(ctx context.Context) error {
	a, err := c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, c.Bed.Accounts.Users[0], c.key)
	if err == nil && c.isUndeclaredRefusal(a) && service.Pause(ctx, releasedWithin) == nil {
		a, err = c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, c.Bed.Accounts.Users[0], c.key)
	}
	if err != nil {
		return fmt.Errorf("%w: the same request again: %w", testbed.ErrUnreachable, err)
	}
	c.again = a
	c.requiresKey = c.ops.Traits().AwaitsEffects && c.refusesWithoutKey(ctx) // it shares the wait that follows
	if err := measure.GiveTime(ctx, c.ops); err != nil {                     // a worker may execute it again later
		return err
	}
	counts, _, err := c.CountExecutions(ctx, c.endpoint, c.key, false)
	if err != nil {
		return err
	}
	for name, n := range counts {
		if n > max(len(c.Doubled), c.Target.ExecutionsPerRequest(name, c.endpoint)) {
			if !c.Target.ClientsChooseKeys() || c.Target.Evidence.By == target.ByKey { // no field is wrong: the rows have the key
				c.suspect(suspicionOf("at-most-once", fmt.Sprintf("the same %s was executed again (evidence.%s shows %d)", c.Target.Words().Request, name, n)))
				return nil
			}
			c.addFailure("key.header: the same request under the same key was executed again (evidence.%s shows %d): the service ignores the key in the %s; check key.in, key.header and key.format", name, n, c.Target.Key.In)
			return nil
		}
	}
	again := fmt.Sprintf("key: the same request again was answered %s", a)
	if c.Target.Consumes() {
		again = fmt.Sprintf("message: its duplicate was %s", a)
	}
	if len(counts) > 0 { // otherwise showEffects says what it has left
		again += ", and left no second execution"
	}
	c.addSuccess("%s", again)
	row, marker := c.Contract.Promise(contract.Repeated), c.Contract.Marker
	switch same := a.Status == c.answer.Status; {
	case c.Contract.MayRefuseDuplicates && a.Reading.Answer != contract.AnswerTryAgain:
	case !c.Target.ClientsChooseKeys() && a.Reading.Answer == contract.AnswerTryAgain:
		c.suspect(suspicionOf("recovers", "the sender repeats a duplicate until it gets a 2xx. A run will report this as a violation"))
	case c.isUndeclaredRefusal(a):
		c.askAboutRefusedRetry(a)
	case row.Does == contract.Unstated && a.Status/100 == 4:
		c.say(CheckNote{Unjudged, fmt.Sprintf("contract.replay: the retry of a successful request was refused with %d. If this is intended, write contract: {replay: {does: refuses, status: [%d]}}. Otherwise a run may report that the key never got a final answer", a.Received.Status, a.Status)})
	case row.Does == contract.Unstated:
	case row.Does == contract.Refuses && !a.Fits(row):
		c.addFailure("contract.replay: it %s, and the answer was %d; correct the row, or leave it out if the service replays", row, a.Received.Status)
	case row.Does == contract.Replays && !contract.Success(a.Status) && c.Contract.Refuses(contract.OtherRequest, a.Status):
		c.suspect(result.RefusedRetry(fmt.Sprintf("contract.replay: the retry was refused with %s, as a different request. The service probably compares a value that changes with each request. A run will report this as a violation", a)))
	case row.Does == contract.Replays && !contract.Success(a.Status):
		c.addFailure("contract.replay: the same request again was refused with %d; write contract.replay: {does: refuses, status: [%d]}", a.Received.Status, a.Status)
	case row.Does == contract.Replays && len(row.Status) == 0 && !same:
		c.addFailure("contract.replay: the first answer was %d and this is %d; write contract.replay: {does: replays, status: [%d]}", c.answer.Received.Status, a.Received.Status, a.Status)
	case row.Does == contract.Replays && marker.Stated() && !a.Marked:
		c.addFailure("contract.replay.marker: the replay lacks %s; write the header that it has, or none", contract.DescribeMarker(marker))
	case marker.Stated() && c.answer.Marked:
		c.addFailure("contract.replay.marker: the first answer has %s too, so it does not mark replays; write another header, or none", contract.DescribeMarker(marker))
	case row.Does == contract.Replays && !marker.Stated() && !bytes.Equal(a.Body, c.answer.Body):
		c.say(CheckNote{Unjudged, "replay-fidelity: the retry got another body than the first request. If more differs than white space and order, a run will report a violation"})
	}
	return nil
}

// releasedWithin is the time in which a service frees the lock of a key after its answer.
const releasedWithin = time.Second

// isUndeclaredRefusal reports whether a retry was refused, while the target file says nothing about retries.
func (c *targetCheck) isUndeclaredRefusal(a service.Answer) bool {
	isSilent := c.Contract.Promise(contract.Repeated).Does == contract.Unstated && !c.Contract.MayRefuseDuplicates
	refuses := a.Reading.Answer == contract.AnswerRefused || a.Reading.Answer == contract.AnswerRejected
	return isSilent && refuses && c.Contract.Meanings.Undeclared == contract.ByControls
}

func (c *targetCheck) askAboutRefusedRetry(a service.Answer) {
	q := result.Question{
		Kind: result.UndeclaredAnswer,
		Text: fmt.Sprintf("the retry of a successful request got %d instead of the first answer. "+
			"A client that has lost that answer must know that this means success.", a.Received.Status),
		Fixes: []result.Fix{{
			If: "finished keys get this answer on purpose", Field: "contract", Recommended: true,
			Value: fmt.Sprintf("{replay: {does: refuses, status: [%d]}}", a.Status),
		}},
	}
	if c.saysUsedUp(a) {
		q.Text += " But a new request for which nothing is left gets the same answer. Look for the key before you check the limit."
		q.Fixes[0].Recommended = false
	}
	c.ask(CheckNote{Conflicts, q.String()}, q)
	c.learn(calibration.Calibration{RefusesReplay: a.Status})
}

// sendOther sends a different body under the used key.
func (c *targetCheck) sendOther(ctx context.Context) error {
	row := c.Contract.Promise(contract.OtherRequest)
	if !c.endpoint.Has(target.Other) || row.Does != contract.Refuses || c.ops.Traits().Exclusive { // then that key is gone
		return nil
	}
	a, err := c.Ask(ctx, c.Bed.URLs()[0], c.endpoint, target.Other, c.Bed.Accounts.Users[0], c.key)
	switch {
	case err != nil:
		return fmt.Errorf("%w: other_body: %w", testbed.ErrUnreachable, err)
	case !a.Fits(row):
		c.say(CheckNote{Unjudged, fmt.Sprintf("contract.mismatch: another body under the used key was answered %s, and the contract %s: a run will call this a violation; if it is meant, correct contract.mismatch", a, row)})
	default:
		c.addSuccess("other_body: under the used key it was answered %s", a)
	}
	return nil
}
