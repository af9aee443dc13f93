//go:build live

package claim

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	var err error
	if binary, err = testbinary.Build(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	if bundled, err = target.Load("../../../target/orderserver/target.yaml"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return m.Run()
}

func TestEveryCellIsMeasuredInEveryRun(t *testing.T) {
	r, err := Run(context.Background(), tiny())
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range r.Grid.Cells() {
		found := r.Find(c)
		if len(found) != 2 {
			t.Errorf("%v was measured %d times", c, len(found))
		}
		for _, m := range found {
			checkMeasurement(t, m)
		}
	}
	for _, series := range []string{"insert-first", r.Grid.Again(), bench.Unprotected, bench.Floor} {
		if c := (bench.Cell{Series: series, Setting: alone}); len(r.Find(c)) == 0 {
			t.Errorf("%v was not measured", c)
		}
	}
	if len(r.RoundTrips) != 3 {
		t.Errorf("round trips: %+v", r.RoundTrips)
	}
	for _, trips := range r.RoundTrips {
		if trips.Winner < 2 || (trips.Series != bench.Unprotected && trips.Replay < 1) {
			t.Errorf("round trips of %s: %+v", trips.Series, trips)
		}
	}
}

var alone = bench.Setting{Clients: 4, Duplicates: 1, SyncCommit: "off"}

func checkMeasurement(t *testing.T, m bench.Measurement) {
	t.Helper()
	protected := m.Series != bench.Floor && m.Series != bench.Unprotected
	switch {
	case m.Keys == 0 || m.KeysPerSecond <= 0 || m.Winner.Count != m.Keys || m.Winner.Max <= 0:
		t.Errorf("%v: no winners: %+v", m.Cell, m)
	case m.Failed != 0:
		t.Errorf("%v: %d requests failed", m.Cell, m.Failed)
	case protected && (m.Requests != int64(m.Duplicates)*m.Keys || m.Loser.Count != m.Requests-m.Keys || m.Replay.Count != m.Keys || m.ReplaysPerSecond <= 0):
		t.Errorf("%v: of %d requests %d won, %d lost, and %d were replayed", m.Cell, m.Requests, m.Keys, m.Loser.Count, m.Replay.Count)
	case protected && (m.ClaimWon.Count != m.Keys || m.ClaimTaken.Count != m.Loser.Count), !protected && m.ClaimWon.Count > 0:
		t.Errorf("%v: %d claims of %d winners, and %d of %d losers", m.Cell, m.ClaimWon.Count, m.Keys, m.ClaimTaken.Count, m.Loser.Count)
	case m.Series == bench.Floor:
	case m.PerRequest.Statements == nil || *m.PerRequest.Statements < 1 || m.PerRequest.WAL == nil || *m.PerRequest.WAL < 100 || m.PerRequest.PoolWait == nil:
		t.Errorf("%v: costs are missing: %+v", m.Cell, m.PerRequest)
	}
}

// stopper ends the benchmark after so many measurements.
type stopper struct {
	after int64
	stop  context.CancelFunc
}

func (s *stopper) Phase(string, int64) {}

func (s *stopper) Add(n int64) {
	if s.after -= n; s.after == 0 {
		s.stop()
	}
}

func TestWhatWasMeasuredBeforeAnInterruptIsKept(t *testing.T) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	o := tiny()
	o.Progress = &stopper{3, stop}
	r, err := Run(ctx, o)
	if err != nil || !r.Interrupted || len(r.Measurements) != 3 {
		t.Errorf("interrupted %v, %d measurements, %v", r.Interrupted, len(r.Measurements), err)
	}
}

const secondOrder = `
	INSERT INTO paper_orders (execution_id, user_id, endpoint, idem_key, symbol, side, order_type, quantity, price, amount, status)
	SELECT gen_random_uuid(), 1, 'POST /api/trading/orders', 'twice', 'AAPL', 'buy', 'market', 1, 1, -1, 'filled' FROM generate_series(1, $1::int)`

func TestAKeyThatWasExecutedTwiceEndsTheBenchmark(t *testing.T) {
	ctx := context.Background()
	b := &Bench{Options: tiny(), dir: t.TempDir()}
	defer func() {
		if err := b.close(ctx); err != nil {
			t.Error(err)
		}
	}()
	if err := b.open(ctx); err != nil {
		t.Fatal(err)
	}
	db := b.databases["off"]
	l := &load{cell: bench.Cell{Series: "insert-first"}, db: db}
	place := func(n int) {
		t.Helper()
		if _, err := db.admin.Exec(ctx, secondOrder, pgx.QueryExecModeExec, n); err != nil {
			t.Fatal(err)
		}
	}
	place(1)
	if err := l.judge(ctx, 1); err != nil {
		t.Errorf("one order: %v", err)
	}
	if err := l.judge(ctx, 2); !errors.Is(err, ErrViolated) {
		t.Errorf("two acknowledged, one there: %v", err)
	}
	place(1)
	if err := l.judge(ctx, 1); !errors.Is(err, ErrViolated) || !strings.Contains(err.Error(), "twice") {
		t.Errorf("executed twice: %v", err)
	}
	if l.cell.Series = bench.Unprotected; l.judge(ctx, 1) != nil {
		t.Error("what nothing protects is judged")
	}
	if err := db.reset(ctx); err != nil {
		t.Fatal(err)
	}
	if err := l.judge(ctx, 0); err != nil {
		t.Errorf("after a reset: %v", err)
	}
}
