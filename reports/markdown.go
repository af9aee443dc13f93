package reports

import (
	_ "embed"
	"io"

	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/markdown"
)

// WriteMarkdown writes a summary for CI job pages: at most 64 KB. Verdicts come first, then what broke in each run, then
// counterexamples, then tables; what does not fit is left out from the end, and the last line says so.
func WriteMarkdown(w io.Writer, runs ...verdict.Run) error { return markdown.WriteMarkdown(w, runs...) }
