package delta

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

var spellings = []string{
	`{"id": "a", "item": {"stock": %s}}`,
	` {"id": "a", "item": {"name": "x", "stock": "%s"}}`,
	`{"id": "a", "item": "{\"stock\": %s}"}`,
	`{"id": "a", "item.stock": %s}`,
}

func TestEachSpellingOfANumberGivesTheSameExactDelta(t *testing.T) {
	for _, form := range spellings {
		old, now := fmt.Appendf(nil, form, "0.3"), fmt.Appendf(nil, form, "0.2")
		got := Of(old, now)
		if len(got) != 1 || got[0].Path.String() != "item.stock" || got[0].Difference().RatString() != "-1/10" {
			t.Errorf("%s: got %v", form, got)
		}
		if numbers := Numbers(now); len(numbers) != 1 || numbers["item.stock"] != 0.2 {
			t.Errorf("%s: got the numbers %v", form, numbers)
		}
	}
}

func TestAnEditKeepsTheSpelling(t *testing.T) {
	for _, form := range spellings {
		old := fmt.Appendf(nil, form, "9")
		got := WithNumber(old, "item.stock", "100")
		if string(got) != strings.TrimSpace(fmt.Sprintf(form, "100")) || At(got, "item.stock").String() != "100" {
			t.Errorf("%s: got %s", form, got)
		}
		if got := With(old, "item.price", "1"); string(got) != string(old) {
			t.Errorf("%s: a missing path gave %s", form, got)
		}
	}
	if got := With([]byte(`{"a": [1, {"n": 2} , 3]}`), "a.1.n", "50"); string(got) != `{"a": [1, {"n": 50} , 3]}` {
		t.Errorf("got %s", got)
	}
}

func TestOfListsWhatDiffers(t *testing.T) {
	for _, c := range []struct{ old, now, want string }{
		{``, `{"b": 1, "a": "x", "c": null}`, "a:>x b:>1"},
		{`17`, `"a7"`, ":17>a7"},
		{`{"a": 1}`, ``, "a:1>"},
		{`{"a": {}}`, `{"a": {"b": true}}`, "a.b:>true"},
		{`{"a": "{\"x\":1,\"y\":2}"}`, `{"a": "{\"y\": 2, \"x\": 1}"}`, ""},
		{`{"a": [5, 8]}`, `{"a": [8]}`, "a.length:2>1"},
		{`{"a": [5, 8]}`, `{"a": [5, 9]}`, "a.1:8>9"},
		{`{"a": [{"n": 1}, {"n": 5}]}`, `{"a": [{"n": 5}, {"n": 2}, {"n": 7}]}`, "a.0.n:1>2 a.length:2>3"},
		{`{"a": {"99999999999": [1]}}`, `{"a": []}`, "a.99999999999.length:1> a.length:>0"},
		{`{"a": "[3,7)"}`, `{"a": "[3,9)"}`, "a.upper:7>9"},
	} {
		var got []string
		for _, d := range Of([]byte(c.old), []byte(c.now)) {
			got = append(got, strings.ReplaceAll(fmt.Sprintf("%s:%s>%s", d.Path, d.Old, d.New), Null, ""))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s to %s: got %q, want %q", c.old, c.now, got, c.want)
		}
	}
}

func TestEachSpellingOfATimeGivesTheSameSecond(t *testing.T) {
	want := time.Date(2027, 1, 2, 13, 0, 0, 0, time.UTC)
	for _, text := range []string{
		"2027-01-02 13:00:00.25 +0000 UTC m=+0.25", "2027-01-02T13:00+01:00[Europe/Paris]",
		"2027-01-02T13:00:00.25Z", "2027-01-02 13:00", "1798894800.5", "1798894800250", "1798894800250000",
	} {
		if got, _ := Time(text); !got.Equal(want) {
			t.Errorf("%s: got %v", text, got)
		}
	}
	for _, text := range []string{"", Null, "700", "99999999999", "paid 2027-01-02 13:00", "2027-01-02 13:00 PAID"} {
		if IsTime(text) {
			t.Errorf("%q is no time", text)
		}
	}
}

func TestAnEmptyObjectInPlaceOfNullChangesItsColumn(t *testing.T) {
	old := []byte(`{"cart": null, "notes": "{}", "paid": null, "same": {}, "unset": null}`)
	now := []byte(`{"added": {}, "cart": {}, "notes": null, "paid": 1, "same": { }}`)
	if got := fmt.Sprint(ChangedColumns(old, now)); got != "[added cart notes paid]" {
		t.Errorf("got %s", got)
	}
}
