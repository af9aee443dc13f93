package draft

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

var errNoAgreement = errors.New("nothing was run. Stop your own stores, or check where the service gets their addresses; " +
	"then add --unguarded")

// agree asks before the first command of a new target file runs. Only the code of a service could show that it reaches
// no store of the user, so it asks whatever the project's variables say.
func (f *Options) agree(ctx context.Context, w io.Writer, why string) error {
	if why == "" || !f.Drafted {
		return nil
	}
	f.Warned = true
	if console.Warn(targetfile.Risk(why)); !targetfile.Agrees(ctx, w, f.Save) {
		return fmt.Errorf("%s was not saved, and %w", f.Save, errNoAgreement)
	}
	return nil
}

// AgreeToFile asks before the first test of a loaded file on this machine: a colleague may have written it under the
// seal. Loading has named the risk.
func AgreeToFile(ctx context.Context, w io.Writer, file string, t target.Target) error {
	if unnamed.WhyUnguarded(t) == "" || targetfile.Agrees(ctx, w, file) {
		return nil
	}
	return errNoAgreement
}
