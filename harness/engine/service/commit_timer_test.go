//go:build live

package service

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// A commit is noted as late if the database was paused, and not if it was on time or could not connect.
func TestACommitIsLateWhenTheDatabaseIsPaused(t *testing.T) {
	cluster, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Stop(); err != nil {
			t.Error(err)
		}
	})
	file := filepath.Join(t.TempDir(), "history.jsonl.gz")
	writer, err := history.Create(file)
	if err != nil {
		t.Fatal(err)
	}
	timer := &CommitTimer{Database: pgstore.At(pgstore.Options{DSN: cluster.DSN("postgres")}), Zero: time.Now(), Late: CommitLate, Note: writer.Note}
	committer := timer.Database.Committer()
	timer.commit(t.Context(), committer, time.Now().Add(time.Hour)) // early: whatever the machine does, it cannot be late
	if err := cluster.Pause(); err != nil {
		t.Fatal(err)
	}
	resumed := make(chan error)
	go func() {
		time.Sleep(2 * CommitLate) // the length of the pause; nothing is waited for
		resumed <- cluster.Resume()
	}()
	timer.commit(t.Context(), committer, time.Now())
	if err := <-resumed; err != nil {
		t.Fatal(err)
	}
	stopped, cancel := context.WithCancel(t.Context())
	cancel()
	timer.commit(stopped, committer, time.Now().Add(-time.Hour)) // the run has ended
	if err := cluster.Kill(); err != nil {
		t.Fatal(err)
	}
	timer.commit(t.Context(), committer, time.Now().Add(-time.Hour)) // refused at once: not late
	committer.Close()
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	var notes []history.Note
	for e, err := range history.Read(file) {
		if err != nil {
			t.Fatal(err)
		}
		notes = append(notes, *e.Note)
	}
	if len(notes) != 1 || notes[0].Kind != noteLate {
		t.Fatalf("%+v", notes)
	}
	if took, err := time.ParseDuration(notes[0].Text); err != nil || took < CommitLate || took > time.Hour/2 {
		t.Errorf("it took %q", notes[0].Text)
	}
}
