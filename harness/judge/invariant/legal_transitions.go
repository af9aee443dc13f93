package invariant

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

var legalTransitions = Invariant{
	ID:      "legal-transitions",
	Meaning: "The answers for each key come in an order that the contract allows",
	Unit:    "keys",
	Whole:   true,
	judge: func(ix *index, res *checked) {
		cross := &crossCheck{limits: ix.limits}
		unproven, removed := 0, 0
		for _, sc := range ix.lives {
			if len(sc.attempts()) == 0 || !sc.rulesApply() || sc.route.Tier == contract.TierNone {
				continue
			}
			res.countChecked()
			life := ix.historyOf(sc)
			broken := life.judge()
			if agreed := cross.matchesRules(sc, life, broken); broken != nil && agreed {
				if ix.changedOnSlowMachine(sc) {
					unproven++
					continue
				}
				var v violation
				if at := broken.at; at == nil {
					v = sc.violation(fmt.Sprintf("%s: %s.", sc, broken.rule), sc.attemptsOf(life.rows)...)
					v.Seen = broken.rule
				} else {
					v = sc.violation(fmt.Sprintf("%s was answered %s to operation %d: %s.", sc, at.describe(), at.op.id, broken.rule), broken.cause, at)
					v.Seen = at.describe() + ": " + broken.rule
				}
				v.Rows, v.Expected = exampleRows(life.rows), "an answer that the state machine allows"
				res.addViolation(v)
				continue
			}
			if ix.removed[sc.name] { // no proof: its worker may have given up first
				removed++
			}
			// A record changes in the transaction of its execution, so the record of an executed key is completed.
			var record *evidence.Record
			if n := len(sc.records); n > 0 {
				record = sc.records[n-1]
			}
			acked := sc.any(contract.AnswerFresh, contract.AnswerReplay)
			if record == nil || record.Status == "completed" || life.executions < 1 && acked == nil {
				continue
			}
			v := sc.violation(fmt.Sprintf("%s was executed, but its record says %s.", sc, record.Status), append(sc.attemptsOf(life.rows), acked)...)
			v.Rows, v.Expected, v.Seen = append(exampleRows(life.rows), recordRow(record)), "completed", record.Status
			res.addViolation(v)
		}
		if res.doubt = cross.doubt(); unproven > 0 && res.doubt == "" {
			res.doubt = fmt.Sprintf("the machine was too busy to judge %d key(s) whose records a fault had changed: run it again on one that is less busy", unproven)
			res.disturbed = true
		}
		if removed > 0 && res.doubt == "" {
			res.doubt = fmt.Sprintf("the records of %d key(s) were removed before their requests had succeeded, and the retries came too late to show "+
				"whether these were still in progress: run it again on a machine that is less busy", removed)
			res.disturbed = true
		}
	},
}

// keyHistory is one key's history as the state machine sees it: what the rules judge, and porcupine beside them.
type keyHistory struct {
	attempts   []attempt // by time of sending
	executions int       // by the rows; -1 when they are not known
	executed   []int64   // operations that the rows name; nil when they name none for certain
	rows       []execution
	staleAfter int64 // ns; 0 when it is not known
	claims     contract.Claims
	disturbed  bool // a server that refused an action may have failed to mark its record
}

func (ix *index) historyOf(sc *scope) keyHistory {
	l := keyHistory{attempts: sc.attempts(), executions: -1, staleAfter: int64(ix.contract.StaleAfter), claims: ix.contract.Claims, disturbed: sc.disturbed}
	list, known := ix.executions(sc)
	if !known {
		return l
	}
	l.rows, l.executions = list, len(list)
	l.executed = make([]int64, 0, len(list))
	for _, e := range list {
		if op := ix.operation(e.op); op == nil || !sc.includes(op) {
			l.executed = nil
			return l
		}
		l.executed = append(l.executed, e.op)
	}
	return l
}

// mayExecute says whether the attempt can be the one that executed: its answer leaves it open and no row speaks against it.
func (l *keyHistory) mayExecute(a *attempt) bool {
	fresh := a.answer() == contract.AnswerFresh
	if !fresh && (!a.open() || a.answer() == contract.AnswerStoreDown) {
		return false
	}
	if l.executed == nil || slices.Contains(l.executed, a.op.id) {
		return true
	}
	return fresh && len(l.executed) == 0 // acknowledged without a row: acked-durable's case
}

// mayEndInFlight says whether the attempt, if it claimed, may have left its record in flight.
func (l *keyHistory) mayEndInFlight(a *attempt) bool {
	return a.open() || (l.disturbed && a.answer() == contract.AnswerRejected)
}

// ruleViolation is a rule of the state machine that a key's answers and rows contradict.
type ruleViolation struct {
	rule  string
	cause *attempt // nil when the cause is missing
	at    *attempt // nil when only the rows show it
}

// String is the opinion of the rules about a key; a nil ruleViolation is a legal key.
func (b *ruleViolation) String() string {
	if b == nil {
		return "legal"
	}
	return "illegal (" + b.rule + ")"
}
