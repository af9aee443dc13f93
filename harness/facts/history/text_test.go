package history

import "testing"

func TestTheTextOfAnErrorPageIsShownWithoutItsMarkup(t *testing.T) {
	for body, want := range map[string]string{
		"":                             "",
		"{\"error\":\n  \"no <key>\"}": "{\"error\":\n  \"no <key>\"}",
		"<!DOCTYPE html><html><head><title>Action Controller: Exception caught</title><style>h1 {}</style></head>\n<body><h1>PG::UndefinedTable</h1> <!-- x > y --> relation &quot;payments&quot;</body></html>": `PG::UndefinedTable relation "payments"`,
		"<html><head><style>a {} and the rest of the page was not kep": "<html><head><style>a {} and the rest of the page was not kep",
		"<html><p>cut in a ta</p><di":                                  "cut in a ta",
		"<script>alert(1)</script>":                                    "<script>alert(1)</script>",
	} {
		if got := Text([]byte(body)); got != want {
			t.Errorf("%q is shown as %q, want %q", body, got, want)
		}
	}
}
