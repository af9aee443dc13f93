package pairs

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
)

// The loser of a race may leave new rows, such as a failed order. But it may also have paid before it was refused.

func countSent(e serial.End) map[string]int {
	sent := map[string]int{}
	for _, row := range e.Rows {
		if len(row.Values) == 0 {
			sent[row.Table]++
		}
	}
	return sent
}

// askAboutRefused asks about a call or a message that is there more often than in any serial order. One of another
// kind may have undone it, as a refund does.
func askAboutRefused(e serial.End, mostSent map[string]int) (questions []result.Question) {
	sent := countSent(e)
	kinds := slices.Sorted(maps.Keys(sent))
	refused := slices.ContainsFunc(e.Answers, func(a serial.Answer) bool { return a.Status/100 == 4 })
	if !e.WorkOnly || !refused || slices.ContainsFunc(kinds, func(kind string) bool { return mostSent[kind] == 0 }) {
		return nil
	}
	for _, kind := range kinds {
		if sent[kind] > mostSent[kind] {
			questions = append(questions, result.Question{Kind: result.Unconfirmed, Owner: invariant.Serializable, Text: "Two different requests at once both sent " +
				kind + ", and then one was refused. Reserve before you send. If the service undoes that later, add --skip compete"})
		}
	}
	return questions
}
