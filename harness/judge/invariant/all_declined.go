package invariant

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// AskIfAllDeclined asks if each request under a new key was answered 200 with an error in its body. The service may
// then only have logged a refusal, and would pass without having done its work.
func AskIfAllDeclined(m *contract.Meanings, controls []effect.Window) (q result.Question, asks bool) {
	for _, w := range controls {
		if w.Kind != effect.Fresh {
			continue
		}
		entry := contract.ReportedError(m, contract.Received{Status: w.Status, Body: []byte(w.Answer)})
		if entry == "" {
			return result.Question{}, false
		}
		q, asks = result.Question{
			Kind: result.UndeclaredAnswer, Place: "answers: " + entry, Owner: "answers",
			Text: fmt.Sprintf("each new request was answered 200 with an error (%s), so its work may never have run. "+
				"Give it the data or the values with which it succeeds.", contract.ErrorText([]byte(w.Answer))),
			Fixes: []result.Fix{{If: "that answer is the success that you want to test", Field: "answers", Value: "{success: [" + entry + "]}"}},
		}, true
	}
	return q, asks
}
