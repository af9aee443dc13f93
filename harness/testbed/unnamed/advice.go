package unnamed

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file says what to write for an address of no known kind.

// isUnknownPort is true for a port of this machine that no HTTP URL names. The user's database may listen there, so
// nothing may advise allow for it.
func (c Connection) isUnknownPort() bool {
	_, err := netip.ParseAddrPort(c.Addr)
	return err == nil && netwatch.IsLocal(c.Addr) && !strings.HasPrefix(c.Variable.Scheme, "http")
}

// Question is that of the identity, without an answer that opens an unknown port.
func (c Connection) Question() result.Question {
	q := c.Identity.Question()
	q.Fixes = slices.DeleteFunc(q.Fixes, func(f result.Fix) bool { return f.Field == "allow" && c.isUnknownPort() })
	return q
}

// advise takes some refused connections.
func (g *Guard) advise(refused []Connection) string {
	advice := "If that is a store, let the service read its address from a variable such as DATABASE_URL"
	if g.sealed {
		likeliest := refused[max(0, slices.IndexFunc(refused, Connection.isUnknownPort))]
		advice = fmt.Sprintf("If that is a store, write its kind, as in stores: {%q: mysql}, or the command that starts it "+
			"(idemstorm help stores)", target.StoreAddress(likeliest.Addr))
	}
	return advice + OrAllow("If it is no store and the test may reach it", refused...)
}

// OrAllow is a further sentence that proposes allow under a condition. It leaves out unknown ports, and may be "".
func OrAllow(condition string, connections ...Connection) string {
	var entries []string
	for _, c := range connections {
		if !c.isUnknownPort() {
			entries = append(entries, c.Allowance())
		}
	}
	if len(entries) == 0 {
		return ""
	}
	return fmt.Sprintf(". %s, write allow: [%s]", condition, strings.Join(entries, ", "))
}
