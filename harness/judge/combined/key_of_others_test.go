package combined

import (
	"strings"
	"testing"
)

func TestTheQuestionAboutKeylessRoutesNamesTheKeyOfAnother(t *testing.T) {
	for header, want := range map[string]string{
		"":       "is repeated.",
		"X-Once": `write routes: {"POST /tips": {key: {in: header, header: X-Once}}}.`,
	} {
		routes := []Route{{Name: "POST /tips", Field: "routes"}, {Title: "POST /bills", KeyHeader: header}}
		var v Verdict
		v.askAboutRoutes(routes, routes[:1], nil)
		if got := v.Questions[0].Text; !strings.HasSuffix(got, want) {
			t.Error(got)
		}
	}
}
