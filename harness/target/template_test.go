package target

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestASavedValueIsEscapedWithinAStringOfAJSONBody(t *testing.T) {
	saved := map[string]string{"name": `a "quoted" \ name`, "total": "12.50"}
	known := []string{"name", "total"}
	body, err := parseBody(`{"note": "for \"{{name}}\"", "total": {{total}}, "name": "{{name}}"}`, known)
	if err != nil {
		t.Fatal(err)
	}
	var got struct {
		Note, Name string
		Total      float64
	}
	text := body.fill(nil, Values{Saved: saved})
	if err := json.Unmarshal(text, &got); err != nil || got.Name != saved["name"] || got.Note != `for "`+saved["name"]+`"` || got.Total != 12.5 {
		t.Errorf("%s: %+v, %v", text, got, err)
	}

	form, err := parseBody("name={{name}}", known)
	if text := form.fill(nil, Values{Saved: saved}); err != nil || string(text) != "name="+saved["name"] {
		t.Errorf("a form became %q, %v", text, err)
	}
}

func TestTwoSmallNumbersAreDrawnApartAndTwoIDsAreEqual(t *testing.T) {
	for text, wantEqual := range map[string]bool{"{{number:1-9}} {{number:1-9}}": false, "{{number:1-9999999}} {{number:1-9999999}}": true} {
		parsed, err := parseTemplate(text, bodyFields)
		if err != nil {
			t.Fatal(err)
		}
		drawn, inTurn := true, true
		for n := range 20 {
			isEqual := func(v Values) bool {
				first, second, _ := strings.Cut(string(parsed.fill(nil, v)), " ")
				return first == second
			}
			drawn, inTurn = drawn && isEqual(Values{Key: strings.Repeat("k", n)}), inTurn && isEqual(Values{Turn: n + 1})
		}
		if drawn != wantEqual || inTurn != wantEqual {
			t.Errorf("%s: always equal when drawn: %t, and in turn: %t", text, drawn, inTurn)
		}
	}
}
