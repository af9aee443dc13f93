package preflight

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// CheckAndPropose runs CheckTarget outside a test, on a testbed of its own. It returns a declaration for each place
// whose behaviour is ambiguous. The notes, the error and the logs in dir are redacted.
func CheckAndPropose(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string, say func(CheckNote)) (list []Proposal, err error) {
	l := Listener{Say: func(note CheckNote) { say(service.Redact(t, note)) }, Propose: func(p Proposal) { list = append(list, p) }}
	err = CheckTarget(ctx, pool.One(postgres), nil, t, operation.Waits{}, dir, l)
	return list, t.Redactor().Error(errors.Join(err, t.Redactor().Logs(dir)))
}

// DeclareProposals adds proposals to a target file. Its comments and its layout stay.
func DeclareProposals(file string, proposals []Proposal) error {
	var fixes []result.Fix
	for _, p := range proposals {
		fixes = append(fixes, result.Fix{Field: p.Field, Value: p.Place, List: true})
	}
	return Declare(file, fixes...)
}
