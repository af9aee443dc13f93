//go:build live

package pgstore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/store"
)

func TestUnsupportedJobLibrariesAreNamedByTheirColumns(t *testing.T) {
	s, err := Driver.Start(t.Context(), store.Spec{Name: Driver.Name, Dir: t.TempDir(), Unread: true})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close(context.Background())
	jobs := joblib.NewTracker(joblib.Bundled(), "", func(driver string) []joblib.Scripter {
		if driver != Driver.Name {
			return nil
		}
		return []joblib.Scripter{s.(joblib.Scripter)}
	}, new(joblib.Memory))
	var want []string
	for _, c := range []struct{ table, library string }{
		{"CREATE TABLE job (retryLimit int, attempts_made int)", ""},
		{"CREATE SCHEMA a CREATE TABLE job (attempts_made int, lock_token text, locked_until_ms int, stalled_count int)", "BullMQ on PostgreSQL"},
		{"CREATE SCHEMA b CREATE TABLE job (retryLimit int, startAfter date, singletonKey text, keepUntil date)", "pg-boss before 10"},
	} {
		if err := s.(store.Executor).Execute(t.Context(), c.table); err != nil {
			t.Fatal(err)
		}
		if c.library != "" {
			want = append(want, c.library)
		}
		if jobs.Find(t.Context()); !slices.Equal(jobs.Gaps().Unsupported, want) {
			t.Errorf("after %s: %+v", c.table, jobs.Gaps())
		}
	}
}

func TestPostponedJobsCountAsLater(t *testing.T) {
	started, err := Driver.Start(t.Context(), store.Spec{Name: Driver.Name, Dir: t.TempDir(), Unread: true})
	if err != nil {
		t.Fatal(err)
	}
	defer started.Close(context.Background())
	tables := map[string]string{
		"pg-boss": `CREATE TABLE queue (dead_letter text);
			CREATE TABLE job AS SELECT gen_random_uuid() AS id, 'q' AS name, now() AS start_after, unnest(ARRAY['created', 'retry']) AS state`,
		"River": `CREATE TABLE river_leader ();
			CREATE TABLE river_job AS SELECT 'q' AS queue, now() AS scheduled_at, unnest(ARRAY['available', 'retryable']) AS state`,
	}
	for _, l := range slices.DeleteFunc(joblib.With(nil), func(l joblib.Library) bool { return l.Store != Driver.Name }) {
		var rows [][]string
		for _, script := range []string{tables[l.Name], l.Postpone, l.Count} {
			rows, err = started.(joblib.Scripter).RunScript(t.Context(), strings.ReplaceAll(script, "{{found}}", "public"))
			if err != nil {
				t.Fatalf("%s: %v", l.Name, err)
			}
		}
		if got := fmt.Sprint(rows); got != "[[q 0 0 0 2]]" {
			t.Errorf("%s counts %s", l.Name, got)
		}
	}
}
