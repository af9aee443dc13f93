package keeper

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/testbed"
)

// OnTestbed returns the processes of a testbed.
func OnTestbed(bed *testbed.Testbed) Processes { return onTestbed{bed} }

type onTestbed struct{ bed *testbed.Testbed }

func (t onTestbed) Count() (servers, companions int) {
	return len(t.bed.Replicas), len(t.bed.Companions)
}

func (t onTestbed) At(number int) Process {
	if number < 0 {
		return t.bed.Companions[-1-number]
	}
	return t.bed.Replicas[number-1]
}

func (onTestbed) Tell(ctx context.Context, line string) { testbed.Warn(ctx, line) }
