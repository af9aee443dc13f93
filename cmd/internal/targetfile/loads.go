package targetfile

import (
	"context"
	"net/http"
	"os"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/recorded"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/stages"
)

// StageOptions are those with which a command other than test records the routes of the target.
func (t *Selection) StageOptions(quiet bool) stages.Options {
	o := stages.Options{Target: t.Target, File: t.File}
	o.Describe = func(method, path string, header http.Header, body []byte) (string, error) {
		return recorded.Heard(t.Target.KeyName, method, path, header, body)
	}
	if !quiet {
		o.Tell = func(line string) { console.WriteNote(os.Stderr, os.Stderr, "idemstorm: "+line) }
	}
	return o
}

// Loads is stages.Loads, whose error has its exit code.
func Loads(ctx context.Context, o stages.Options, private string) (loads []stages.Load, missed []combined.Route, err error) {
	loads, missed, err = stages.Loads(ctx, o, private)
	switch {
	case err != nil && o.Target.Records():
		return nil, nil, exitcode.StoppedOr(ctx, exitcode.ByCause(err))
	case err != nil:
		return nil, nil, exitcode.With(verdict.ExitUsage, err)
	}
	return loads, missed, nil
}
