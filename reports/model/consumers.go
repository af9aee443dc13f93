package model

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// consumerTitles take the place of titles if the operations are messages.
var consumerTitles = map[string]string{
	"at-most-once":     "The same message was executed more than once",
	"acked-durable":    "A message was acknowledged, but its work is missing or doubled",
	"recovers":         "A message was never acknowledged",
	"someone-succeeds": "Valid messages failed although nothing was wrong",
}

// titleOf names the violation of an invariant; "" if there is no name for it.
func titleOf(w contract.Words, invariant string) string {
	if w.Consumer {
		return cmp.Or(consumerTitles[invariant], Titles[invariant])
	}
	return Titles[invariant]
}

// consumerExpectations take the place of plainExpectations.
var consumerExpectations = map[string][2]string{
	"acked-durable":    {"the work is saved before the acknowledgement", "an acknowledgement without its work"},
	"someone-succeeds": {"no delivery fails without a fault", "a delivery that fails"},
}

// consumerCures say how a consumer usually violates an invariant under load, and what to do instead.
var consumerCures = map[string]string{
	"at-most-once": "The broker delivered a message again, and nothing stopped the second delivery. " +
		"Insert the id of the message under a unique key, in the transaction of its work, and skip the work if the id is there.",
	"acked-durable": "The message is acknowledged, or noted as done, before all of its work is committed. " +
		"Commit the work and the id of the message in one transaction, and acknowledge after it.",
	"money-conserved": Cures["money-conserved"],
	"recovers": "The consumer keeps a claim or a broken connection after an error, or does not subscribe again. " +
		"Free the claim, connect again, and settle each delivery.",
	"someone-succeeds": "A duplicate runs into a unique constraint or a conflict. Catch this error, and acknowledge the duplicate.",
}

const DiscardsMessage = "The consumer rejects a message after an error, and the queue has no dead-letter queue. " +
	"Return the message to its queue, or give the queue a dead-letter queue."

// consumerMeanings take the place of meanings.
var consumerMeanings = map[string]string{
	"at-most-once":         "For each message there is at most one execution, however often it is delivered.",
	"acked-durable":        "For each acknowledged message there is exactly one execution, also after all faults.",
	"executed-not-refused": "No message that was executed goes to a dead-letter queue.",
	"recovers":             "After all faults, each message is settled in time.",
	"someone-succeeds":     "Without a fault, each new message is acknowledged, and no delivery fails.",
	"zombie-fenced":        "A delivery that was stopped saves nothing after another one has taken over its key.",
}

// MeaningOf says what holds if a check of a run passes; "" if that is not known.
func MeaningOf(run verdict.Run, invariant string) string {
	if run.Consumer {
		return cmp.Or(consumerMeanings[invariant], meanings[invariant])
	}
	return meanings[invariant]
}

// withoutHTTP takes from the run of a consumer what only its gateway has seen: methods, paths and classes of answers.
// It changes the slices of the run, so it needs a copy.
func withoutHTTP(run verdict.Run) verdict.Run {
	if !run.Consumer {
		return run
	}
	for i := range run.Cases {
		run.Cases[i].Operation.Method, run.Cases[i].Operation.Path = "", ""
	}
	for i, s := range run.Latency {
		settlement := settlementWords[strings.TrimPrefix(s.Group, contract.ServiceRoute+" ")]
		if settlement != "" && len(Limits(s, run.Verdict.Gates)) == 0 { // a limit finds its series by name
			run.Latency[i].Group = settlement
		}
	}
	for i, f := range run.Verdict.Findings {
		if f.Unit == "answers" || f.Unit == "requests" {
			run.Verdict.Findings[i].Unit = "deliveries"
		}
	}
	return run
}

// IsDelivered reports whether the first actor of these steps got a message.
func IsDelivered(steps []schedule.Step) bool {
	return slices.ContainsFunc(steps, func(s schedule.Step) bool { return s.Actor == 0 && s.Role == schedule.Delivers })
}

// settlementWords say what became of a delivery, by the class of its answer.
var settlementWords = map[string]string{
	"fresh": "acknowledged", "done": "acknowledged", "replay": "acknowledged", "lost": "not settled",
	"try-again": "requeued", "failed": "requeued", "rejected": "dead-lettered", "refused": "dead-lettered",
	"conflict": "requeued",
}

func SettlementWord(class string) string { return SettlementOf(true, class, wording.AnswerWord(class)) }

// SettlementOf is the word for a class of answers to a delivery, or else the usual one.
func SettlementOf(consumer bool, class, usual string) string {
	if consumer {
		return cmp.Or(settlementWords[class], usual)
	}
	return usual
}

// statusLabel is a status with its meaning, such as "201 executed". A settlement is its own meaning.
func statusLabel(status int, answer string) string {
	if contract.IsSettlement(status) {
		return contract.StatusName(status)
	}
	return wording.Sentence(" ", strconv.Itoa(status), wording.AnswerWord(answer))
}

// deadLetterLines name the queues that took messages which the consumer gave up.
func deadLetterLines(l result.Ledger) (lines []string) {
	for _, e := range l {
		if e.Rule == result.RuleDeadLetter {
			lines = append(lines, fmt.Sprintf("%s: %s that the consumer gave up. Their work is not done until you send them again.",
				wording.Capitalize(e.Place), wording.CountOf(e.Changes, "message", "messages")))
		}
	}
	return lines
}
