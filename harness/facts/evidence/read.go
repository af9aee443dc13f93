package evidence

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// Read runs the queries of q on the database at dsn, in one REPEATABLE READ READ ONLY transaction, so that all rows are of one moment. It sets Closing,
// Orders, Audits, Replays and Records. Those without a query stay nil.
func Read(ctx context.Context, dsn string, q Queries) (Set, error) {
	set := Set{Schema: Schema}
	err := snapshot(ctx, dsn, func(tx pgx.Tx) error { return set.fill(ctx, tx, q) })
	return set, err
}

// ReadPacked is Read with the replays packed, as LoadPacked gives them. It leaves out those of the keys that drop names.
func ReadPacked(ctx context.Context, dsn string, q Queries, drop func(key string) bool) (set Set, replays *Replays, err error) {
	set.Schema = Schema
	others := q
	others.Replays = ""
	err = snapshot(ctx, dsn, func(tx pgx.Tx) error {
		if err := set.fill(ctx, tx, others); err != nil || strings.TrimSpace(q.Replays) == "" {
			return err
		}
		set.Replays, replays = []Audit{}, new(Replays)
		defer replays.done()
		return replayTable.each(ctx, tx, q.Replays, func(row Audit) {
			if !drop(row.Key) {
				raw := row.raw()
				replays.add(&raw)
			}
		})
	})
	return set, replays, err
}

// ReadAccounts runs only the account and position queries, for the balances before the first request.
func ReadAccounts(ctx context.Context, dsn string, q Queries) (accounts []Account, err error) {
	err = snapshot(ctx, dsn, func(tx pgx.Tx) error {
		accounts, err = readAccounts(ctx, tx, q)
		return err
	})
	return accounts, err
}

func (s *Set) fill(ctx context.Context, tx pgx.Tx, q Queries) (err error) {
	if s.Closing, err = readAccounts(ctx, tx, q); err != nil {
		return err
	}
	if s.Orders, err = orderTable.read(ctx, tx, q.Orders); err != nil {
		return err
	}
	if s.Audits, err = auditTable.read(ctx, tx, q.Audits); err != nil {
		return err
	}
	if s.Replays, err = replayTable.read(ctx, tx, q.Replays); err != nil {
		return err
	}
	s.Records, err = recordTable.read(ctx, tx, q.Records)
	return err
}

// readAccounts joins balances and positions. Without a positions query Positions is nil. With one, an account without positions has an empty map.
func readAccounts(ctx context.Context, tx pgx.Tx, q Queries) ([]Account, error) {
	accounts, err := accountTable.read(ctx, tx, q.Accounts)
	if err != nil || accounts == nil {
		return nil, err
	}
	positions, err := positionTable.read(ctx, tx, q.Positions)
	if err != nil || positions == nil {
		return accounts, err
	}
	at := make(map[int64]int, len(accounts))
	for i := range accounts {
		accounts[i].Positions = map[string]int64{}
		at[accounts[i].User] = i
	}
	for _, h := range positions {
		if i, ok := at[h.user]; ok && h.quantity != 0 {
			accounts[i].Positions[h.symbol] += h.quantity
		}
	}
	return accounts, nil
}

// snapshot runs read in one read-only snapshot.
func snapshot(ctx context.Context, dsn string, read func(pgx.Tx) error) error {
	if strings.HasPrefix(dsn, MySQL) { // pgx may take it for a setting, and connect to the user's own server
		return errors.New("read evidence: accounts, positions and by: operation need PostgreSQL; leave them out of evidence")
	}
	conn, err := Connect(ctx, dsn)
	if err != nil {
		return fmt.Errorf("read evidence: %w", err)
	}
	defer Release(ctx, conn)
	options := pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}
	if err := pgx.BeginTxFunc(ctx, conn, options, read); err != nil {
		return fmt.Errorf("read evidence: %w", err)
	}
	return nil
}
