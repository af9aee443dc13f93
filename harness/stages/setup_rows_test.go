package stages

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestTheSetUpSaysThatClicksMayShowADatabase(t *testing.T) {
	for more, says := range map[string]bool{
		"listen: true": true,
		"listen: true\nstores: {./app.db: sqlite}": false,
		"request: {path: /orders}":                 false,
	} {
		parsed, err := target.Parse("idemstorm.yaml", []byte("version: 6\nstart: {command: [server]}\n"+more))
		if err != nil {
			t.Fatal(err)
		}
		rows := strings.Join(storeRows(parsed), "\n")
		if strings.Contains(rows, "during the clicks") != says {
			t.Errorf("%q gives %q", more, rows)
		}
	}
}
