package testbed

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"
)

// roleSQL creates the database role of one actor. In a deadlock, PostgreSQL aborts the transaction whose deadlock_timeout ends first:
// that of the first actor, unless another one has waited for two seconds longer.
const roleSQL = `CREATE ROLE actor%[1]d LOGIN SUPERUSER PASSWORD '%[2]s'; ALTER ROLE actor%[1]d SET deadlock_timeout = '%[3]ds';`

// usualActors is how many roles are created at once. Most explorations need no more.
const usualActors = 4

// actorRoles are the roles that a throwaway server has. All of its testbeds share them.
type actorRoles struct {
	mu    sync.Mutex
	count int
}

// create makes sure that an actor, from 1, has its role.
func (r *actorRoles) create(ctx context.Context, dsn string, actor int, password string) error {
	if r == nil {
		return errors.New("an exploration creates roles, so it needs a throwaway PostgreSQL server; remove --dsn")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if actor <= r.count {
		return nil
	}
	last := max(actor, usualActors)
	var sql strings.Builder
	for n := r.count + 1; n <= last; n++ {
		fmt.Fprintf(&sql, roleSQL, n, password, 2*n-1)
	}
	// An interrupt must not leave it unknown whether the roles exist.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeWithin)
	defer cancel()
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return fmt.Errorf("create the role of actor %d: %w", actor, err)
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, sql.String(), pgx.QueryExecModeSimpleProtocol); err != nil {
		return fmt.Errorf("create the role of actor %d: %w", actor, err)
	}
	r.count = last
	return nil
}
