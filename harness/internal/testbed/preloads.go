package testbed

import (
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/sleeps"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

func (b *Testbed) writePreloads() (err error) {
	if !target.WantsPreloads(b.Target) {
		return nil
	}
	b.preloads, err = sleeps.Write()
	if err != nil {
		return err
	}
	b.view.LetThrough(b.preloads.Dir())
	b.addresses = target.Preloading(b.addresses, b.preloads)
	return nil
}

// Preloads returns those of the processes of a testbed; nil for none.
func Preloads(b *Testbed) *sleeps.Preloads { return b.preloads }
