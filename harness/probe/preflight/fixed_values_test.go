package preflight

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestValuesWithAPlaceholderAreNotFixed(t *testing.T) {
	var of target.Target
	of.Request.Path = "/carts/7?mode=fast&id={{key}}"
	of.Request.Body.Text = `{"cents": 5, "ref": "r-{{unique}}", "next": "/a?page=1", "gift": true, "n": {{number:1-9}}}`
	var got []string
	for _, f := range fixedValues(of) {
		got = append(got, f.Key)
	}
	if want := []string{"next", "mode", "cents"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
