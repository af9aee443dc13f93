//go:build live

package endtoend

import (
	"crypto/x509"
	"encoding/pem"
	"maps"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// draftMark begins the last line of a target file that has never worked.
const draftMark = "# This file has not worked yet. Until you edit it, another curl line replaces it. "

const refusingTables = `CREATE TABLE names (name text PRIMARY KEY, key text);
	CREATE TABLE owners (id serial PRIMARY KEY, email text UNIQUE NOT NULL);
	CREATE TABLE notes (key text PRIMARY KEY, made timestamptz, owner int REFERENCES owners);
	CREATE TABLE accounts (id serial PRIMARY KEY, balance int NOT NULL DEFAULT 0);
	CREATE TYPE state AS ENUM ('frozen', 'active');
	CREATE TABLE wallets (id int GENERATED ALWAYS AS IDENTITY, owner int UNIQUE NOT NULL REFERENCES owners,
		balance numeric(10, 2) DEFAULT 0, currency char(3) DEFAULT 'USD', state state NOT NULL);`

func TestTheCheckRepairsAFirstRequestOrSaysWhyItFails(t *testing.T) {
	t.Parallel()
	const open, orders = verdict.ExitInconclusive, "curl localhost:8080/orders -H Idempotency-Key:1 "
	type files = map[string]string
	testObstacles(t, map[string]folder{
		"a value that must be unique": {
			env: "OBSTACLE=seat", files: files{"line": orders + `--json '{"kind": "booking", "seat": "A1"}'`},
			stage: "variations", says: []string{"the request works only once"}, saves: []string{`{"kind": "booking", "seat": "A1"}`},
		},
		"a signature": {
			env: "OBSTACLE=signature", files: files{
				"line": `curl localhost:8080/orders -H Stripe-Signature:t=1,v1=00 --json '{"id": "evt_1"}'`,
				".env": "OTHER_WEBHOOK_SECRET=another\nSTRIPE_WEBHOOK_SECRET=hunter2\n",
			},
			saves: []string{`webhook: {sender: stripe, secret: "${STRIPE_WEBHOOK_SECRET}"}`, "env_file: .env"},
		},
		"HTTPS":                    {env: "OBSTACLE=tls", files: files{"server.pem": keyAndCertificate(t)}, saves: []string{"tls: true"}},
		"a slow start":             {env: "OBSTACLE=loading", saves: []string{"ready: http"}},
		"a redirect to the log-in": {env: "OBSTACLE=login", exit: open, says: []string{"redirect to /login"}, saves: []string{draftMark}},
		"two rows, and those to which they refer": {
			env: "OBSTACLE=wallet", files: files{"line": orders + `--json '{"from": 4, "to": 5, "currency": "EUR"}'`},
			says: []string{"needs a row in wallets"}, saves: []string{"(4, 1, 50000000, 'EUR', 'active');", "(5, 2, ", "'test2@example.com'"},
		},
		"an empty account from a setup with a rate limit": {
			env: "OBSTACLE=funds", files: files{"line": "curl localhost:8080/users -d name=ann\n" + orders + "-d a=1"},
			saves: []string{"ALTER TABLE accounts ALTER balance SET DEFAULT 500000000;", "- for: run"},
		},
		"a balance for one request": {
			env: "OBSTACLE=scarce", files: files{"rows.sql": "INSERT INTO accounts (balance) VALUES (100);"}, flags: "--seed-with rows.sql",
			stage: "variations", says: []string{"the request works only once"}, saves: []string{"file: rows.sql"},
		},
		"a balance that lasts only through the check": {
			env: "OBSTACLE=scarce", files: files{"schema.sql": dialledTable + refusingTables + "INSERT INTO accounts (balance) VALUES (3000);"},
			stage: "variations", says: []string{"because accounts.balance would run out"},
		},
		"a row with a secret": {
			env: "OBSTACLE=token", files: files{"line": orders + "-H X-API-Key:hunter2 -d a=1"}, saves: []string{"VALUES ('${IDEMSTORM_X_API_KEY}');"},
		},
		"a foreign key": {env: "OBSTACLE=reference", stage: "explore", saves: []string{"INSERT INTO owners (id, email)", "VALUES (7, "}},
		"a drafted row that makes a retry fail": {
			env: "OBSTACLE=receipt", stage: "explore", exit: open, saves: []string{"drafted: true"},
			says: []string{"The rows that Idemstorm has made up may be the cause", "Inconclusive"},
		},
		"a row that is not enough": {
			env: "OBSTACLE=closed", exit: open, saves: []string{draftMark},
			says: []string{"INSERT INTO names (name) VALUES ('ann');", "not enough", "403"},
		},
		"a named seed": {
			env: "OBSTACLE=row", files: files{"rows.sql": "INSERT INTO names VALUES ('ann');"}, flags: "--seed-with rows.sql",
			saves: []string{"file: rows.sql"},
		},
		"a missing column": {
			env: "OBSTACLE=column", exit: open,
			says: []string{`column "status" does not exist, in: SELECT status FROM orders`, "The log says: Error: no order was placed", "Nothing was tested"},
		},
		"a service that stops listening": {
			env: "OBSTACLE=deaf", exit: verdict.ExitUnreachable, says: []string{"has opened its port, but does not answer", "The log says: Error: no tables"},
		},
		"no store": {env: "OBSTACLE=memory", exit: open, says: []string{"the service uses no store", "Not run: answers"}},
	})
}

// testObstacles gives each folder the service of testdata/refusing.
func testObstacles(t *testing.T, folders map[string]folder) {
	server, err := os.ReadFile("testdata/refusing/server.js")
	if err != nil {
		t.Fatal(err)
	}
	for name, f := range folders {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := map[string]string{"server.js": string(server), "schema.sql": dialledTable + refusingTables}
			maps.Copy(all, f.files)
			f.files, f.flags = all, f.flags+" --schema schema.sql"
			f.test(t)
		})
	}
}

func keyAndCertificate(t *testing.T) string {
	t.Helper()
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	pair := server.TLS.Certificates[0]
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})) +
		string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]}))
}
