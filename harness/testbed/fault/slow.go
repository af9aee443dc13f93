package fault

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// slow adds delay and jitter in both directions.
var slow = Kind{
	Name:  "path-slow",
	Story: "every packet arrives late, in both directions (by delay, and up to jitter more)",
	Sees:  "later answers; 503 after the deadline",
	Holds: "the same as without a fault: a slow database is no reason to execute a request twice, or without its key",
	On:    anyLink,
	Injector: onPath(func(s Spec) wire.Link {
		lane := wire.Lane{Delay: s.Delay, Jitter: s.Jitter}
		return wire.Link{Up: lane, Down: lane}
	}),
	Check: func(s Spec) error {
		if s.Delay <= 0 && s.Jitter <= 0 {
			return errors.New("delay: path-slow needs a positive delay or jitter")
		}
		return nil
	},
}
