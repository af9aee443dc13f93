package reports

import (
	"io"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/atomicfile"
	"github.com/idemstorm/idemstorm/reports/internal/sarif"
)

// SARIFFile is the name of the file that SaveSARIF writes.
const SARIFFile = "results.sarif"

// SaveSARIF writes alerts into a directory that exists.
func SaveSARIF(dir, command string, alerts []Alert) error {
	return atomicfile.Write(filepath.Join(dir, SARIFFile), func(w io.Writer) error { return sarif.WriteSARIF(w, command, alerts) })
}

// WriteSARIF writes alerts for code scanning. Each invariant is a rule. command is the command of idemstorm that has found them.
func WriteSARIF(w io.Writer, command string, alerts []Alert) error {
	return sarif.WriteSARIF(w, command, alerts)
}
