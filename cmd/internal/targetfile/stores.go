package targetfile

import (
	"cmp"
	"fmt"
	"io"
	"os"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/target"
)

// mostRestarts bounds how often a check begins again. A service may find its stores one by one.
const mostRestarts = 8

// SaveStores adds the found stores to the target file. The check must then load it and begin again.
func (t *Selection) SaveStores(w io.Writer) error {
	for _, found := range t.Target.FoundStores() {
		fix := result.Fix{Field: "stores", Value: found.Entry()}
		at := fmt.Sprintf("connects to %s at %s", found.Title, found.Addr)
		if t.restarts == mostRestarts {
			return fmt.Errorf("%s: the service %s, after %d other stores; write them all under stores", t.File, at, mostRestarts)
		}
		if err := preflight.Declare(t.File, fix); err != nil {
			return fmt.Errorf("the service %s, so its target file needs %s: %w", at, fix.Line(), err)
		}
		console.WriteNote(w, os.Stdout, fmt.Sprintf("The service %s. Wrote %s into %s.", at, fix.Line(), t.File))
	}
	t.restarts++
	return nil
}

// WarnOfFoundStores is for the commands that have not changed the target file.
func WarnOfFoundStores() {
	for _, found := range cmp.Or(console.LoadedTarget.Load(), new(target.Target)).FoundStores() {
		console.Warn(fmt.Sprintf("the service connects to %s at %s; write stores: %s, or let idemstorm test do it",
			found.Title, found.Addr, found.Entry()))
	}
}
