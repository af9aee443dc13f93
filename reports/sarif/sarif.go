// Package sarif writes findings as SARIF.
package sarif

import (
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/reports/model"
)

// The properties of SARIF 2.1.0 that code scanning reads.
type (
	sarifLog struct {
		Schema  string     `json:"$schema"`
		Version string     `json:"version"`
		Runs    []sarifRun `json:"runs"`
	}
	sarifRun struct {
		Tool struct {
			Driver sarifDriver `json:"driver"`
		} `json:"tool"`
		Details struct {
			ID string `json:"id"` // what ends with a slash is a category: a newer file replaces the alerts of its own category alone
		} `json:"automationDetails"`
		Results     []sarifResult     `json:"results"`
		Invocations []sarifInvocation `json:"invocations,omitempty"`
	}
	sarifInvocation struct {
		Successful    bool                `json:"executionSuccessful"`
		Notifications []sarifNotification `json:"toolExecutionNotifications"`
	}
	sarifNotification struct {
		Level   string    `json:"level"`
		Message sarifText `json:"message"`
	}
	sarifDriver struct {
		Name  string      `json:"name"`
		Rules []sarifRule `json:"rules"`
	}
	sarifRule struct {
		ID    string    `json:"id"`
		Short sarifText `json:"shortDescription"`
		Help  sarifText `json:"help"`
	}
	sarifText struct {
		Text string `json:"text"`
	}
	sarifResult struct {
		Rule      string          `json:"ruleId"`
		Level     string          `json:"level"`
		Message   sarifText       `json:"message"`
		Locations []sarifLocation `json:"locations,omitempty"`

		Fingerprints map[string]string `json:"partialFingerprints"`
	}
	sarifName struct {
		Name string `json:"name"`
	}
	sarifLocation struct {
		Physical struct {
			Artifact struct {
				URI string `json:"uri"`
			} `json:"artifactLocation"`
			Region struct {
				Line int `json:"startLine"`
			} `json:"region"`
		} `json:"physicalLocation"`
		Logical []sarifName `json:"logicalLocations,omitempty"`
	}
)

// WriteSARIF writes alerts for code scanning. Each invariant is a rule. command is the command of idemstorm that has found them.
func WriteSARIF(w io.Writer, command string, alerts []model.Alert) error {
	return writeReport(w, command, alerts, nil, true)
}

var sarifEscapes = strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`)

// SarifMessage is a text in which no [text](url) is a link.
func SarifMessage(text string) sarifText {
	if strings.Contains(text, "](") {
		text = sarifEscapes.Replace(text)
	}
	return sarifText{text}
}

// uriOf also escapes a colon, which would end a scheme.
func uriOf(path string) string {
	return strings.ReplaceAll((&url.URL{Path: path}).EscapedPath(), ":", "%3A")
}

func asWarnings(texts []string) (notes []sarifNotification) {
	for _, text := range texts {
		notes = append(notes, sarifNotification{"warning", SarifMessage(text)})
	}
	return notes
}

// writeReport also writes notes, which say what the results cannot show. Code scanning closes the alerts that a
// successful analysis lacks, so only a finished one is successful.
func writeReport(w io.Writer, command string, alerts []model.Alert, notes []sarifNotification, finished bool) error {
	run := sarifRun{Results: []sarifResult{}}
	if !finished {
		notes = append(notes, sarifNotification{"error", sarifText{"The test has no whole verdict, so findings may be missing."}})
	}
	if len(notes) > 0 {
		run.Invocations = []sarifInvocation{{Successful: finished, Notifications: notes}}
	}
	run.Tool.Driver = sarifDriver{Name: "Idemstorm", Rules: []sarifRule{}}
	run.Details.ID = "idemstorm/" + command + "/"
	seen := fingerprints{}
	for _, a := range alerts {
		if !slices.ContainsFunc(run.Tool.Driver.Rules, func(r sarifRule) bool { return r.ID == a.Invariant }) {
			help := strings.TrimSpace(model.Cures[a.Invariant] + " To read about this check, run: idemstorm help invariants")
			run.Tool.Driver.Rules = append(run.Tool.Driver.Rules, sarifRule{
				ID: a.Invariant, Short: sarifText{"Invariant " + a.Invariant}, Help: sarifText{help},
			})
		}
		result := sarifResult{Rule: a.Invariant, Level: model.LevelOf(a), Message: SarifMessage(a.Text), Fingerprints: seen.next(a)}
		if a.File != "" {
			var at sarifLocation
			at.Physical.Artifact.URI, at.Physical.Region.Line = uriOf(a.Path()), max(a.Line, 1)
			if a.Route != "" {
				at.Logical = []sarifName{{a.Route}}
			}
			result.Locations = []sarifLocation{at}
		}
		run.Results = append(run.Results, result)
	}
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	if err := e.Encode(sarifLog{"https://json.schemastore.org/sarif-2.1.0.json", "2.1.0", []sarifRun{run}}); err != nil {
		return fmt.Errorf("write SARIF: %w", err)
	}
	return nil
}
