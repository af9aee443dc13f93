// Package console writes to the terminal or the log of this process: results, warnings and progress, without secrets.
package console

import (
	"encoding/json"
	"fmt"
	"io"
	"os"

	"github.com/idemstorm/idemstorm/reports/annotations"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// PrintJSON writes a value as indented JSON.
func PrintJSON(w io.Writer, v any) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(v); err != nil {
		return fmt.Errorf("print result: %w", err)
	}
	return nil
}

// Terminal describes standard output: its width, and whether it shows colours.
func Terminal() terminal.Terminal { return terminal.DetectTerminal(os.Stdout, os.Getenv) }

// ShowAlerts shows alerts on GitHub's pages if GitHub runs this command. It reads them from stderr too, where they are no part of the results.
func ShowAlerts(alerts []model.Alert) error {
	if os.Getenv("GITHUB_ACTIONS") != "true" {
		return nil
	}
	return annotations.WriteAnnotations(os.Stderr, alerts)
}
