package service

import (
	"crypto/sha256"
	"encoding/hex"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// A transfer leaves two rows, and an order one. Where the rows do not say which is which, each gets its own number.
func TestRowsOfAKeyAreSharedOutByWhatEachEndpointLeaves(t *testing.T) {
	own := Owners{"k": {{Key: "k", Route: "rename"}, {Key: "k", Route: "transfer"}, {Key: "k", Route: "order"}, {Key: "k", Route: "order", Variation: "the query"}}}
	rows := map[string]int{"transfer": 2, "order": 1}
	got := map[Requester]int{}
	for _, e := range own.FindOwners([]evidence.Execution{{Name: "k"}, {Name: "k"}, {Name: "k"}, {Name: "k"}}, func(string) string { return "" }, func(route string) int { return rows[route] }) {
		got[e.Requester]++
	}
	for _, w := range own["k"] {
		if got[w] != rows[w.Route] {
			t.Errorf("%+v has %d rows", w, got[w])
		}
	}
}

func TestAnExecutionIsFoundByTheKeyInsideAnotherText(t *testing.T) {
	const key, other = "6f1c2a9e-2d1b-4c55-9c0e-0242ac120002", "0f1c2a9e-2d1b-4c55-9c0e-0242ac120003"
	own := Owners{key: {{Key: key, User: 1}}, key[24:]: {{Key: key, User: 1}}, "short": {{Key: "short"}}}
	found := own.FindOwners([]evidence.Execution{
		{ID: "1", Name: key}, {ID: "2", Name: "ann:" + key}, {ID: "3", Name: "ann:" + other}, {ID: "4", Name: "pay-" + key + "-1"}, {ID: "5", Name: "too short"},
	}, func(string) string { return "" }, OneRow)
	ids := ""
	for _, e := range found {
		if ids += e.ID; e.Key != key || e.Name != key {
			t.Errorf("%+v", e)
		}
	}
	if ids != "124" {
		t.Errorf("found %s, want 124", ids)
	}
}

func TestAnExecutionIsFoundByAHashOrAPartOfTheKey(t *testing.T) {
	const key = "6f1c2a9e-2d1b-4c55-9c0e-0242ac120002"
	own := Owners{key: {{Key: key, User: 1}}}
	for name, found := range map[string]bool{
		"03cfd743661f07975fa2f1220c5194cbaff48451": false, // the SHA-1 of another text
		"6f1c2a9e2d1b4c559c0e0242ac120002":         true,
		key[:23]:                                   true,
		key[:8]:                                    false, // too short to be sure
		sha256Of(key):                              true,
	} {
		if got := own.FindOwners([]evidence.Execution{{ID: "1", Name: name}}, func(string) string { return "" }, OneRow); len(got) == 1 != found {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func sha256Of(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}
