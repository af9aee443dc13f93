package invariant

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// evidenceAgrees never finds a violation: it does not know which of two sources is wrong.
var evidenceAgrees = Invariant{
	ID:      "evidence-agrees",
	Meaning: "All sources of evidence count the same executions",
	Unit:    "keys",
	judge: func(ix *index, res *checked) {
		if len(ix.set.Sources) < 2 {
			res.skipped = "there is one source of evidence only"
			return
		}
		first := ix.set.Sources[0]
		want := countByOwner(first)
		for _, other := range ix.set.Sources[1:] {
			got, differ := countByOwner(other), 0
			for _, sc := range ix.scopes {
				if sc.key == "" || len(sc.ops()) == 0 {
					continue
				}
				res.countChecked()
				owner := evidence.Owner(sc.key, sc.user)
				if want[owner] == got[owner] {
					continue
				}
				if differ++; differ == 1 && res.doubt == "" {
					res.doubt = fmt.Sprintf("%s: evidence.%s shows %d executions, and evidence.%s shows %d", sc, first.Name, want[owner], other.Name, got[owner])
				}
			}
			if differ > 1 {
				res.doubt += fmt.Sprintf("; %d keys differ in all", differ)
			}
		}
	},
}

func countByOwner(source evidence.Source) map[string]int {
	n := map[string]int{}
	for _, e := range source.Executions {
		n[e.Owner]++
	}
	return n
}
