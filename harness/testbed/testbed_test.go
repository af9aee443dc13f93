package testbed

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Explorations that share a server start at the same time, and each needs the same roles.
func TestTestbedsOnOneServerCreateTheSameRolesAtTheSameTime(t *testing.T) {
	cluster, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Stop(); err != nil {
			t.Error(err)
		}
	})
	var conns []*pgx.Conn
	for range 4 {
		conn, err := pgx.Connect(t.Context(), cluster.DSN("postgres"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(t.Context())
		conns = append(conns, conn)
	}
	for actor := 1; actor <= 100; actor++ {
		var group errgroup.Group
		for _, conn := range conns {
			group.Go(func() error {
				_, err := conn.Exec(t.Context(), fmt.Sprintf(roleSQL, actor, "password", 2*actor-1), pgx.QueryExecModeSimpleProtocol)
				return err
			})
		}
		if err := group.Wait(); err != nil {
			t.Fatalf("actor %d: %v", actor, err)
		}
	}
}

// A service that runs already has users too: the command gets the number of users and the URL of the database.
func TestSeedCreatesTheUsersOfARunningService(t *testing.T) {
	described, err := target.Parse("orders.yaml", []byte(`
name: orders
url: [http://127.0.0.1:1]
database: {url: "postgres://reader@127.0.0.1:1/shop"}
seed: {command: [sh, -c, 'printf "{\"users\": [{\"token\": \"{{users}}\"}, {\"token\": \"$DATABASE_URL\"}]}"']}
auth: {Authorization: "Bearer {{token}}"}
request: {path: /orders}
evidence: {executions: "SELECT id, key FROM orders"}
`))
	if err != nil {
		t.Fatal(err)
	}
	bed, err := Prepare(t.Context(), Options{Target: described, Dir: t.TempDir(), Population: target.UserSpec{Users: 2}})
	if err != nil {
		t.Fatal(err)
	}
	defer bed.Close(t.Context())
	for i, want := range []string{"Bearer 2", "Bearer postgres://reader@127.0.0.1:1/shop"} {
		if user := bed.Accounts.Users[i]; user.ID != int64(i+1) || user.Headers["Authorization"] != want {
			t.Errorf("user %d: %+v", i+1, user)
		}
	}
}
