package observe

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
)

func TestTheRecordsOfBundledLibrariesAreToldFromThoseOfTheService(t *testing.T) {
	key := func(name, value string) effect.Change {
		return effect.Change{Store: effect.Redis, Table: "Redis", Row: name, New: []byte(value)}
	}
	row := func(table, value string) effect.Change {
		return effect.Change{Store: effect.Postgres, Table: table, New: []byte(value)}
	}
	message := func(table string) effect.Change {
		return effect.Change{Store: effect.Messages, Table: table, New: []byte(`{"payload": "payouts"}`)}
	}
	const id, warning = "0123456789abcdef01234567", `{"id": 1, "type": "a", "message": "b", "data": null, "created_on": "c"}`
	for _, c := range []struct {
		library, found string
		own, others    []effect.Change
	}{
		{
			"Sidekiq", "default",
			[]effect.Change{
				key("j|20261229|6:0", `{"Pay|p": "1", "Pay|ms": "7"}`), key("Shop::Pay-29-06:0", `{"value": "a"}`), // 7.3
				key("j|261229|6:00", `{"Pay|f": "1"}`), key("h|Pay-29-6:0", `{"value": "a"}`), // 8.1
				key("it-"+id, `{"ex": "1", "c": "3", "rt": "0.1"}`), key("it-"+id, `{"cancelled": "1"}`),
			},
			[]effect.Change{key("j|20261229|6:0", `{"paid": "9"}`), key("paid-29-06:0", `{"value": "9"}`), key("it-"+id, `{"value": "9"}`)},
		},
		{
			"BullMQ", "bull:pay",
			[]effect.Change{key("bull:pay:7:processed", `{"bull:quote:8": "30"}`), key("bull:pay:7:failed", `{"bull:quote:8": "no"}`)},
			[]effect.Change{key("bull:pay:7:processed", `{"value": "9"}`), key("shop:7:processed", `{"bull:quote:8": "30"}`)},
		},
		{
			"pg-boss", "pgboss",
			[]effect.Change{
				row("pgboss.job_dependency", `{"child_name": "a", "child_id": 1, "parent_name": "b", "parent_id": 2}`),
				row("pgboss.warning", warning), message("NOTIFY pgboss_" + id),
			},
			[]effect.Change{row("warning", warning), row("job_dependency", `{"id": 1}`), message("NOTIFY payouts")},
		},
	} {
		all := joblib.Bundled()
		use := joblib.Use{Library: &all[slices.IndexFunc(all, func(l joblib.Library) bool { return l.Name == c.library })], Found: c.found}
		model := effect.Classify(effect.Facts{Declared: effect.Declared{JobRecords: RecordsOf([]joblib.Use{use})}})
		for i, change := range slices.Concat(c.own, c.others) {
			if want := i < len(c.own); model.IsJobRecord(change) != want {
				t.Errorf("%s %s %s is a record of %s: %v, want %v", change.Table, change.Row, change.New, c.library, !want, want)
			}
		}
	}
}
