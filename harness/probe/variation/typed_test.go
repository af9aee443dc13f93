package variation

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestNoVariationGivesATypedPasswordAway(t *testing.T) {
	file := filepath.Join(t.TempDir(), "shop.yaml")
	of, err := target.Parse(file, []byte("version: 6\nstart: {command: [serve]}\nrequest: {path: /orders}\n"))
	if err != nil {
		t.Fatal(err)
	}
	target.HideTyped(of, []redact.Typed{{Field: "word", Value: "sunshine"}})
	hideVariants(of)
	usual := request{"/", http.Header{"Content-Type": {"application/json"}}, `{"word": "sunshine"}`}
	list, _ := plan(usual, "key")
	for _, v := range list {
		first, second := v.pair(usual)
		e := experiment{First: attempt{Value: first.value}, Second: attempt{Value: second.value}}
		got := fmt.Sprint(Redact(of, Facts{Tried: []tried{{Experiments: []experiment{e}}}}), of.Redactor().Text(second.body))
		if strings.Contains(got, "sunsh") {
			t.Errorf("%s: %s", v.Name, got)
		}
	}
}
