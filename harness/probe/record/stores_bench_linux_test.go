//go:build live

package record

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// BenchmarkRecording records 30 routes beside 50,000 and beside 500,000 rows, in turns. Each request changes a row of
// the large table, and adds one. It has no service and no test runner, whose time would hide that of the recorder.
func BenchmarkRecording(b *testing.B) {
	const routes, mostRatio, mostMiB = 30, 2, 1024
	for _, kind := range []string{"postgres", "mysql"} {
		b.Run(kind, func(b *testing.B) {
			small, large := recorderBeside(b, kind, 50), recorderBeside(b, kind, 500)
			var tookSmall, tookLarge time.Duration
			for route := range routes {
				tookSmall += small(route)
				tookLarge += large(route)
			}
			var usage syscall.Rusage
			succeed(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
			ratio, peak := float64(tookLarge)/float64(tookSmall), float64(usage.Maxrss>>10)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(tookSmall.Seconds(), "s-50k")
			b.ReportMetric(tookLarge.Seconds(), "s-500k")
			b.ReportMetric(ratio, "ratio")
			b.ReportMetric(peak, "peak-MiB")
			if ratio > mostRatio || peak > mostMiB {
				b.Errorf("a ratio of %.1f and %.0f MiB; want at most %d and %d", ratio, peak, mostRatio, mostMiB)
			}
		})
	}
}

func succeed(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// recorderBeside makes the first copy of a database. The function records one route.
func recorderBeside(b *testing.B, kind string, thousands int) func(route int) time.Duration {
	ctx, file := b.Context(), filepath.Join(b.TempDir(), "idemstorm.yaml")
	succeed(b, os.WriteFile(file, []byte("version: 6\nstart: {command: ['true', '{{data_dir}}']}\nrequest: {path: /pay}\n"), 0o600))
	described, err := target.Load(file)
	succeed(b, err)
	bed, err := testbed.Prepare(ctx, testbed.Options{Target: described, Dir: b.TempDir(), Lazy: true})
	succeed(b, err)
	b.Cleanup(func() { succeed(b, bed.Close(context.Background())) })
	named, err := bed.Attach(ctx, kind, drivers.All[slices.IndexFunc(drivers.All, func(d store.Driver) bool { return d.Name == kind })])
	succeed(b, err)
	database := store.As[store.Executor](named)
	const thousand = "(WITH RECURSIVE g (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM g WHERE n < 999) SELECT n FROM g)"
	succeed(b, database.Execute(ctx, fmt.Sprintf(`CREATE TABLE invoices (id int PRIMARY KEY, cents int, note text);
		INSERT INTO invoices SELECT a.n * 1000 + b.n, 9, repeat('x', 80) FROM %s AS a, %[1]s AS b WHERE a.n < %d`, thousand, thousands)))

	began := time.Now()
	followed := followStores(ctx, bed)
	b.Cleanup(func() { followed.close(context.Background()) })
	b.Logf("the first copy of %d,000 rows took %v", thousands, time.Since(began).Round(time.Millisecond))
	r := newRecorder(followed, Names{})
	return func(route int) time.Duration {
		began := time.Now()
		end := r.begin(ctx, Request{Method: http.MethodPost, Path: strings.Repeat("/pay", route+1), Header: http.Header{}})
		const work = "UPDATE invoices SET cents = 0 WHERE id = %d; INSERT INTO invoices VALUES (-1 - %[1]d, 9, '')"
		succeed(b, database.Execute(ctx, fmt.Sprintf(work, route)))
		end(answer{status: http.StatusOK})
		if len(r.Kept) != route+1 || len(r.Kept[route].Changes) != 2 || r.sizes.Bytes < thousands*1000*80 {
			b.Fatalf("route %d is not kept with its rows and its changes: %+v", route, r.result().Missed)
		}
		return time.Since(began)
	}
}
