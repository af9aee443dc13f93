//go:build live

package endtoend

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestTheSetUpIsShownOrNamesItsFailedStep(t *testing.T) {
	t.Parallel()
	// It stays when its server has ended, as nodemon does.
	const watcher = `require('fs').watch('.', () => {})
require('child_process').spawn('node', ['-e', 'throw new Error("the region " + "is not set")'], { stdio: 'inherit' })`
	for name, f := range map[string]folder{
		"a server that dies below a watcher": {
			files: map[string]string{"server.js": watcher}, flags: "--schema schema.sql", exit: verdict.ExitUnreachable,
			says: []string{"Set-up failed: the server did not start Error Error: the region is not set Logs ", "--env NAME=value"},
		},
		"a migration after one without tables": {
			files: map[string]string{"Makefile": "migrate-dry-run:\n\ttrue\nmigrate-up:\n\t./migrate\n", ".env": "DIRECT_URL=postgres://me:hunter2@ADDR/shop\n"},
			says:  []string{"Set-up Server node server.js Workers none", "Schema make migrate-up (found in the project)"},
			saves: []string{`command: "make migrate-up"`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f.test(t)
		})
	}
}
