package mysqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

var (
	transactions = regexp.MustCompile(`(?m)^---TRANSACTION `)
	waitingTx    = regexp.MustCompile(`(?m)^LOCK WAIT `)
	threadID     = regexp.MustCompile(`(?:MySQL|MariaDB) thread id (\d+)`)
)

// Blockers implements step.LockWatcher. MySQL does not say at once who holds a lock.
func (s *Store) Blockers(ctx context.Context, _ []int32) (map[int32][]int32, error) {
	threads, err := s.waiting(ctx)
	found := map[int32][]int32{}
	for _, thread := range threads {
		found[thread] = []int32{step.AnyTransaction}
	}
	return found, err
}

// Waiting implements step.LockWatcher.
func (s *Store) Waiting(ctx context.Context) (int, error) {
	threads, err := s.waiting(ctx)
	return len(threads), err
}

// waiting returns the threads that wait for a lock.
func (s *Store) waiting(ctx context.Context) (waiting []int32, err error) {
	db, err := s.db()
	if err != nil {
		return nil, err
	}
	// information_schema shows the same a tenth of a second later. MySQL's data_lock_waits names the holder of a row in
	// place of the waiter once the holder has changed the size of that row.
	ids, err := threadsWhere(ctx, db, waitingTx)
	if err != nil {
		return nil, fmt.Errorf("ask which transactions wait: %w", err)
	}
	// Others wait for a table, or for a lock that has a name. The list in information_schema would be an error if a statement had binary values.
	sessions, err := firstColumn(ctx, db, "SHOW PROCESSLIST", func(session map[string]string) bool {
		return session["State"] == "User lock" || strings.HasPrefix(session["State"], "Waiting for table")
	})
	if err != nil {
		return nil, fmt.Errorf("ask which sessions wait: %w", err)
	}
	for _, id := range append(ids, sessions...) {
		if n, err := strconv.ParseInt(id, 10, 32); err == nil {
			waiting = append(waiting, int32(n))
		}
	}
	return waiting, nil
}

// threadsWhere lists the threads of the transactions about which the status of InnoDB says something.
func threadsWhere(ctx context.Context, db *sql.DB, says *regexp.Regexp) (ids []string, err error) {
	var kind, name, status string
	if err := db.QueryRowContext(ctx, "SHOW ENGINE INNODB STATUS").Scan(&kind, &name, &status); err != nil {
		return nil, err
	}
	for _, transaction := range transactions.Split(status, -1)[1:] {
		if m := threadID.FindStringSubmatch(transaction); m != nil && says.MatchString(transaction) {
			ids = append(ids, m[1])
		}
	}
	return ids, nil
}

// firstColumn returns the first column of the rows that are wanted. Values are "" for NULL.
func firstColumn(ctx context.Context, db *sql.DB, query string, wanted func(row map[string]string) bool) (values []string, err error) {
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	found, into := make([]sql.NullString, len(names)), make([]any, len(names))
	for i := range found {
		into[i] = &found[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return nil, err
		}
		row := map[string]string{}
		for i, name := range names {
			row[name] = found[i].String
		}
		if wanted(row) {
			values = append(values, row[names[0]])
		}
	}
	return values, rows.Err()
}
