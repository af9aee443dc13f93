package history

import (
	"testing"

	"github.com/go-faster/jx"
)

// A check reads millions of lines. One allocation for each keeps the garbage collector busy.
func TestScanningALineAllocatesNothing(t *testing.T) {
	d := decoder{Decoder: jx.DecodeBytes(nil), recent: new(stringCache), arena: new(arena)}
	for text, decode := range map[string]func() error{
		`{"id":1,"phase":"race","keys":["k"],"key":"k","body":"e30="}`:       func() error { _, err := d.operation(); return err },
		`{"attempt":{"op":1,"outcome":"returned","status":201,"body":"{}"}}`: func() error { _, err := d.event(); return err },
	} {
		line := []byte(text)
		allocations := testing.AllocsPerRun(200, func() { // rounded down, so that the growth of the arena does not count
			d.ResetBytes(line)
			if err := decode(); err != nil {
				t.Fatal(err)
			}
		})
		if allocations > 0 {
			t.Errorf("%v allocations for %s", allocations, text)
		}
	}
}
