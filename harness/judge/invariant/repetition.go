package invariant

import (
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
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
