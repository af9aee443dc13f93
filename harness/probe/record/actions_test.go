package record

import (
	"net/http"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestTheFormsOfAServiceShowWhichParametersNameTheAction(t *testing.T) {
	s := &fakeStores{}
	r := newRecorder(s, Names{})
	page := `<form method="post" action="?m=Card&amp;do=add&amp;id=7&amp;next=/home"></form><a href="/cards?sort=name">`
	r.begin(t.Context(), Request{Method: "GET", Path: "/app"})(answer{200, http.Header{"Content-Type": {"text/html"}}, []byte(page)})
	s.send(t, r, "/app?m=Card&do=add&id=7", "", 302, "cards")
	s.send(t, r, "/app?do=add&id=8&m=Card", "", 302, "cards")
	s.send(t, r, "/app?m=Card&do=copy", "", 302, "cards")
	s.send(t, r, "/app?m=Card&do=merge", "", 400)
	s.send(t, r, "GET /app?m=Card&do=close&sure=yes", "", 302, "closings")
	s.send(t, r, "/cards?sort=name&do=add", "", 200, "cards")
	want := []string{
		"POST /app?m=Card&do=add ", "POST /app?m=Card&do=copy ", "GET /app?m=Card&do=close ", "POST /cards ",
		"POST /app?m=Card&do=merge is needed: true",
	}
	if got := outcome(r.result()); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestAWordOfTheQueryMakesAFurtherRouteUnlessItIsStored(t *testing.T) {
	s := &fakeStores{}
	r := newRecorder(s, Names{})
	for _, c := range [][2]string{{"give", "ann"}, {"give", "bob"}, {"take", "ann"}} {
		s.changes = []effect.Change{{Table: "points", New: []byte(`{"user": "` + c[1] + `"}`)}}
		r.begin(t.Context(), Request{Method: "POST", Path: "/api?do=" + c[0] + "&to=" + c[1], Body: []byte(c[0])})(answer{status: 200})
	}
	if got := outcome(r.result()); !slices.Equal(got, []string{"POST /api give give", "POST /api take take"}) {
		t.Errorf("%q", got)
	}
}
