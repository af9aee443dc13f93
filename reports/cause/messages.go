package cause

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// The advice for consumers and publishers.
const (
	ackLast   = "Acknowledge a message only after its work is committed."
	ackByHand = "Turn automatic acknowledgement off, and acknowledge a message only after its work is committed."
	requeue   = "After an error, let the message come again, or send it to a dead-letter queue. " +
		"Publish a copy before you acknowledge: a kill loses one that waits for a timer."
	ackAfterPublishing = "Acknowledge a message only after its work is committed and published."
	recordMessage      = "Insert the id of the message under a unique key, in the transaction of its work, and skip the work if the id is there."
	publishLast        = "Publish after the commit, or write the message into an outbox table in the same transaction."
	publishFromOutbox  = "No transaction can hold a message. Commit it to an outbox table with the work, and publish it from there."
	declareCopies      = "No service can publish exactly once after it has committed. Give each copy the same id, so that its receivers can tell."
)

// settles reports whether the broker forgets a message by this step.
func settles(s schedule.Step) bool { return s.Writes && s.Role != "" && s.Role != schedule.Publishes }

func (a *access) isMessage() bool { return a.Role == schedule.Publishes }

// isStored reports whether a write stays in a store of the service.
func (a *access) isStored() bool { return !a.isMessage() && !a.isCall() }

// explainMessages says what a crash point has done to a delivery, or to a message that was published. Its sentence
// stands for all other facts.
func (p crashed) explainMessages(steps []schedule.Step) (facts, advice string) {
	only := func(list []*access, wanted func(*access) bool) []*access {
		return slices.DeleteFunc(slices.Clone(list), func(a *access) bool { return !wanted(a) })
	}
	saved, unsaved := only(p.durable, (*access).isStored), only(p.missing, (*access).isStored)
	published, unsent := only(p.durable, (*access).isMessage), only(p.missing, (*access).isMessage)
	delivery := slices.IndexFunc(steps, func(s schedule.Step) bool { return s.Role == schedule.Delivers }) + 1
	ack := slices.IndexFunc(steps, settles) + 1
	acknowledged := ack > 0 && (ack < p.Step || ack == p.Step && (ack == delivery || slices.Contains(afterStep, p.Fault)))
	// A fault before an early acknowledgement loses the work for the same reason as one after it.
	acksFirst := acknowledged || ack > 0 && (succeeded(p.Saw) || succeeded(p.Final)) && len(p.missing) > 0 && p.missing[0].durable > ack
	afterDelivery := func(a *access) bool { return a.number > delivery }
	worst := p.Outcome.Violated[0]
	twice, lost := worst.Invariant == "at-most-once" && !byCall(worst), worst.Invariant == "acked-durable"
	switch work := only(saved, afterDelivery); {
	case twice && len(published) > 0 && len(work) == 0 && len(unsaved) > 0 && p.Outcome.Executions < 2:
		return fmt.Sprintf("The service published a message in step %d, before step %d could commit %s. The fault undid that work, "+
			"but not the message.", published[0].number, unsaved[0].durable, list(unsaved)), publishLast
	case twice && worst.Offer.Field == "publishes" && len(published) > 0:
		return fmt.Sprintf("The service published a message in step %d, and published it again after the fault.", published[0].number), declareCopies
	case lost && worst.Published && acksFirst && ack > delivery && delivery > 0 && len(unsent) > 0:
		return fmt.Sprintf("The consumer acknowledged the message in step %d. The fault stopped %s, "+
			"and the broker does not deliver the message again.", ack, list(unsent)), ackAfterPublishing
	case delivery == 0 || p.Step < delivery || worst.Offer.Field == "publishes" || worst.Published:
	case lost && acknowledged && len(unsaved) > 0 && ack == delivery:
		return fmt.Sprintf("The message was acknowledged automatically with its delivery in step %d. %s", ack, neverAgain(unsaved)), ackByHand
	case lost && acksFirst && len(unsaved) > 0:
		return fmt.Sprintf("The consumer acknowledged the message in step %d. %s", ack, neverAgain(unsaved)), ackLast
	case lost && p.Fault == "cut-beside-message" && succeeded(p.Saw) && len(unsaved) > 0:
		return "The consumer settled the message despite the fault, beside a later one. " + neverAgain(unsaved),
			"Acknowledge each message by itself, and not all up to one. " + requeue
	case lost && delivery == 1 && succeeded(p.Saw) && len(unsaved) > 0:
		return "The consumer settled the message despite the fault. " + neverAgain(unsaved), requeue
	case twice && !acknowledged && len(work) > 0 && (delivery > 1 || p.Tries > 1):
		how := "It failed before its acknowledgement"
		if p.Step == ack {
			how = "Its acknowledgement was lost"
		}
		return fmt.Sprintf("The consumer committed %s. %s, and the second delivery did the work again.", list(work), how), recordMessage
	}
	return "", ""
}

func neverAgain(unsaved []*access) string {
	return fmt.Sprintf("The fault kept %s from being committed, and the broker does not deliver the message again.", list(unsaved))
}

// forConsumers has the advice that differs if the duplicates are deliveries.
var forConsumers = map[string]string{
	insertFirst:     recordMessage,
	refuseDuplicate: "Requeue it, or let it take over the claim so that the first delivery can no longer commit.",
	heedClaim:       "Do the work only if the claim succeeds, or if the first delivery can no longer commit.",
	lockFirst:       "Lock a row that both deliveries share before this read, with SELECT … FOR UPDATE in the transaction of the write.",
	skipConflict:    "An upsert returns a row to every delivery, so it is no claim. Use ON CONFLICT DO NOTHING, and check the row count.",
	answerBusy:      "Let a delivery that finds its key in use wait.",
	answerAsFirst:   "Acknowledge a delivery that finds its work done.",
	answerDuplicate: "Catch this error, and acknowledge the duplicate.",
}

// redelivery says how a message came to be delivered twice in a schedule; "" if it was not.
func (p played) redelivery() string {
	var deliveries []int
	for i, t := range p.Steps {
		if t.Step.Role == schedule.Delivers && (len(deliveries) == 0 || t.Step.Actor != p.Steps[deliveries[0]].Step.Actor) {
			deliveries = append(deliveries, i)
		}
	}
	if len(deliveries) < 2 || p.Outcome.Serial != nil && !p.isOfRequest(deliveries[1]+1) { // each request has queued its own
		return ""
	}
	first := p.Steps[deliveries[0]].Step.Actor
	when := "while the first consumer still worked on it"
	if !slices.ContainsFunc(p.Steps[deliveries[1]:], func(t schedule.Taken) bool { return t.Step.Actor == first }) {
		when = "after the first consumer was done"
	}
	return fmt.Sprintf("The message was delivered again in step %d, %s.", deliveries[1]+1, when)
}
