package invariant

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// refusedOperations finds the usual requests whose keys got nothing but refusals that no control has shown, such as a
// 401 after a token has expired. They have tested nothing, so they count as errors, and not as quick answers. A refusal
// beside another answer under its key may be that of a duplicate.
func refusedOperations(in Input) map[int64]bool {
	shown := map[int]bool{}
	for _, w := range in.Controls {
		if w.Kind == effect.Refusal || w.Kind == effect.Repetition {
			shown[w.Status] = true
		}
	}
	answers, refused := answerCache{contract: in.Contract}, map[int64]bool{}
	isRefusal := func(a *history.Attempt) bool {
		return a.Outcome == history.Returned && a.Status/100 == 4 && !shown[a.Status] && answers.read(received("", a)).Answer == contract.AnswerRejected
	}
	for e := range in.Events {
		if e.Attempt != nil && isRefusal(e.Attempt) {
			refused[e.Attempt.Op] = true
		}
	}
	if len(refused) == 0 {
		return nil
	}
	keys := map[string]bool{} // of those operations: whether it has nothing but refusals
	for o := range in.Operations {
		// The controls show only how the main endpoint refuses.
		planned := len(in.Contract.Routes) > 1 && slices.Contains(in.Refusing, o.Phase)
		if planned || o.Spelling != "" || o.Variation != "" || o.Once {
			delete(refused, o.ID)
		} else if refused[o.ID] && o.Key != "" {
			keys[o.Key] = true
		}
	}
	keyOf := map[int64]string{}
	for o := range in.Operations {
		if keys[o.Key] {
			keyOf[o.ID] = o.Key
		}
	}
	for e := range in.Events {
		if a := e.Attempt; a != nil && keyOf[a.Op] != "" && !isRefusal(a) {
			keys[keyOf[a.Op]] = false
		}
	}
	maps.DeleteFunc(refused, func(op int64, _ bool) bool { return keyOf[op] != "" && !keys[keyOf[op]] })
	return refused
}

// countRefusalsAsErrors makes the table of failures anew, if some refusals are errors.
func (t *totals) countRefusalsAsErrors(in Input) {
	if t.counts.Answers[string(contract.AnswerRejected)] == 0 {
		return
	}
	refused := refusedOperations(in)
	if len(refused) == 0 {
		return
	}
	t.failures = failures{}
	rowOf := map[int64]int{}
	for o := range in.Operations {
		if refused[o.ID] {
			rowOf[o.ID] = slices.IndexFunc(t.table, func(row verdict.Endpoint) bool { return row.Route == o.Route })
		}
	}
	for e := range in.Events {
		if a := e.Attempt; a != nil {
			ended, read := t.ending(a)
			t.addFailure(a, ended, read, refused[a.Op])
			if refused[a.Op] && rowOf[a.Op] >= 0 && !IsError(a, read) {
				t.table[rowOf[a.Op]].Errors++
			}
		}
	}
}
