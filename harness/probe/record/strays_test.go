package record

import (
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestAWrongIdIsNoRouteButARefusedActionIs(t *testing.T) {
	s := &fakeStores{}
	r := newRecorder(s, Names{Documented: []string{"POST /cards/merge"}})
	s.send(t, r, "/cards/17", "", 200, "cards")
	s.send(t, r, "/cards/17/block", "", 200, "cards")
	for path, status := range map[string]int{"wrong": 400, "wrong/block": 500, "import": 500, "mine/block": 401, "merge": 400} {
		s.send(t, r, "/cards/"+path, "", status)
	}
	got := r.result()
	want := []string{"POST /cards/import is needed: true", "POST /cards/merge is needed: true", "POST /cards/mine/block is needed: true"}
	if !slices.Equal(outcome(got)[2:], want) || len(got.Notes) != 1 || !strings.Contains(got.Notes[0], "2 such paths") {
		t.Errorf("%q, %q", outcome(got), got.Notes)
	}
}

func TestAPortAtWhichTheServiceKnowsNothingIsNamed(t *testing.T) {
	p := ports{}
	for host, statuses := range map[string][]int{"localhost:3000": {404, 200, 404}, "localhost:8025": {404}, "localhost:40000": {404}} {
		for _, status := range statuses {
			p.note(Request{Method: "GET", Path: "/inbox?to=ann", Header: http.Header{"Host": {host}}}, answer{status: status})
		}
	}
	if notes := p.ofOtherServers([]int{3000, 8025}); len(notes) != 1 || !strings.Contains(notes[0], "GET /inbox to port 8025") {
		t.Errorf("%q", notes)
	}
}
