//go:build live

package drivers

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
)

// BenchmarkRewind undoes a small request: two new rows and a changed one, or one message or call. A store of rows is
// measured beside a thousand and beside a million of them, in turns. The figures are medians.
func BenchmarkRewind(b *testing.B) {
	const longest, mostRatio = 20, 2 // for PostgreSQL and Redis
	for _, d := range All {
		b.Run(d.Name, func(b *testing.B) {
			rounds := []func() float64{rewindRound(b, d, 1)}
			if fillers[d.Name] != nil {
				rounds = append(rounds, rewindRound(b, d, 1000))
			}
			took := make([][]float64, len(rounds))
			for b.Loop() {
				for i, round := range rounds {
					took[i] = append(took[i], round())
				}
			}
			median := func(all []float64) float64 { slices.Sort(all); return all[len(all)/2] }
			b.ReportMetric(0, "ns/op")
			if b.ReportMetric(median(took[0]), "ms"); len(took) == 1 {
				return
			}
			small, large := median(took[0]), median(took[1])
			b.ReportMetric(large, "ms-million")
			b.ReportMetric(large/small, "ratio")
			if (d.Name == "postgres" || d.Name == "redis") && (max(small, large) > longest || large/small > mostRatio) {
				b.Errorf("%.1f ms and %.1f ms; want at most %d ms, and a ratio of at most %d", small, large, longest, mostRatio)
			}
		})
	}
}

// rewindRound starts a store. The function sends a request, and returns the milliseconds of its rewind.
func rewindRound(b *testing.B, d store.Driver, thousands int) func() float64 {
	bed := open(b, d, clients[d.Name])
	check(b, bed.recorder.Remove(b.Context()))
	url := bed.routes[server].URL()
	request := func() { check(b, bed.write(b.Context(), url, 1)) }
	if fill := fillers[d.Name]; fill != nil {
		request = fill(b, d.Name, url, thousands)
	}
	began := time.Now()
	saved := bed.checkpoint(b)
	b.Logf("the checkpoint took %v", time.Since(began).Round(time.Millisecond))
	return func() float64 {
		request()
		began := time.Now()
		_, err := saved.Rewind(b.Context())
		check(b, err)
		return time.Since(began).Seconds() * 1000
	}
}

var fillers = map[string]func(b *testing.B, driver, url string, thousands int) (request func()){
	"postgres": fillSQL, "mysql": fillSQL, "sqlite": fillSQL, "redis": fillRedis, "mongodb": fillMongo,
}

func fillSQL(b *testing.B, driver, url string, thousands int) func() {
	s := connectSQL(b, driver, url)
	s.do("CREATE TABLE invoices (id int PRIMARY KEY, cents int)",
		fmt.Sprintf("INSERT INTO invoices SELECT a.n * 1000 + b.n, 9 FROM %s AS a, %[1]s AS b WHERE a.n < %d", thousand, thousands))
	return func() {
		s.do("UPDATE invoices SET cents = 0 WHERE id = 7", "INSERT INTO invoices VALUES (-1, 9)", "INSERT INTO orders VALUES (1)")
	}
}

func fillRedis(b *testing.B, _, url string, thousands int) func() {
	o, err := goredis.ParseURL(url)
	check(b, err)
	c := goredis.NewClient(o)
	b.Cleanup(func() { _ = c.Close() })
	for n := range thousands {
		check(b, c.Eval(b.Context(), "for i = 1, 1000 do redis.call('SET', ARGV[1] .. ':' .. i, 9) end return 0", nil, n).Err())
	}
	return func() { check(b, c.MSet(b.Context(), "0:7", 0, "refund", 9, "key", 1).Err()) }
}

func fillMongo(b *testing.B, _, url string, thousands int) func() {
	c, err := evidence.OpenMongo(url)
	check(b, err)
	b.Cleanup(func() { _ = c.Disconnect(context.Background()) })
	invoices, must := c.Database("shop").Collection("invoices"), func(_ any, err error) { check(b, err) }
	for n := range thousands {
		var some []bson.M
		for i := range 1000 {
			some = append(some, bson.M{"_id": n*1000 + i, "cents": 9})
		}
		must(invoices.InsertMany(b.Context(), some))
	}
	return func() {
		must(invoices.UpdateByID(b.Context(), 7, bson.M{"$set": bson.M{"cents": 0}}))
		must(invoices.InsertOne(b.Context(), bson.M{"_id": -1}))
		must(c.Database("shop").Collection(place).InsertOne(b.Context(), bson.M{"_id": 1}))
	}
}
