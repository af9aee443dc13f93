package manual

import (
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/cmd/internal/conformance"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/target/idempotency"
)

// tables end the pages whose facts the program has. No file repeats them.
var tables = map[string]func() string{
	"reference/bundled-server.md":   strategyTable,
	"reference/conformance.md":      requirementTable,
	"reference/faults.md":           faultTable,
	"reference/profiles.md":         profileTables,
	"reference/target-reference.md": fieldTables,
}

func strategyTable() string {
	var b strings.Builder
	for _, s := range idempotency.Strategies {
		fmt.Fprintf(&b, "\n%s\n  %s\n", s.Name, s.Story)
		if s.Promise != "" {
			fmt.Fprintf(&b, "  unlike the default: %s\n", s.Promise)
		}
	}
	return b.String()
}

func requirementTable() string {
	var b strings.Builder
	b.WriteString("\n## The list of requirements\n\n| section | level | requirement |\n|---|---|---|\n")
	for _, r := range conformance.Requirements() {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", r.Section, r.Level, r.Text)
	}
	return b.String()
}

func faultTable() string {
	var b strings.Builder
	b.WriteString("\n## The kinds\n")
	for _, k := range fault.Kinds {
		var on []string
		for _, part := range k.On {
			on = append(on, string(part))
		}
		fmt.Fprintf(&b, "\n%s, on %s\n  does        %s\n  clients see %s\n  must hold   %s\n", k.Name, strings.Join(on, ", "), k.Story, k.Sees, k.Holds)
	}
	return b.String()
}

func profileTables() string {
	var b strings.Builder
	b.WriteString("\n## Rows\n\nA row that a profile does not list is not judged.\n\n| row | situation | does |\n|---|---|---|\n")
	for _, s := range contract.Situations {
		var words []string
		for _, choice := range s.Choices() {
			words = append(words, string(choice))
		}
		fmt.Fprintf(&b, "| %s | %s | %s, anything |\n", s, s.Meaning(), strings.Join(words, ", "))
	}
	for _, p := range contract.Profiles {
		marker := "none"
		if p.Marker.Stated() {
			marker = contract.DescribeMarker(p.Marker)
		}
		fmt.Fprintf(&b, "\n## %s\n\n%s. After: %s. Keys are %s unless the file says otherwise. Replays are marked by: %s.\n\n", p.Name, p.Title, p.Source, p.Format, marker)
		b.WriteString("| row | the service | from |\n|---|---|---|\n")
		for _, row := range p.Rows {
			if row.Does != contract.Unstated {
				fmt.Fprintf(&b, "| %s | %s | %s |\n", row.Situation, row, row.Source)
			}
		}
	}
	return b.String()
}
