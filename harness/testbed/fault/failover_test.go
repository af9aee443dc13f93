//go:build live

package fault

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

const (
	createKept = `CREATE TABLE kept (n integer)`
	insertKept = `INSERT INTO kept VALUES ($1)`
	selectKept = `SELECT COALESCE(string_agg(n::text, ',' ORDER BY n), '') FROM kept`
)

// pairWorld is a primary with its standby, a path of a replica and the harness's own way.
func pairWorld(t *testing.T, mode postgres.Replication) (w System, noted *notes) {
	t.Helper()
	primary, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	must(t, err)
	t.Cleanup(func() { must(t, primary.Stop()) })
	standby, err := primary.StartStandby(t.Context(), mode)
	must(t, err)
	t.Cleanup(func() { must(t, standby.Stop()) })
	noted = &notes{}
	w = System{Postgres: primary, Standby: standby, Note: noted.add, Front: wayTo(t, primary)}
	w.Paths = []Path{pathThrough(wayTo(t, primary), Database, 1)}
	w.Database, err = postgres.ProxyDSN(primary.DSN("postgres"), w.Front.Addr())
	must(t, err)
	return w, noted
}

func wayTo(t *testing.T, c *postgres.Cluster) *pgwire.Proxy {
	t.Helper()
	proxy, err := pgwire.Listen(pgwire.Options{Upstream: c.Addr()})
	must(t, err)
	t.Cleanup(func() { must(t, proxy.Close()) })
	return proxy
}

// through is the address of the database by the path of the replica.
func (w System) through(t *testing.T) string {
	t.Helper()
	dsn, err := postgres.ProxyDSN(w.Postgres.DSN("postgres"), w.Paths[0].Route.Link().Addr())
	must(t, err)
	return dsn
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func run(t *testing.T, dsn, sql string, arguments ...any) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	conn, err := pgx.Connect(ctx, dsn)
	must(t, err)
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, sql, arguments...)
	must(t, err)
}

func kept(t *testing.T, dsn string) (rows string) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), dsn)
	must(t, err)
	defer conn.Close(t.Context())
	must(t, conn.QueryRow(t.Context(), selectKept).Scan(&rows))
	return rows
}

// whileHeld makes f the fault of a spec with a lag, in the course of which during is called once what is acknowledged may be lost.
func whileHeld(t *testing.T, s Spec, w System, noted *notes, during func()) *Fault {
	t.Helper()
	s.For, s.Lag = time.Hour, 3*time.Second
	timeline, err := NewTimeline([]Spec{s}, w)
	must(t, err)
	f := timeline.faults[0]
	f.injector.(*crashInjector).lag = 0
	weaken := f.injector.(*crashInjector).weaken
	f.injector.(*crashInjector).weaken = func(ctx context.Context) error {
		err := weaken(ctx)
		if want := noteSafe + " " + s.Kind; !slices.Equal(noted.list, []string{want}) {
			t.Errorf("before the loss begins the notes are %q, want %q", noted.list, want)
		}
		during()
		return err
	}
	must(t, f.injector.Inject(t.Context()))
	if want := noteStruck + " " + s.Kind; len(noted.list) != 2 || noted.list[1] != want {
		t.Errorf("at the strike the notes are %q, want %q at the end", noted.list, want)
	}
	return f
}

func TestAnAsynchronousFailoverLosesWhatWasAcknowledgedAfterTheSafeMomentAndLeadsEveryWayToTheStandby(t *testing.T) {
	w, noted := pairWorld(t, postgres.Asynchronous)
	run(t, w.through(t), createKept)
	run(t, w.through(t), insertKept, 1)
	f := whileHeld(t, Spec{Kind: "failover"}, w, noted, func() { run(t, w.through(t), insertKept, 2) })
	if once(t.Context(), w.through(t)) == nil {
		t.Error("the killed server answers")
	}
	must(t, f.injector.Heal(t.Context()))
	run(t, w.through(t), insertKept, 3)
	if byPath, byFront := kept(t, w.through(t)), kept(t, w.Database); byPath != "1,3" || byFront != "1,3" {
		t.Errorf("the path shows %s and the front %s", byPath, byFront)
	}
	if f.injector.Hits() != 1 {
		t.Errorf("felt %d", f.injector.Hits())
	}
}

func TestAConnectionToTheOldPrimaryIsCutByAFailover(t *testing.T) {
	w, noted := pairWorld(t, postgres.Asynchronous)
	conn, err := pgx.Connect(t.Context(), w.through(t))
	must(t, err)
	defer conn.Close(t.Context())
	f := whileHeld(t, Spec{Kind: "failover"}, w, noted, func() {})
	must(t, f.injector.Heal(t.Context()))
	if conn.Ping(t.Context()) == nil {
		t.Error("it is still answered")
	}
}

