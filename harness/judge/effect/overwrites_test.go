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

func TestAReplayMayNotReplaceTheHashOfItsCodeHoweverShortThatIs(t *testing.T) {
	for _, form := range []string{"48213%d", "Kq%dx", "k3J9x2LmQ8w7Zr5T%dx"} {
		facts := Facts{Declared: Declared{NoEvidence: true}, Started: time.Unix(1_700_000_000, 0)}
		for n := range 9 {
			id := n/3 + 1
			row := func(n int) []byte {
				return fmt.Appendf(nil, `{"id":%d,"code":"%x"}`, id, sha256.Sum256(fmt.Appendf(nil, form, n)))
			}
			kind, c := Fresh, Change{Store: Postgres, Table: "lockers", Row: fmt.Sprint(id), New: row(n)}
			if n%3 > 0 {
				kind, c.Old = Repetition, row(n-1)
			}
			facts.Controls = append(facts.Controls, Window{
				Kind: kind, Key: fmt.Sprint("key-", id), End: facts.Started, Changes: []Change{c},
				Answer: fmt.Sprintf(`{"id":%d,"code":%q}`, id, fmt.Sprintf(form, n-n%3)),
			})
		}
		if got := Classify(facts).Controls(); len(got.Effects()) != 1 {
			t.Errorf("%s: %+v", form, got)
		}
	}
}
