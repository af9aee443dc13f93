package reports

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// sampleComparison has a trend of every kind.
func sampleComparison() verdict.Comparison {
	a, b := cleanRun(), violatedRun()
	a.Verdict.Findings[6].Status, b.Verdict.Findings[3].Status = result.Violated, result.Inconclusive
	b.Verdict.Findings[6].Status, b.Verdict.Findings[7].Status = result.Held, result.Held
	b.Verdict.Doubts = []string{"the generator was late"}
	return verdict.Compare(
		verdict.Side{Name: "runs/monday", Run: a, Latency: scattered(1, 10, 10, 10)},
		verdict.Side{Name: "runs/today", Run: b, Latency: scattered(2, 11, 40, 2)}, nil, verdict.Noise)
}

// scattered are response times around three medians in milliseconds, the same for the same seed.
func scattered(seed uint64, medians ...float64) *stats.Set {
	random := rand.New(rand.NewPCG(seed, 0))
	set := &stats.Set{}
	r := set.Recorder()
	for i, group := range []string{stats.All, "order fresh", "order replay"} {
		for range 500 {
			r.Record(stats.Series{Group: group, Kind: stats.Response}, dms(medians[i]*(0.5+random.ExpFloat64()*0.7)))
		}
	}
	r.Flush()
	return set
}

// sampleFound are runs of some days, one without a report and one that cannot be read.
func sampleFound() []html.RunEntry {
	var out []html.RunEntry
	for i, run := range []verdict.Run{cleanRun(), violatedRun(), cleanRun(), gateRun(), cleanRun()} {
		run.Latency = append(run.Latency, sampleSeries(stats.All, stats.Response, 6400, 3+float64(i*i%4)))
		run.Started = time.Date(2026, 3, 10+i, 8, 0, 0, 0, time.UTC)
		out = append(out, html.RunEntry{Dir: run.Started.Format(time.DateOnly) + "/race", Run: run, Report: i != 2})
	}
	return append(out, html.RunEntry{Dir: "broken <b>", Err: errors.New("read run.json: not a whole run.json")})
}

func TestComparisonAndOverviewAreShownAsBefore(t *testing.T) {
	list := []verdict.Comparison{sampleComparison()}
	var page, text, overview bytes.Buffer
	if err := errors.Join(html.WriteComparison(&page, list), terminal.WriteComparisonText(&text, terminal.Terminal{}, list), html.WriteOverview(&overview, sampleFound())); err != nil {
		t.Fatal(err)
	}
	compare(t, "comparison.html", page.String())
	compare(t, "comparison.txt", text.String())
	compare(t, "overview.html", overview.String())
}

func TestAComparisonFitsItsTerminal(t *testing.T) {
	for _, width := range []int{60, 100} {
		var b bytes.Buffer
		if err := terminal.WriteComparisonText(&b, terminal.Terminal{Width: width}, []verdict.Comparison{sampleComparison()}); err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(b.String()) {
			if n := len([]rune(strings.TrimRight(line, "\n"))); n > width {
				t.Errorf("%d columns: %q", n, line)
			}
		}
	}
}

func TestAnOverviewShowsTheNewestRunFirstAndWhatCouldNotBeRead(t *testing.T) {
	var b bytes.Buffer
	if err := html.WriteOverview(&b, sampleFound()); err != nil {
		t.Fatal(err)
	}
	text := b.String()
	newer, older := strings.Index(text, "./2026-03-14/race/report.html"), strings.Index(text, "./2026-03-12/race/run.json")
	if newer < 0 || older < 0 || newer > older {
		t.Errorf("the newest at %d, an older one without a report at %d", newer, older)
	}
	if !strings.Contains(text, "<code>broken &lt;b&gt;</code> read run.json") {
		t.Error("the run that could not be read is not listed")
	}
}
