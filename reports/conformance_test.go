package reports

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// sampleConformance has every result and every level.
func sampleConformance() verdict.Conformance {
	sent := []verdict.Exchange{{Sent: `POST /payments, Idempotency-Key: "<b>8e03978e</b>", {"amount": 1}`, Answer: `201 {"id": 17}`}, {Sent: "the same at the same time", Answer: `201 {"id": 18}`}}
	hand := []string{"KEY1=$(uuidgen)", `curl -i -X POST http://127.0.0.1:8080/payments -H "Idempotency-Key: \"$KEY1\"" -d '{"amount": 1}' &`, "wait"}
	row := func(id, section string, level verdict.Level, text string, result verdict.Result, why string) verdict.Requirement {
		return verdict.Requirement{ID: id, Section: section, Level: level, Text: text, Result: result, Why: why, Exchanges: sent, ByHand: hand}
	}
	return verdict.Conformance{
		Schema: verdict.ConformanceSchema, Tool: "idemstorm 1.0", Draft: "draft-ietf-httpapi-idempotency-key-header-09", Subject: "payments\x1b[31m",
		Started: time.Date(2026, 12, 18, 9, 30, 0, 0, time.UTC), AnswersOnly: true, Doubts: []string{"the run was interrupted"},
		Requirements: []verdict.Requirement{
			row("string", "2.1", verdict.Must, "Accept a key in quotation marks", verdict.Passed, ""),
			row("not-a-string", "2.1", verdict.Syntax, "Refuse or ignore a key without quotation marks", verdict.Failed, "it was taken as a key"),
			row("race-once", "2.6", verdict.Core, "Execute simultaneous duplicates only once", verdict.Failed, "3 of 132 keys were executed more than once"),
			row("missing", "2.7", verdict.Should, "Answer 400 to a request without a key, where one is required", verdict.NotTested, "this endpoint does not require a key"),
			{
				ID: "other-client", Section: "5", Level: verdict.May, Text: "Keep the keys of different clients apart", Result: verdict.NotTested,
				Why: "write two users into a target file", Exchanges: []verdict.Exchange{}, ByHand: []string{},
			},
		},
	}
}

func TestConformanceIsShownAsBefore(t *testing.T) {
	var page, text, badge bytes.Buffer
	c := sampleConformance()
	if err := errors.Join(html.WriteConformance(&page, c), terminal.WriteConformanceText(&text, terminal.Terminal{}, c), html.WriteBadge(&badge, c)); err != nil {
		t.Fatal(err)
	}
	s := html.NewPageHead("", html.ConformanceStyle)
	compare(t, "conformance.html", strings.NewReplacer(string(s.Style), "…", escapedHash(s), "…").Replace(page.String()))
	compare(t, "conformance.txt", text.String())
	compare(t, "badge.svg", badge.String())
}
