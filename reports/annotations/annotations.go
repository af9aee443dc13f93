// Package annotations writes findings as the workflow commands of GitHub Actions.
package annotations

import (
	"fmt"
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/reports/model"
)

var (
	annotationText  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	annotationValue = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// WriteAnnotations writes alerts as workflow commands. GitHub shows them on the page of the workflow and in the pull request.
func WriteAnnotations(w io.Writer, alerts []model.Alert) error {
	for _, a := range alerts {
		at := ""
		if a.File != "" {
			at = fmt.Sprintf("file=%s,line=%d,", annotationValue.Replace(a.Path()), max(a.Line, 1))
		}
		if _, err := fmt.Fprintf(w, "::%s %stitle=Idemstorm%%3A %s::%s\n", model.LevelOf(a), at, annotationValue.Replace(a.Invariant), annotationText.Replace(a.Text)); err != nil {
			return fmt.Errorf("write annotations: %w", err)
		}
	}
	return nil
}
