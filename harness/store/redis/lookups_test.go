//go:build live

package redisstore

import (
	"slices"
	"strings"
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestAServerShowsItsLookupsUntilTheServiceWritesThere(t *testing.T) {
	started, err := start(t.Context(), store.Spec{Name: "redis", Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer started.Close(t.Context())
	path, err := started.Connect(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	s, client := started.(store.Keyed), goredis.NewClient(&goredis.Options{Addr: path.Link().Addr(), DB: 2})
	defer client.Close()
	for _, c := range []struct {
		command  []any
		onlyRead string
		has      bool
	}{
		{[]any{"get", "a"}, "a", false},
		{[]any{"hget", "b", "field"}, "a b", false},
		{[]any{"flushall"}, "", false},
		{[]any{"get", "a"}, "", false},
		{[]any{"set", "b", "1"}, "", true},
	} {
		client.Do(t.Context(), c.command...)
		keys, has := s.OnlyRead(t.Context()), s.HasAny(t.Context(), []string{"a", "b"})
		if !slices.Equal(keys, strings.Fields(c.onlyRead)) || has != c.has {
			t.Errorf("after %v: only read %q, has a key: %t", c.command, keys, has)
		}
	}
}
