package fault

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// statementDelay delays chosen statements, to give other requests time to come in between.
var statementDelay = Kind{
	Name:     "statement-delay",
	Story:    "some of the matching statements reach the database late (by delay, and up to jitter more)",
	Sees:     "later answers; meanwhile, duplicates get 409 (in progress)",
	Holds:    "duplicates never wait for the first request, and never overtake it",
	On:       anyPath,
	Wire:     true,
	Injector: onStatements("", func(s Spec) wire.Action { return wire.Action{Delay: s.Delay} }),
	Check: func(s Spec) error {
		if s.Delay <= 0 && s.Jitter <= 0 {
			return errors.New("delay: statement-delay needs a positive delay or jitter")
		}
		return checkStatement(s)
	},
}
