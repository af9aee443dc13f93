package harness

import (
	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
)

// Exposure says how the commands of a target file could reach the user's own stores. unguarded is why nothing can refuse
// a connection; "" if something can. kept are the URLs of stores that the test does not redirect.
func Exposure(t target.Target) (unguarded string, kept []target.AddressVariable) {
	if others := t.OtherStores(); len(others) > 0 {
		redirector := unnamed.Redirector(t, drivers.All)
		for _, v := range others {
			if !redirector.Covers(v) {
				kept = append(kept, v)
			}
		}
	}
	return unnamed.WhyUnguarded(t), kept
}

// GuidesSetup reports whether a target file is new enough for a test to show its set-up, and to ask before it runs
// without the seal.
func GuidesSetup(t target.Target) bool { return target.Has(t, target.GuidedSetup) }
