package fault

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// flapping alternates between refusing connections and a working path.
var flapping = Kind{
	Name:  "path-flapping",
	Story: "the connection is refused for a time (bad), works for a time (good), and so on",
	Sees:  "503 and success in turns",
	Holds: "a request fails only while the connection is refused; pools replace dead connections",
	On:    anyLink,
	Injector: onPath(func(s Spec) wire.Link {
		return wire.Link{State: wire.Refuse, Flap: wire.Flap{Bad: s.Bad, Good: s.Good}}
	}),
	Check: func(s Spec) error {
		if s.Bad <= 0 || s.Good <= 0 {
			return errors.New("bad: path-flapping needs a positive bad and a positive good stretch")
		}
		return nil
	},
}
