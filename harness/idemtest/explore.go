package idemtest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// Explore plays every order of the SQL statements of two identical requests under one key. It fails the test with the shortest order that breaks an
// invariant. The result does not depend on timing: it finds every time a race that Run finds once in a thousand times.
//
// It runs on a throwaway PostgreSQL of its own. It calls start three times, one after the other, each time with another database URL. The URL leads
// through a proxy that holds each statement. start creates the tables if they do not exist, and returns a handler that uses the URL and shares no
// memory with the other handlers. executions is a query in that database, as described at Evidence.
//
// The test also fails, with the reason, if not every order could be explored: because the service sends statements in the background, or because the
// test's time or two minutes were not enough. Explore ignores the Scenarios, Clients, Keys and Seed of the endpoint, and all Users but the first.
func Explore(t testing.TB, start func(dsn string) (http.Handler, error), e Endpoint, executions string) {
	t.Helper()
	ctx, cancel := untilDeadline(t)
	defer cancel()
	result, err := e.explore(ctx, t, start, executions)
	if err != nil {
		t.Fatalf("idemtest: %v", inGo(err))
	}
	if result.Exit() == verdict.ExitHeld {
		t.Logf("idemtest: %s: %s", result.Claim(), result.Sentence())
		return
	}
	dir := filepath.Join(t.ArtifactDir(), "idemtest-explore")
	var b strings.Builder
	err = terminal.WriteExploration(&b, result)
	if err == nil && result.Schedule != nil {
		b.WriteString("\n")
		err = terminal.WriteSchedule(&b, result.Schedule)
	}
	if err = errors.Join(err, os.MkdirAll(dir, 0o755), reports.SaveExplorationHTML(dir, result)); err != nil {
		t.Fatalf("idemtest: write the report: %v", err)
	}
	t.Errorf("idemtest: %s\nThe whole report: %s", strings.TrimSpace(b.String()), reportNote(filepath.Join(dir, model.HTMLFile)))
}

// exploreWithin bounds a search: two requests of a dozen statements each are explored in seconds.
const exploreWithin = 2 * time.Minute

func (e Endpoint) explore(ctx context.Context, t testing.TB, start func(string) (http.Handler, error), executions string) (result schedule.Result, err error) {
	described := e.describe(t.Name(), nil)
	if len(described.Users) > 1 {
		described.Users = described.Users[:1]
	}
	described.Start.Command = []string{os.Args[0]} // the server runs in this program
	described.Evidence.Executions = executions
	if !strings.Contains(executions, "key") && strings.Contains(executions, "token") {
		described.Evidence.By = target.ByToken
	}
	complete, err := described.Complete(t.Name())
	if err != nil {
		return result, err
	}
	var servers []*testServer
	defer func() {
		for _, s := range servers {
			s.close()
		}
	}()
	x, err := exploration.OpenExploration(ctx, rig.Options{Target: complete, Dir: t.ArtifactDir(), Serve: func(_ int, dsn string) (string, error) {
		h, err := start(dsn)
		if err != nil {
			return "", fmt.Errorf("start: %w", err)
		}
		s, err := Handler(h).start(t)
		if err != nil {
			return "", err
		}
		servers = append(servers, s)
		return s.urls[0], nil
	}})
	if err != nil {
		return result, err
	}
	result, err = x.Explore(ctx, explore.Options{Preemptions: explore.Rising, Reduce: true, Symmetry: true, Time: exploreWithin})
	return service.Redact(complete, result), complete.Redactor().Error(errors.Join(err, x.Close(ctx)))
}