func TestASynchronousFailoverAcknowledgesNothingThatIsLost(t *testing.T) {
	w, noted := pairWorld(t, postgres.Synchronous)
	run(t, w.through(t), createKept)
	run(t, w.through(t), insertKept, 1)
	f := whileHeld(t, Spec{Kind: "failover"}, w, noted, func() {
		conn, err := pgx.Connect(t.Context(), w.through(t))
		must(t, err)
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		defer cancel()
		if _, err := conn.Exec(ctx, insertKept, 2); err == nil {
			t.Error("a commit was acknowledged that the standby does not have")
		}
	})
	must(t, f.injector.Heal(t.Context()))
	run(t, w.through(t), insertKept, 3)
	if rows := kept(t, w.through(t)); rows != "1,3" {
		t.Errorf("the promoted standby holds %s", rows)
	}
}

func TestAnUnsyncedCrashLosesWhatWasAcknowledgedAfterTheSafeMomentAndIsOverAfterwards(t *testing.T) {
	w, noted := ownWorld(t)
	run(t, w.Database, createKept)
	run(t, w.Database, insertKept, 1)
	f := whileHeld(t, Spec{Kind: "postgres-crash-unsynced"}, w, noted, func() { run(t, w.Database, insertKept, 2) })
	must(t, f.injector.Heal(t.Context()))
	run(t, w.Database, insertKept, 3)
	if rows := kept(t, w.Database); rows != "1,3" {
		t.Errorf("after the crash there are %s", rows)
	}
	awaitSynced(t, w.Database)
}

// ownWorld is a cluster of a run's own.
func ownWorld(t *testing.T) (System, *notes) {
	t.Helper()
	own, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	must(t, err)
	t.Cleanup(func() { must(t, own.Stop()) })
	noted := &notes{}
	return System{Postgres: own, Database: own.DSN("postgres"), Note: noted.add}, noted
}

// awaitSynced returns when commits wait for the disk again.
func awaitSynced(t *testing.T, dsn string) {
	t.Helper()
	awaitFelt(t, func() bool {
		conn, err := pgx.Connect(t.Context(), dsn)
		must(t, err)
		defer conn.Close(t.Context())
		var value string
		must(t, conn.QueryRow(t.Context(), `SHOW synchronous_commit`).Scan(&value))
		return value == "on"
	})
}

// A run that is stopped before the kill has its database as it was.
func TestAnInterruptedCrashLeavesTheDatabaseAlone(t *testing.T) {
	pair, pairNotes := pairWorld(t, postgres.Asynchronous)
	own, ownNotes := ownWorld(t)
	for _, c := range []struct {
		kind   string
		system System
		noted  *notes
	}{{"failover", pair, pairNotes}, {"postgres-crash-unsynced", own, ownNotes}} {
		ctx, cancel := context.WithCancel(t.Context())
		timeline, err := NewTimeline([]Spec{{Kind: c.kind, For: 2 * time.Hour, Lag: time.Hour}}, c.system)
		must(t, err)
		f := timeline.faults[0]
		weaken := f.injector.(*crashInjector).weaken
		f.injector.(*crashInjector).weaken = func(ctx context.Context) error {
			defer cancel() // once commits may be lost
			return weaken(ctx)
		}
		if err := f.injector.Inject(ctx); err == nil {
			t.Errorf("%s: the interruption is not reported", c.kind)
		}
		must(t, f.injector.Heal(t.Context()))
		if f.injector.Hits() != 0 || len(c.noted.list) != 1 {
			t.Errorf("%s: felt %d, notes %q", c.kind, f.injector.Hits(), c.noted.list)
		}
		run(t, c.system.Database, createKept)
		awaitSynced(t, c.system.Database)
	}
	must(t, pair.Postgres.AwaitReplication(t.Context())) // the sender is at work again
}

func TestAFailoverWithoutAStandbyIsRefused(t *testing.T) {
	w, _ := ownWorld(t)
	_, err := NewTimeline([]Spec{{Kind: "failover", For: time.Second}}, w)
	if err == nil || !strings.Contains(err.Error(), "subject.standby") {
		t.Errorf("got %v", err)
	}
	if _, err := NewTimeline([]Spec{{Kind: "postgres-crash-unsynced", For: time.Second, Lag: 1}}, System{}); err == nil {
		t.Error("a server that is not ours can be crashed")
	}
}
