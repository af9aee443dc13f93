package drivers

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Servers returns the programs that each testbed of a target starts, except for the drivers with a given name. binDir
// is --pg-bin.
func Servers(t target.Target, binDir string, given ...string) (servers []install.Server) {
	for _, d := range Of(t) {
		if d.Server != nil && !t.Running() && !slices.Contains(given, d.Name) {
			servers = append(servers, d.Server(binDir))
		}
	}
	return servers
}
