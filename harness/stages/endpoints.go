package stages

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/internal/probe/service"
	"github.com/idemstorm/idemstorm/harness/target"
)

// untestedEndpoints names all endpoints but the main one, which alone gets retries and crash points.
func untestedEndpoints(t target.Target) (names []string) {
	for _, e := range t.AllEndpoints() {
		if main, _ := t.Endpoint(contract.ServiceRoute); e.Name() != main.Name() {
			names = append(names, service.Redact(t, fmt.Sprintf("%s (%s %s)", e.Name(), e.Method, e.Path)))
		}
	}
	return names
}
