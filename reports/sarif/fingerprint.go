package sarif

import (
	"crypto/sha256"
	"fmt"

	"github.com/idemstorm/idemstorm/reports/model"
)

// fingerprints counts the alerts of a file by their identity.
type fingerprints map[[sha256.Size]byte]int

// next has the only name that GitHub reads. Without it, all alerts of one rule at one line would be one.
func (seen fingerprints) next(a model.Alert) map[string]string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", a.Invariant, a.Route, a.Harms))
	seen[sum]++
	return map[string]string{"primaryLocationLineHash": fmt.Sprintf("%x:%d", sum[:8], seen[sum])}
}
