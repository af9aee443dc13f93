package harness

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe/variation"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// CanVary reports whether Vary applies to a target: Idemstorm starts it, and its clients choose their keys.
func CanVary(t target.Target) bool { return variation.Applies(t) }

// Vary sends variations of the target's request under used keys: other values, users and spellings, and long keys.
// dir takes logs. The result is redacted.
func Vary(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string) (verdict.Variations, error) {
	var result verdict.Variations
	facts, err := variation.Run(ctx, pool.One(postgres), pool.Traffic{Target: t, Dir: dir, Own: true}, false)
	if facts != nil {
		result = variation.Judge(*facts)
	}
	return Redact(t, result), t.Redactor().Error(errors.Join(err, t.Redactor().Logs(dir)))
}
