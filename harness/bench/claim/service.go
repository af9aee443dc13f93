package claim

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/internal/measure"
)

// ServiceOptions say what RunService measures.
type ServiceOptions = measure.Options

// RunService measures the service of a target file, or two of them in turns. If ctx ends, or a key was executed twice, it returns the stages
// that have ended, and no error. The result has no Service if the services did not start.
func RunService(ctx context.Context, o ServiceOptions) (bench.Result, error) {
	return measure.Run(ctx, o)
}
