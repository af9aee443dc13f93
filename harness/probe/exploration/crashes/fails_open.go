package crashes

import (
	"regexp"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
)

// MayFailOpen reports whether the main route may run twice while its key store is away.
func MayFailOpen(t target.Target) bool {
	main, _ := t.Endpoint(contract.ServiceRoute)
	return main.FailsOpen
}

// sparingKeyStore keeps the faults that a server survives away from the key store. The transaction of the work gets them all.
func sparingKeyStore(faults []explore.Fault, ks effect.KeyStore) []explore.Fault {
	usesKeys := regexp.MustCompile("(?i)" + ks.Statements())
	isSpared := func(s schedule.Step) bool {
		if ks.Store.HoldsKeys() {
			return s.Store.Traits().Keys
		}
		return drivers.KeyStatements(ks) != "" && !s.InTransaction && usesKeys.MatchString(s.SQL)
	}
	for i, f := range faults {
		if !f.Fatal {
			faults[i] = explore.Sparing(f, isSpared)
		}
	}
	return faults
}
