package testbed

import (
	"errors"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// ReleasePaths is for the harness itself. It takes the controllers from all paths, which must follow their protocols.
func (b *Testbed) ReleasePaths() error {
	_, err := b.attached.Control(func(*store.Route) step.Controller { return nil })
	for _, r := range b.attached.Routes() {
		err = errors.Join(err, r.SetController(nil))
	}
	return err
}
