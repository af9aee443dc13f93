package terminal

import (
	"bytes"
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/reports/model"
)

// sheet takes the text about an exploration.
type sheet struct {
	bytes.Buffer
	columns int
}

// finding writes a finding whose steps stand above it.
func (b *sheet) finding(heading string, f model.Finding) {
	p := &Printer{Width: b.columns}
	p.paragraph(plain, "✗ ", heading)
	p.explain(f, func() {})
	p.field("Failed", strings.Join(f.Checks, ", "))
	b.WriteString(p.Text.String())
}

// narrowest is the width below which lanes would say nothing.
const narrowest = 72

// newSheet is narrower than usual for a writer that knows its width.
func newSheet(w io.Writer) *sheet {
	if screen, knows := w.(interface{ Columns() int }); knows && screen.Columns() > 0 {
		return &sheet{columns: min(max(screen.Columns(), narrowest), model.Columns)}
	}
	return &sheet{columns: model.Columns}
}
