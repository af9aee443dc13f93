//go:build live

package dialled_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestASurveyListsTheStoresAndNoSecret(t *testing.T) {
	d := directory(t, "DATABASE_URL=mysql://me:hunter2@db/shop\nKEPT=redis://localhost:7000\nSESSIONS=memcached://sessions\n", `
services:
  db: {image: mysql}
  reports: {image: postgres}
  cache: {image: 'redis:2.8'}
  viewer: {image: rediscommander/redis-commander}
  mq: {image: rabbitmq, profiles: [all]}`)
	s := d.Survey(t.Context(), target.Stated{Command: []string{"serve"}, Allow: []string{"KEPT"}}, func([]string) string { return "" })
	want := map[string]target.Store{"db:3306": {Kind: "mysql", Database: "shop"}, "cache:6379": {Kind: "redis"}}
	if diff := cmp.Diff(want, s.Stores); diff != "" {
		t.Error(diff)
	}
	lines := strings.Join(s.Lines, "\n")
	for _, want := range []string{"compose.yaml has redis 2.8; the test uses the installed Redis", "Memcached at sessions:11211 (SESSIONS in .env): Idemstorm has no such store"} {
		if !strings.Contains(lines, want) || strings.Contains(lines, "hunter2") {
			t.Errorf("want %q and no password in:\n%s", want, lines)
		}
	}
}
