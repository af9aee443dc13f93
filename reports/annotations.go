package reports

import (
	"io"

	"github.com/idemstorm/idemstorm/reports/internal/annotations"
)

// WriteAnnotations writes alerts as workflow commands. GitHub shows them on the page of the workflow and in the pull request.
func WriteAnnotations(w io.Writer, alerts []Alert) error {
	return annotations.WriteAnnotations(w, alerts)
}
