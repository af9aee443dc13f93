package step

import (
	"github.com/idemstorm/idemstorm/harness/wire"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// Turn is the end of a request on a connection whose two sides take turns.
type Turn struct {
	End   wire.End
	Reply []byte // its beginning
}

// TranslateTurns returns a controller as that of a proxy of package turnwire; nil for nil.
func TranslateTurns(
	c Controller, describe func(*turnwire.Request) *Step, result func(*turnwire.Request, *Step, Turn) Outcome,
) turnwire.Controller {
	if c == nil {
		return nil
	}
	return turns{&Translator[turnwire.Request, Turn]{To: c, Describe: describe, Result: result}}
}

type turns struct {
	*Translator[turnwire.Request, Turn]
}

// Ended implements turnwire.Controller.
func (t turns) Ended(r *turnwire.Request, end wire.End, reply []byte) {
	t.Translator.Ended(r, Turn{end, reply})
}
