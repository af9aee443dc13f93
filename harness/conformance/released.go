// Package conformance only forwards, to harness/internal/command/conformance, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/command/conformance].
package conformance

import (
	"context"

	internal "github.com/idemstorm/idemstorm/harness/internal/command/conformance"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// Draft is the version that the requirements are taken from.
const Draft = internal.Draft

// Options describe one test of a service.
type Options = internal.Options

// Run tests the service. An error means that there is nothing to judge. The report is redacted; the runs in o.Dir are not.
func Run(ctx context.Context, postgres *testbed.Postgres, o Options) (verdict.Conformance, error) {
	return internal.Run(ctx, postgres, o)
}

// Request is a request to a running service that has no target file.
type Request = internal.Request
