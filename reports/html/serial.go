package html

import (
	"fmt"
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// pairsPage is the model of the list of pairs.
type pairsPage struct {
	PageHead
	Lead  model.Lead
	Pairs schedule.Pairs
	Leads []model.Lead
}

// WritePairsHTML writes the list of pairs as one page, with a link to the report of each.
func WritePairsHTML(w io.Writer, pairs schedule.Pairs) error {
	pairs = model.EscapeResult(pairs)
	exit := pairs.Exit()
	p := pairsPage{Pairs: pairs, Lead: model.Lead{
		Exit: exit, Word: wording.ExitWords[exit], Glyph: wording.ExitGlyphs[exit], Meaning: model.OrderMeanings[exit], Sentence: wording.Capitalize(pairs.Summary()), Reproduce: pairs.Command,
	}}
	for _, pair := range pairs.Pairs {
		p.Leads = append(p.Leads, model.ExplorationLead(pair.Result))
	}
	p.PageHead = NewPageHead(strings.ToUpper(p.Lead.Word)+": "+pairs.Name+" – Idemstorm", Stylesheet)
	if err := pages().ExecuteTemplate(w, "pairs", p); err != nil {
		return fmt.Errorf("write HTML report: %w", err)
	}
	return nil
}
