//go:build live

package live

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// Two commits at the same time would both pass the trigger that refuses, and no schedule shows that.
func TestADeferredTriggerIsInDoubtIfItWritesOrRefusesACommit(t *testing.T) {
	t.Parallel()
	tables, err := os.ReadFile("testdata/orders/schema.sql")
	if err != nil {
		t.Fatal(err)
	}
	const (
		unique = `IF (SELECT count(*) FROM shop_orders WHERE request_key = NEW.request_key) > 1 THEN RAISE 'twice'; END IF`
		writes = `UPDATE claims SET item = item WHERE request_key = NEW.request_key`
	)
	for name, c := range map[string]struct {
		way, table, body, declared string
		doubted                    bool
	}{
		"reads":     {inTransaction, "shop_orders", unique, "", false},
		"refuses":   {checkThenInsert, "shop_orders", unique, "", true},
		"writes":    {inTransaction, "shop_orders", writes, "", true},
		"unreached": {inTransaction, "archive", writes, "", false},
		"declared":  {inTransaction, "shop_orders", writes, "\nsafe_triggers: [late]", false},
	} {
		t.Run(name, func(t *testing.T) {
			schema := fmt.Sprintf(`%s CREATE FUNCTION late() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %s; RETURN NULL; END $$;
				CREATE TABLE archive (request_key text);
				CREATE CONSTRAINT TRIGGER late AFTER INSERT ON %s INITIALLY DEFERRED
				FOR EACH ROW EXECUTE FUNCTION late()`, tables, c.body, c.table)
			service := orders(t, inTransaction, c.way, "{file: schema.sql}", fmt.Sprintf("{sql: %q}%s", schema, c.declared))
			got := searchService(t, rig.Options{Target: service}, true)
			if !c.doubted {
				clean(t, got)
			} else if !slices.ContainsFunc(got.Open, func(why string) bool { return strings.Contains(why, "safe_triggers: [late]") }) {
				t.Errorf("%s: %q", got.Sentence(), got.Open)
			}
		})
	}
}
