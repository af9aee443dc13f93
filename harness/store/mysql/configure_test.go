package mysqlstore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestTheTagOfMariaDBDecidesItsSnapshotIsolation(t *testing.T) {
	for tag, want := range map[string]string{"10": "OFF", "10.11": "OFF", "11.4": "OFF", "11.8": "ON", "11": "ON", "12": "ON", "": "ON"} {
		given := store.Settings{Image: "mariadb", Version: tag}
		usual, _ := variablesOf(given)
		given.Values = map[string]string{"skip_" + snapshotIsolation: ""}
		stated, _ := variablesOf(given)
		if usual[snapshotIsolation] != want || stated[snapshotIsolation] != "OFF" {
			t.Errorf("%q: got %v, and with the option %v", tag, usual, stated)
		}
	}
}
