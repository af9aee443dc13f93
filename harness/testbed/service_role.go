package testbed

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/target"
)

// serviceRole has the rights of all other roles, so it owns their tables and can SET ROLE. But it is no superuser, so
// forced row-level security applies to it.
const serviceRole = "idemstorm_service"

// serviceRoleSQL creates that role, and the login of one actor, which acts as it. For deadlock_timeout, see roleSQL.
const serviceRoleSQL = `DO $$ DECLARE other regrole; BEGIN
	IF to_regrole('%[1]s') IS NULL THEN
		CREATE ROLE %[1]s CREATEDB CREATEROLE IN ROLE pg_monitor;
	END IF;
	FOR other IN SELECT oid FROM pg_roles WHERE rolname !~ '^(pg_|%[1]s)' AND NOT pg_has_role('%[1]s', oid, 'MEMBER')
		AND NOT EXISTS (SELECT FROM pg_auth_members WHERE member = pg_roles.oid AND roleid = '%[1]s'::regrole)
	LOOP
		EXECUTE format('GRANT %%s TO %[1]s', other);
	END LOOP;
	IF to_regrole('%[1]s%[2]d') IS NULL THEN
		CREATE ROLE %[1]s%[2]d LOGIN PASSWORD '%[3]s' IN ROLE %[1]s;
		ALTER ROLE %[1]s%[2]d SET role = '%[1]s';
		ALTER ROLE %[1]s%[2]d SET deadlock_timeout = '%[4]ds';
	END IF;
END $$`

// forcedSQL is true if a policy binds even the owner of its table. If the schema has a role that bypasses all policies,
// that may be the role of the service.
const forcedSQL = `SELECT
	EXISTS (SELECT FROM pg_policy JOIN pg_class c ON c.oid = polrelid WHERE relrowsecurity AND relforcerowsecurity)
	AND NOT EXISTS (SELECT FROM pg_roles WHERE rolbypassrls AND NOT rolsuper)`

// chooseRole decides by the tables that exist now whether the service must be no superuser.
func (b *Testbed) chooseRole(ctx context.Context) error {
	t := b.served()
	switch {
	case b.restricted.Load(), b.database().roles == nil, b.Bouncer != nil, b.PostgresDSN() == "":
		return nil
	case t.Start.Superuser != nil:
		b.restricted.Store(!*t.Start.Superuser)
		return nil
	case b.options.Serve != nil:
		return nil
	}
	var forced bool
	conn, err := pgx.Connect(ctx, b.database().DSN)
	if err == nil {
		err = errors.Join(conn.QueryRow(ctx, forcedSQL).Scan(&forced), conn.Close(ctx))
	}
	if err != nil {
		return fmt.Errorf("look for row-level security: %w", err)
	}
	b.restricted.Store(forced)
	return nil
}

// withRole returns the addresses of an actor, from 1, with the role that was chosen.
func (b *Testbed) withRole(ctx context.Context, actor int, a target.Addresses) (target.Addresses, error) {
	if !b.restricted.Load() {
		return a, nil
	}
	user, password := b.serviceUser(actor), passwordOf(b.database().DSN)
	a.Database, a.Store = asUser(a.Database, user), asUser(a.Store, user)
	actor = b.serviceActor(actor)
	b.database().roles.mu.Lock()
	defer b.database().roles.mu.Unlock()
	if err := b.execute(ctx)(fmt.Sprintf(serviceRoleSQL, serviceRole, actor, password, 2*actor-1)); err != nil {
		return a, fmt.Errorf("create a role that is no superuser: %w; write start: {superuser: true}", err)
	}
	return a, nil
}

// serviceActor is the number in the login of an actor. Unless steps are ordered, all share one.
func (b *Testbed) serviceActor(actor int) int {
	if !b.options.Ordered {
		return 1
	}
	return actor
}

func (b *Testbed) serviceUser(actor int) string {
	return fmt.Sprint(serviceRole, b.serviceActor(actor))
}

// restartIfRestricted starts the server processes again if the tables that they have created call for another role.
func (b *Testbed) restartIfRestricted(ctx context.Context, addresses []target.Addresses) error {
	if b.restricted.Load() {
		return nil
	}
	if err := b.chooseRole(ctx); err != nil || !b.restricted.Load() {
		return err
	}
	if err := b.StopReplicas(ctx); err != nil {
		return err
	}
	for i := range b.Replicas {
		a, err := b.withRole(ctx, i+1, addresses[i])
		if err != nil {
			return err
		}
		replica, err := b.newReplica(ctx, i+1, a)
		if err != nil {
			return err
		}
		b.Replicas[i] = replica
		if err := b.startReplica(ctx, b.Replicas[i]); err != nil {
			return err
		}
	}
	return nil
}
