package result

import (
	"reflect"
	"testing"
)

func TestEachSavedLineGetsOneQuestion(t *testing.T) {
	place := Question{Kind: AmbiguousPlace, Place: "log.n", Text: "It grows.", Fixes: []Fix{{If: "it logs", Field: "not_compared", Value: "log"}}}
	late := Question{Kind: LateWork, Text: "a row came late"}
	untyped := func(text string) Question { return Question{Kind: Unfinished, Text: text} }
	for name, c := range map[string]struct {
		lines               []string
		saved, raised, want []Question
	}{
		"in another order":   {[]string{"no port", place.String()}, []Question{place}, nil, []Question{untyped("no port"), place}},
		"with a count":       {[]string{place.String() + " (3 times)"}, []Question{place}, nil, []Question{place}},
		"in other words":     {[]string{"It grows. If it is a log, write this"}, []Question{place}, nil, []Question{place}},
		"typed by its facts": {[]string{"a row came late (2 times)"}, nil, []Question{place, late}, []Question{late}},
		"without a line":     {[]string{"no port"}, []Question{late}, nil, []Question{untyped("no port"), late}},
		"only alike":         {[]string{"a row came later"}, []Question{late}, nil, []Question{untyped("a row came later"), late}},
	} {
		if got := SavedQuestions(c.lines, c.saved, c.raised...); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
