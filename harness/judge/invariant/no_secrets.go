package invariant

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

var noSecrets = Invariant{
	ID:      "no-secrets",
	Meaning: "No stored answer and no log contains a credential",
	Unit:    "log lines and stored answers",
	Needs:   []EvidenceKind{NeedSearch},
	judge: func(ix *index, res *checked) {
		res.looked = ix.set.Scanned
		for _, r := range ix.set.Secrets {
			res.addViolation(violation{
				Sentence: fmt.Sprintf("%s, line %s, holds what looks like a credential (%s).", r.Table, r.ID, r.Fields["looks_like"]),
				Expected: "no credential",
				Seen:     r.Fields["looks_like"],
				Rows:     []history.Row{r},
			})
		}
	},
}
