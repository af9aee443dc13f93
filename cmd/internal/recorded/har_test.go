package recorded

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// entry is a request with a successful answer. Headers are "Name: value"; Set-Cookie belongs to the answer.
func entry(request, answer string, headers ...string) (e harEntry) {
	e.Request.Method, e.Request.URL, _ = strings.Cut(request, " ")
	e.Response.Status, e.Response.Content.Text = 200, answer
	for _, line := range headers {
		if name, value, _ := strings.Cut(line, ": "); name == "Set-Cookie" {
			e.Response.Headers = append(e.Response.Headers, harPair{name, value})
		} else {
			e.Request.Headers = append(e.Request.Headers, harPair{name, value})
		}
	}
	return e
}

func harOf(entries ...harEntry) string {
	text, _ := json.Marshal(map[string]any{"log": map[string]any{"entries": entries}})
	return string(text)
}

func fromHAR(t *testing.T, text string, s Service) (File, error) {
	return FromHAR(write(t, filepath.Join(t.TempDir(), "flow.har"), text), s)
}

func TestABeaconIsNotTakenForTheRequest(t *testing.T) {
	keyless := shop
	keyless.Key = noKey
	const page = "Origin: https://www.shop.invalid"
	ping := entry("POST https://shop.invalid/collect", "")
	ping.Kind = "ping"
	for _, entries := range [][]harEntry{
		{entry("POST http://127.0.0.1:1/pay", ""), entry("POST http://127.0.0.2:1/collect", "")},
		{entry("POST https://shop.invalid/pay", ""), ping},
		{entry("GET https://cdn.invalid/a.js", ""), entry("POST https://api.shop.invalid/pay", "", page), entry("POST https://ads.invalid/collect", "", page)},
		{entry("GET https://shop.invalid/", ""), entry("POST https://backend.invalid/pay", "")},
	} {
		f, err := fromHAR(t, strings.Replace(harOf(entries...), "/pay", "/pay/{{unique}}", 1), keyless)
		if got := load(t, f, err); got.Request.Path != "/pay/{{unique}}" || len(got.Setup) > 0 || !strings.Contains(f.Note, "/pay") {
			t.Errorf("%s:\n%s", f.Note, f.Text)
		}
	}
}

func TestNoCookieOfAnAnswerGoesStale(t *testing.T) {
	text := harOf(
		entry("GET https://shop.invalid/form", "", "Set-Cookie: csrf=hidden%3Dcsrf; Path=/"),
		entry("GET https://shop.invalid/list", `{"id": 7}`, "Cookie: unused=hidden-too"),
		entry("GET https://shop.invalid/list/7", ""),
		entry("POST https://shop.invalid/login", "", "Set-Cookie: a=1\nb=2", "Set-Cookie: sid=hidden-sid"),
		entry("POST https://shop.invalid/pay", "", "Idempotency-Key: 1", "X-Csrf: hidden=csrf", "Cookie: csrf=hidden%3Dcsrf; b=2; sid=hidden-sid"),
	)
	for _, text := range []string{text, inUTF16(text)} {
		f, err := fromHAR(t, text, shop)
		got := load(t, f, err)
		have := []any{got.Request.Headers, len(f.Variables)}
		for _, s := range got.Setup {
			have = append(have, s.Request.Path, s.Save["saved_csrf"])
		}
		if d := cmp.Diff([]any{map[string]string{"X-Csrf": "{{saved_csrf}}"}, 0, "/form", "cookie csrf", "/login", ""}, have); d != "" {
			t.Error(d)
		}
	}
}

// visit is a recording of so many lists of 100 products, and one order. 200 lists have 1.7 MB.
func visit(lists int) string {
	var entries []harEntry
	for n := range lists {
		var rows []string
		for i := range 100 {
			rows = append(rows, fmt.Sprintf(`{"id": "p%d_%d", "name": "Product %[2]d", "price": %[2]d, "sku": "S%[2]d"}`, n, i))
		}
		cookie := fmt.Sprintf("Cookie: visit=%d", n)
		entries = append(entries, entry(fmt.Sprintf("GET https://shop.invalid/lists/%d", n), "["+strings.Join(rows, ", ")+"]", cookie))
	}
	return harOf(append(entries, entry("POST https://shop.invalid/buy/p1_2", "", "Idempotency-Key: 1"))...)
}

func TestALongVisitKeepsOnlyWhatTheOrderNeeds(t *testing.T) {
	f, err := fromHAR(t, visit(20), shop)
	if got := load(t, f, err); len(got.Setup) != 1 || got.Setup[0].Save["saved_id"] != "2.id" || len(f.Variables) != 1 {
		t.Errorf("%s", f.Text)
	}
}

// Both ratios are near 10 if time and memory grow linearly, and near 100 if they grow with the square.
func BenchmarkARecordingOfTenTimesTheSize(b *testing.B) {
	var seconds, bytes [2]float64
	files := [2]string{write(b, filepath.Join(b.TempDir(), "a"), visit(200)), write(b, filepath.Join(b.TempDir(), "b"), visit(2000))}
	for b.Loop() {
		for i, file := range files {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			began := time.Now()
			if _, err := FromHAR(file, shop); err != nil {
				b.Fatal(err)
			}
			seconds[i] += time.Since(began).Seconds()
			runtime.ReadMemStats(&after)
			bytes[i] += float64(after.TotalAlloc - before.TotalAlloc)
		}
	}
	b.ReportMetric(seconds[1]/seconds[0], "time-ratio")
	b.ReportMetric(bytes[1]/bytes[0], "memory-ratio")
	if ratio := max(seconds[1]/seconds[0], bytes[1]/bytes[0]); ratio > 25 {
		b.Errorf("ten times the size costs %.0f times as much", ratio)
	}
}

func TestARecordingPastALimitIsRefused(t *testing.T) {
	objects := func(n int) string { return "[" + strings.Repeat("{},", n) + "{}]" }
	for _, entries := range []string{objects(mostEntries), `[{"request": {"headers": ` + objects(mostPairs) + "}}]"} {
		if _, err := fromHAR(t, `{"log": {"entries": `+entries+"}}", shop); !strings.Contains(fmt.Sprint(err), "more than the limit") {
			t.Error(err)
		}
	}
}
