package trials

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"text/template"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

//go:embed races.md
var racesText string

var racesPage = template.Must(template.New("races").Parse(racesText))

// Races is the record of a list of services whose requests were explored.
type Races struct {
	About   string // Markdown that the page begins with
	Command string // that writes the page
	Lines   []RaceLine
}

// RaceLine shows the runs of one service.
type RaceLine struct {
	Name           string
	Runs, Good     int
	Because        string // what is wrong with the service; may begin with an issue such as knex/knex#3538
	Counterexample string // of the first run, drawn as text

	results []Result
	luck    search.Luck
}

// NewRaces makes the lines from the results of trials, in the order of the trials.
func NewRaces(trials []Trial, results []Result) (lines []RaceLine, err error) {
	at := map[string]int{}
	for _, t := range trials {
		if _, known := at[t.Name]; !known {
			at[t.Name] = len(lines)
			lines = append(lines, RaceLine{Name: t.Name, Because: t.Because})
		}
	}
	slices.SortStableFunc(results, func(a, b Result) int { return int(a.Seed) - int(b.Seed) })
	for _, r := range results {
		line := &lines[at[r.Name]]
		line.Runs++
		line.results = append(line.results, r)
		line.luck.Attempts += r.Luck.Attempts
		line.luck.Hits += r.Luck.Hits
		if r.Right {
			line.Good++
		}
		if s := r.Orders.Schedule; s != nil && line.Counterexample == "" {
			var text bytes.Buffer
			if err := writePlainSchedule(&text, s); err != nil {
				return nil, err
			}
			line.Counterexample = text.String()
		}
	}
	return lines, nil
}

// generated matches what differs in each run and tells a reader nothing: UUIDs, and the ids of traces.
var generated = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}|,"trace":"[0-9a-f]*"`)

// writePlainSchedule draws a schedule without generated texts.
func writePlainSchedule(w io.Writer, s *schedule.Schedule) error {
	data, err := json.Marshal(s)
	if err != nil {
		return err
	}
	data = generated.ReplaceAllFunc(data, func(found []byte) []byte {
		if found[0] == ',' {
			return nil
		}
		return []byte("…")
	})
	var readable schedule.Schedule
	if err := json.Unmarshal(data, &readable); err != nil {
		return err
	}
	return terminal.WriteSchedule(w, &readable)
}

// Write writes the record in Markdown.
func (r Races) Write(w io.Writer) error { return racesPage.Execute(w, r) }

var issueForm = regexp.MustCompile(`^([\w.-]+/[\w.-]+)#(\d+)`)

// Known links to the public issue.
func (l RaceLine) Known() string {
	issue := issueForm.FindStringSubmatch(l.Because)
	if issue == nil {
		return "–"
	}
	return fmt.Sprintf("[%s](https://github.com/%s/issues/%s)", issue[0], issue[1], issue[2])
}

// Summary is what is wrong with the service, in a sentence with a link to the issue.
func (l RaceLine) Summary() string {
	text := l.Because
	if issue := issueForm.FindString(text); issue != "" {
		text = l.Known() + strings.TrimPrefix(text, issue)
	}
	return text + "."
}

// Verdict is the verdict of most runs.
func (l RaceLine) Verdict() string {
	count, best := map[string]int{}, ""
	for _, r := range l.results {
		text := "passed"
		switch {
		case r.Err != nil:
			text = "failed"
		case len(r.Violated) > 0:
			text = "failed: " + strings.Join(r.Violated, ", ")
		case !r.Right:
			text = "inconclusive"
		case r.Orders.Next != nil: // there was no time for all schedules
			text = fmt.Sprintf("passed with at most %d preemptions", r.Orders.Preemptions)
		}
		if count[text]++; count[text] > count[best] {
			best = text
		}
	}
	return best
}

// ScheduleCount is the median number of schedules until the violation, or of all if there is none.
func (l RaceLine) ScheduleCount() int {
	var numbers []int
	for _, r := range l.results {
		numbers = append(numbers, cmp.Or(r.Orders.First, r.Orders.Schedules))
	}
	return median(numbers)
}

// Time shows the median and the longest time until the violation, or of the whole search if there is none.
func (l RaceLine) Time() string {
	var times []time.Duration
	for _, r := range l.results {
		times = append(times, cmp.Or(r.Orders.FirstAfter, r.Orders.Took))
	}
	middle := median(times) // sorts them
	return fmt.Sprintf("%.2f s (%.2f s)", middle.Seconds(), slices.Max(append(times, 0)).Seconds())
}

// LuckText shows how often the requests break the invariant if nothing controls them.
func (l RaceLine) LuckText() string {
	if l.luck.Attempts == 0 {
		return "–"
	}
	return fmt.Sprintf("%d of %d", l.luck.Hits, l.luck.Attempts)
}

// Link leads to the counterexample on the same page.
func (l RaceLine) Link() string {
	if l.Counterexample == "" {
		return "–"
	}
	return "[below](#" + strings.ReplaceAll(strings.ToLower(l.Name), ".", "") + ")"
}
