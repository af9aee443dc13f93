//go:build live

package capture_test

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

const debits = 10_000

func timed(f func()) time.Duration {
	start := time.Now()
	f()
	return time.Since(start)
}

// median is in milliseconds.
func median(times []time.Duration) float64 {
	return slices.Sorted(slices.Values(times))[len(times)/2].Seconds() * 1000
}

// sized is a store of some size, and a function that changes 10,000 of its rows.
type sized struct {
	options setup
	debit   func()
}

// judgeDebits takes the changes for those of one operation less, so that one debit is too many.
func judgeDebits(b *testing.B, changes []effect.Change) {
	controls := []effect.Window{
		{Kind: effect.Fresh, Changes: changes[:1]}, {Kind: effect.Repetition}, {Kind: effect.Fresh, Changes: changes[1:2]},
	}
	tested := effect.Window{Kind: effect.Tested, Changes: changes, Operations: effect.Operations{Done: debits - 1}}
	if found := effect.Classify(effect.Facts{Controls: controls}).Compare(tested); len(found.Effects()) != 1 {
		b.Fatalf("the double debit was not found: %+v", found)
	}
}

// compareSizes takes turns between two stores, so that other work on the machine affects both.
func compareSizes(b *testing.B, small, large sized) {
	var opens, reads [2][]time.Duration
	var live [2]uint64
	var memory runtime.MemStats
	for b.Loop() {
		for i, s := range []sized{small, large} {
			var r recorder
			opens[i] = append(opens[i], timed(func() { r = record(b, s.options) }))
			s.debit()
			start := time.Now()
			changes := r.read()
			judgeDebits(b, changes)
			if reads[i] = append(reads[i], time.Since(start)); len(changes) != debits {
				b.Fatalf("%d changes, want %d", len(changes), debits)
			}
			runtime.GC()
			runtime.ReadMemStats(&memory)
			runtime.KeepAlive(changes)
			live[i] = max(live[i], memory.HeapAlloc)
			check(b, r.Remove(b.Context()))
			check(b, r.Close(b.Context()))
		}
	}
	for i, size := range []string{"small", "large"} {
		b.ReportMetric(median(opens[i]), size+"-open-ms")
		b.ReportMetric(median(reads[i]), size+"-read-ms")
		b.ReportMetric(float64(live[i])/(1<<20), size+"-live-MiB")
	}
	b.ReportMetric(float64(memory.HeapSys)/(1<<20), "peak-heap-MiB")
	b.ReportMetric((median(opens[1])+median(reads[1]))/(median(opens[0])+median(reads[0])), "large/small")
}

func BenchmarkUntouchedRows(b *testing.B) {
	beside := func(untouched int) sized {
		db := connect(b, newPostgres(b)).do(fmt.Sprintf(`CREATE TABLE a AS SELECT id, 1000 AS cents
			FROM generate_series(1, %d) AS id; ALTER TABLE a ADD PRIMARY KEY (id)`, debits+untouched))
		return sized{setup{Stores: evidence.Stores{SQL: db.dsn}}, func() {
			db.do(fmt.Sprintf(`DO $$ BEGIN FOR i IN 1..%d LOOP
				UPDATE a SET cents = cents - 1 WHERE id = i; COMMIT; END LOOP; END $$`, debits))
		}}
	}
	compareSizes(b, beside(100_000), beside(1_000_000))
}

func BenchmarkRedisKeys(b *testing.B) {
	among := func(keys int) sized {
		_, client, o := newRedis(b)
		const script = `for i = 1, ARGV[1] do redis.call('DECR', 'balance:' .. i) end return 0`
		check(b, client.Eval(b.Context(), script, nil, keys).Err())
		return sized{o, func() { check(b, client.Eval(b.Context(), script, nil, debits).Err()) }}
	}
	compareSizes(b, among(25_000), among(250_000))
}

// BenchmarkSmallTransaction also times the Read after each transaction, in the first and in the last tenth.
func BenchmarkSmallTransaction(b *testing.B) {
	for name, create := range map[string]func(testing.TB) string{"PostgreSQL": newPostgres, "MySQL": newMySQL} {
		b.Run(name, func(b *testing.B) {
			const schema = `CREATE TABLE a (id int PRIMARY KEY, cents int); INSERT INTO a VALUES (1, 0);
				CREATE TABLE orders (id serial PRIMARY KEY, item text)`
			sessions := []session{connect(b, create(b)).do(schema), connect(b, create(b)).do(schema)}
			r := sessions[1].record()
			var writes [2][]time.Duration
			var reads []time.Duration
			for b.Loop() {
				for i, db := range sessions {
					writes[i] = append(writes[i], timed(func() {
						db.do(`BEGIN`).do(`INSERT INTO orders (item) VALUES ('book')`)
						db.do(`UPDATE a SET cents = cents - 1 WHERE id = 1`).do(`COMMIT`)
					}))
				}
				reads = append(reads, timed(func() { r.read() }))
			}
			tenth := len(reads)/10 + 1
			b.ReportMetric(median(writes[0]), "plain-ms")
			b.ReportMetric(median(writes[1]), "captured-ms")
			b.ReportMetric(median(reads[:tenth]), "early-read-ms")
			b.ReportMetric(median(reads[len(reads)-tenth:]), "late-read-ms")
		})
	}
}
