package fault

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// trickle limits the bandwidth of the path, both ways.
var trickle = Kind{
	Name:  "path-trickle",
	Story: "each connection transfers only a few bytes per second in each direction (bandwidth)",
	Sees:  "later answers, above all large ones; 503 after the deadline",
	Holds: "the same as without a fault",
	On:    anyLink,
	Injector: onPath(func(s Spec) wire.Link {
		lane := wire.Lane{Bandwidth: s.Bandwidth}
		return wire.Link{Up: lane, Down: lane}
	}),
	Check: func(s Spec) error {
		if s.Bandwidth <= 0 {
			return errors.New("bandwidth: path-trickle needs a positive number of bytes a second")
		}
		return nil
	},
}
