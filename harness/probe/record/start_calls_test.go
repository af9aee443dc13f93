package record

import (
	"context"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestOnlyACallBeforeAllWritesBelongsToTheStart(t *testing.T) {
	var made []string
	s := startCalls{soFar: func() []string { return slices.Clone(made) }}
	begin := s.watch(func(_ context.Context, req Request) func(answer) {
		made = append(made, req.Path)
		return nil
	})
	for _, req := range []Request{{Method: "GET", Path: "update"}, {Method: "GET", Path: "note"}, {Method: "POST", Path: "mail"}, {Method: "POST"}} {
		begin(t.Context(), req)
	}
	got := s.beside(&Kept{Changes: []effect.Change{{Store: effect.Calls, Table: "note"}}})
	if !slices.Equal(got, []string{"update"}) {
		t.Errorf("%q", got)
	}
}
