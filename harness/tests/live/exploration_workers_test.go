//go:build live

package live

import (
	"context"
	"io"
	"log"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/workers"
)

// The row of the payment is right. Only a search that compares balances sees that a duplicate has moved money again.
func TestWorkersCompareBalancesToo(t *testing.T) {
	t.Parallel()
	queue, err := explored.NewDatabase(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	service := rig.Options{
		Target: targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "MODE: none", "MODE: moves-twice"), Quiet: quietFor,
	}
	working, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- workers.Work(working, queue.DSN, service, log.New(io.Discard, "", 0)) }()
	result, err := workers.Explore(t.Context(), queue.DSN, service, explore.Options{Preemptions: 1, Symmetry: true}, func() {})
	if err != nil || result.Schedule == nil || !result.Schedule.Outcome.Breaks("at-most-once") {
		t.Errorf("%v: %s %q", err, result.Sentence(), result.Open)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
