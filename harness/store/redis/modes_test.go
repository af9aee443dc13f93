//go:build live

package redisstore

import (
	"strings"
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestAClientThatInsistsOnAClusterOrASentinelIsNamed(t *testing.T) {
	s, err := start(t.Context(), store.Spec{Name: "redis", Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close(t.Context())
	path, err := s.Connect(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	client := goredis.NewClient(&goredis.Options{Addr: path.Link().Addr()})
	defer client.Close()
	for mode, command := range map[string][]any{"Cluster": {"cluster", "slots"}, "Sentinel": {"sentinel", "get-master-addr-by-name", "main"}} {
		for n := 1; n <= insists; n++ {
			client.Do(t.Context(), command...)
			if why, sure := path.(store.Limited).Unsupported(); !strings.Contains(why, mode) || sure != (n == insists) {
				t.Fatalf("after %d commands: %q, sure %t", n, why, sure)
			}
		}
		client.Get(t.Context(), "key")
		if why, _ := path.(store.Limited).Unsupported(); why != "" {
			t.Errorf("a client that does without gets %q", why)
		}
	}
}
