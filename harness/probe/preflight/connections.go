package preflight

import "github.com/idemstorm/idemstorm/harness/engine/observe"

// askAboutReached fails the check if repetitions reach an address that the target file does not name.
func (c *targetCheck) askAboutReached(o *observe.Observer) {
	for _, q := range o.Reached() {
		c.ask(CheckNote{Fails, q.String()}, q)
	}
}
