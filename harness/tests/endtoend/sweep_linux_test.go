//go:build live && sweep

package endtoend

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// In CI, offers_test.go of package preflight has a row for each of these.
func TestSweepOfRepairs(t *testing.T) {
	t.Parallel()
	const open, orders = verdict.ExitInconclusive, "curl localhost:8080/orders -H Idempotency-Key:1 "
	signed := orders + "-d a={{unique}} -H X-Signature:sha256=" + strings.Repeat("0a", 32)
	type files = map[string]string
	testObstacles(t, map[string]folder{
		"a crash without a key": {
			env: "OBSTACLE=keyless", files: files{"line": orders + "-d note={{unique}}"}, saves: []string{"missing_key: {does: anything}"},
		},
		"a setup that works once": {
			env: "OBSTACLE=account", files: files{"line": "curl localhost:8080/users -d name=ann\n" + orders + "-d a=1"}, saves: []string{"- for: run"},
		},
		"a signature of an unknown sender": {
			env: "OBSTACLE=hmac", files: files{"line": signed, ".env": "HMAC_SECRET=hunter2\n"},
			saves: []string{`webhook: {sender: hmac, secret: "${HMAC_SECRET}", headers: {X-Signature: "sha256={{signature}}"}}`},
		},
		"a signature without its secret": {
			env: "OBSTACLE=hmac", files: files{"line": signed}, exit: open, says: []string{`headers: {X-Signature: "sha256={{signature}}"}}`},
		},
		"another spelling":         {env: "OBSTACLE=slash", saves: []string{"path: /orders/\n"}},
		"a redirect after success": {env: "OBSTACLE=redirect", saves: []string{`success: [{redirect: "/done"}]`}},
		"a seed in SQL": {
			env: "OBSTACLE=row", files: files{"seed.sql": "INSERT INTO names VALUES ('ann');"}, saves: []string{`reset: {file: "seed.sql"}`},
		},
		"a seed that is a command": {
			env: "OBSTACLE=row", files: files{"Makefile": "seed:\n\tfalse\n"}, exit: open,
			says: []string{"found no row in names", `--seed-with "make seed"`},
		},
	})
}
