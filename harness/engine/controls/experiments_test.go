package controls

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestOnlyTheFixedNumbersOfABodyAreVaried(t *testing.T) {
	for body, want := range map[string][]string{
		`{"ref": 77, "price": "9.50", "n":1, "drawn": DRAWN, "sku": "a-1"}`: {
			`{"ref": 77, "price": "9.50", "n":2, "drawn": 3, "sku": "a-1"}`, `{"ref": 77, "price": "10.50", "n":1, "drawn": 3, "sku": "a-1"}`,
		},
		"a=5&b=x1&c=DRAWN": {"a=6&b=x1&c=3"},
		"{}":               nil,
	} {
		var sent []effect.Window
		for _, drawn := range []string{"3", "4"} {
			sent = append(sent, effect.Window{Kind: effect.Fresh, Key: "77", Request: strings.Replace(body, "DRAWN", drawn, 1)})
		}
		var got []string
		for _, n := range fixedNumbers(sent) {
			got = append(got, raise(sent[0].Request, n))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q", body, got)
		}
	}
}
