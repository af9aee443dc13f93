package variables

import (
	"errors"
	"io"
	"strings"
	"sync"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/sirupsen/logrus"
)

// The limits that harness/limits.md states.
const (
	mostExpanded = 1 << 20 // bytes that the references of a file stand for; references to references could fill the memory
	mostScanned  = 4 << 20 // bytes; Compose's library reads the rest of a value again for each ${ in it
)

var errBudget = errors.New("its variables are past the limits (idemstorm help files); shorten the file")

// Silence keeps the warnings of Compose's library off the terminal.
var Silence = sync.OnceFunc(func() { logrus.SetOutput(io.Discard) })

// Budget bounds what Compose's library spends on the references in one file.
type Budget struct{ expanded, scanned int }

// Expand calls a function that replaces the references in a text, unless that would cost too much.
func (b *Budget) Expand(text string, lookup dotenv.LookupFn, expand func(dotenv.LookupFn) error) error {
	Silence()
	cost := strings.Count(text, "${") * len(text)
	if b.scanned+cost > mostScanned {
		return errBudget
	}
	b.scanned += cost
	var refused error
	err := expand(func(name string) (string, bool) {
		value, found := lookup(name)
		if b.expanded+len(value) > mostExpanded {
			refused = errBudget
			return "", found
		}
		b.expanded += len(value)
		return value, found
	})
	return errors.Join(refused, err)
}
