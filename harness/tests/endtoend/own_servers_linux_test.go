//go:build live

package endtoend

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestAConnectionOfTheTestsOwnServerIsRefusedAndNamed(t *testing.T) {
	t.Parallel()
	const foreignTable = `schema: {sql: "CREATE TABLE orders (id bigserial PRIMARY KEY, idem_key text UNIQUE NOT NULL); CREATE EXTENSION dblink;
  CREATE FUNCTION note() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql
  AS $$BEGIN PERFORM dblink_exec('host=127.0.0.1 port=PORT', 'SELECT 1'); RETURN NEW; END$$;
  CREATE TRIGGER note AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION note()"}` + "\n"
	addr, reached := ownStore(t, "tcp", "127.0.0.1:0")
	project{foreignTable, "REPORTS=postgres://ADDR/shop", "", "target check", verdict.ExitUsage, []string{
		"refused a connection to PostgreSQL at ADDR", "The test's own server, or its client, dialled it",
	}}.run(t, addr, "")
	if reached() {
		t.Error("the developer's store was reached")
	}
}

func TestAFailedFirstRequestNamesTheRefusedConnection(t *testing.T) {
	t.Parallel()
	addr, reached := ownStore(t, "tcp", "127.0.0.1:0")
	project{ordersTable + "sealed: true\n", "", "NEEDS=PORT", "target check", verdict.ExitInconclusive, []string{
		"the service failed: 503", `Idemstorm refused a connection to ADDR`, `as in stores: {"localhost:`,
	}}.run(t, addr, "")
	if reached() {
		t.Error("the address was reached")
	}
}
