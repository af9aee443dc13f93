package testbed

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/sessions"
)

// Sessions finds those that the service of a testbed keeps for its clients.
func Sessions(b *Testbed) *sessions.Finder { return &b.sessions }

// cookieKeys lists the variables of a service that may be keys for its cookies.
func cookieKeys(t target.Target) [][]byte {
	values := slices.Collect(maps.Values(t.Start.Env))
	for _, source := range t.Project().Sources {
		values = slices.AppendSeq(values, maps.Values(source.Values))
	}
	return sessions.KeysAmong(values)
}
