package userdata

import (
	"context"
	"fmt"
	"net/url"

	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// State is what the stores of a testbed held at one moment. Other testbeds can begin with it.
type State struct {
	Sources []Source
	Size    int // bytes
}

// Add reads a store of the test at a URL. dialled is the address at which the service expects it, or "".
func (s *State) Add(ctx context.Context, d store.Driver, address, dialled, binDir string) error {
	u, err := url.Parse(address)
	if err != nil {
		return fmt.Errorf("save the state of %s: it has no URL", d.Title)
	}
	data, err := d.Data.Export(ctx, store.Origin{URL: u, BinDir: binDir})
	if err != nil {
		return fmt.Errorf("save the state of %s: %w", d.Title, err)
	}
	s.Sources, s.Size = append(s.Sources, Source{Name: d.Title, Driver: d, Dialled: dialled, copied: &Copy{Data: data}}), s.Size+data.Size
	return nil
}
