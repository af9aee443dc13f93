package reports

import (
	"io"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/sarif"
)

// SARIFFile is the name of the file that SaveSARIF writes.
const SARIFFile = "results.sarif"

// SaveSARIF writes alerts into a directory that exists.
func SaveSARIF(dir, command string, alerts []model.Alert) error {
	return atomicfile.Write(filepath.Join(dir, SARIFFile), func(w io.Writer) error { return sarif.WriteSARIF(w, command, alerts) })
}
