//go:build live

package mysqlstore

import (
	"context"
	"database/sql"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// footprints is a controller that tells what each step touches.
type footprints chan schedule.Footprint

func (c footprints) Decide(ctx context.Context, s *step.Step) wire.Action {
	s.Analyse(ctx)
	c <- s.Footprint
	return wire.Action{}
}

func (footprints) Ended(*step.Step, step.Outcome) {}

func TestAReadCommutesWithWritesOnlyInAViewThatItsTransactionHasAlready(t *testing.T) {
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	started, err := start(ctx, store.Spec{Dir: t.TempDir(), Name: "mysql"})
	check(err)
	defer started.Close(ctx)
	path, err := started.Connect(ctx, 1)
	check(err)
	db, err := sql.Open("mysql", started.(*Store).Server.DSN(path.(*Path).Proxy.Addr()))
	check(err)
	defer db.Close()
	conn, err := db.Conn(ctx)
	check(err)
	defer conn.Close()
	seen := make(footprints, 1)
	check(path.SetController(seen))

	version, err := started.(*Store).Version(ctx)
	check(err)

	// A statement with + commutes with the writes of others. One with ~ does in MariaDB: MySQL reports no read view of a
	// transaction that has only read.
	const script = `CREATE TABLE orders (id int PRIMARY KEY)
		INSERT INTO orders VALUES (1)
		SELECT * FROM orders
		SELECT * FROM orders
		BEGIN
		SELECT * FROM orders LIMIT 0
		SELECT * FROM orders WHERE id = 2
		~SELECT * FROM orders
		SELECT * FROM orders FOR UPDATE
		+SELECT * FROM orders
		SELECT count(*) FROM information_schema.processlist
		BEGIN
		SELECT * FROM orders
		~SELECT * FROM orders
		CREATE TABLE words (id int) ENGINE = MyISAM
		CREATE VIEW terms AS SELECT * FROM words
		BEGIN
		SELECT * FROM words
		SELECT * FROM orders
		SELECT * FROM words
		SELECT * FROM terms
		~SELECT * FROM orders
		COMMIT
		SET TRANSACTION ISOLATION LEVEL READ COMMITTED
		BEGIN
		SELECT * FROM orders
		SELECT * FROM orders
		COMMIT
		SET TRANSACTION ISOLATION LEVEL SERIALIZABLE
		BEGIN
		SELECT * FROM orders
		SELECT * FROM orders`
	for n, line := range strings.Split(script, "\n") {
		text, want := strings.CutPrefix(strings.TrimSpace(line), "+")
		text, onlyRead := strings.CutPrefix(text, "~")
		want = want || onlyRead && strings.Contains(version, "MariaDB")
		_, err := conn.ExecContext(ctx, text)
		check(err)
		if got := schedule.Independent(<-seen, schedule.WriteFootprint("mysql")); got != want && !(got && onlyRead) {
			t.Errorf("line %d, %s: commutes is %v", n+1, text, got)
		}
	}
}
