package effect

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestARequestThatOnlyOverwritesAValueIsToldSoAndDoesNotPass(t *testing.T) {
	facts := Facts{Declared: Declared{NoEvidence: true}, Started: time.Unix(1_700_000_000, 0)}
	salted := func(n int) []byte { return fmt.Appendf(nil, `{"id":1,"pin":"%x"}`, sha256.Sum256([]byte{byte(n)})) }
	for n, kind := range []Kind{Fresh, Repetition, Repetition, Fresh, Repetition, Repetition, Fresh} {
		facts.Controls = append(facts.Controls, Window{
			Kind: kind, Key: fmt.Sprint("key-", n/3), Answer: "{}", End: facts.Started.Add(time.Duration(n) * time.Second),
			Changes: []Change{{Store: Postgres, Table: "lockers", Row: "1", Old: salted(n), New: salted(n + 1)}},
		})
	}
	if got := Classify(facts).Controls().Missing; len(got) != 1 || !strings.Contains(got[0], "only overwrites lockers.pin") {
		t.Errorf("%q", got)
	}
}
