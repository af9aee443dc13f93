package quick

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
)

// bookings is a part of a target file. Only the seats are work.
const bookings = "request: {path: /bookings, body: '{}'}\nnot_compared: [guards, known, wishes]\n"

// limitCase is a course with one kind of limit.
type limitCase struct {
	kind    string
	room    int // for different requests and their jobs. Duplicates begin with room for one
	refusal int
	place   string
}

var kindsOfLimits = []limitCase{
	{"number", 100_000, http.StatusGone, "seats.left"},
	{"rows", 14, http.StatusGone, "seats"},
	{"array", 14, http.StatusGone, "the length of seats.guests"},
	{"pool", 14, http.StatusGone, "the pool of seats"},
}

// TestLimits crosses the kinds of limits with who races for them. To run a part: -run Limits/KIND/RACERS/MISTAKE.
// The tag live adds the jobs.
func TestLimits(t *testing.T) {
	t.Parallel()
	inJSON := limitCase{"json", 5000, http.StatusGone, "seats.hall.taken"}
	quota := limitCase{"rows", 40, http.StatusTooManyRequests, "seats"}
	runLimits(t, "requests", checksOnce, append([]limitCase{quota, inJSON}, kindsOfLimits...))
	runLimits(t, "duplicates", forgetsGuest, kindsOfLimits)
}

func runLimits(t *testing.T, racers, broken string, cases []limitCase) {
	var running errgroup.Group
	running.SetLimit(max(*rowsAtOnce, 1))
	for _, c := range cases {
		for _, mistake := range []string{"none", broken} {
			running.Go(func() error {
				name := fmt.Sprintf("%s-%d/%s/%s", c.kind, c.refusal, racers, mistake)
				t.Run(name, func(t *testing.T) { c.check(t, racers, mistake) })
				return nil
			})
		}
	}
	_ = running.Wait() // the subtests report
}

func (c limitCase) check(t *testing.T, racers, mistake string) {
	only := []string{"compete"}
	lines := bookings + "rewind: stores\n"
	switch racers {
	case "duplicates":
		lines += "key: {in: none}\n"
		c.room, only = 1, nil // only a whole test owes that trial
	case "jobs":
		lines += "effects_within: 3s\n" // the job takes 10 ms, but a busy machine may stall its process for a second
	}
	got := test(t, c.load(t, lines, racers, mistake), only...)
	switch mistake {
	case forgetsGuest:
		got.wants(t, verdict.ExitInconclusive)
		wantInSummary(t, got, "a retry did the work again when the test made room in "+c.place)
	case checksOnce:
		got.wants(t, verdict.ExitViolated, "serializable")
	default:
		got.wants(t, verdict.ExitHeld)
		left := strings.Join(got.Result().Judge().NotChecked, "\n")
		if racers == "jobs" && !strings.Contains(left, "apart from their changes to "+c.place) {
			t.Errorf("the result does not say that the jobs have raced for %s:\n%s", c.place, left)
		}
	}
}

func (c limitCase) load(t *testing.T, lines, racers, mistake string) target.Target {
	t.Helper()
	env := fmt.Sprintf("SEATS: %s, ROOM: '%d', REFUSAL: '%d', RACERS: %s, MISTAKE: %s", c.kind, c.room, c.refusal, racers, mistake)
	return load(t, fmt.Sprintf("version: %d\nstores: {ROWS: memory-rows}\n", target.Version)+lines, env)
}

// wantInSummary finds a text wherever the lines of the summary break.
func wantInSummary(t *testing.T, got tested, want string) {
	t.Helper()
	if !strings.Contains(strings.Join(strings.Fields(got.summary), " "), want) {
		t.Errorf("the result lacks %q:\n%s", want, got.summary)
	}
}

func TestAGuestWithAnotherNameRacesForTheLastSeat(t *testing.T) {
	t.Parallel()
	const lines = "key: {in: none}\nrequest: {path: /bookings, body: {guest: ann}}\nnot_compared: [guards]\n"
	course := limitCase{kind: "number", room: 1, refusal: http.StatusGone}
	test(t, course.load(t, lines, "requests", checksOnce), "compete").wants(t, verdict.ExitViolated, "serializable")
}

func TestADuplicateThatALimitRefusesIsAskedAbout(t *testing.T) {
	t.Parallel()
	course := limitCase{kind: "number", room: 100_000, refusal: http.StatusGone}
	got := test(t, course.load(t, bookings, "requests", looksLate))
	got.wants(t, verdict.ExitInconclusive)
	wantInSummary(t, got, "Its duplicate was then refused like a new request")
}

func TestTheRefusalOfALimitIsNotRecommendedForRetries(t *testing.T) {
	t.Parallel()
	course := limitCase{kind: "number", room: 1, refusal: http.StatusPaymentRequired}
	got := test(t, course.load(t, bookings, "requests", looksLate), "compete")
	wantInSummary(t, got, "a new request for which nothing is left gets the same answer")
	for _, q := range got.Result().Judge().Questions {
		for _, fix := range q.Fixes {
			if fix.Recommended {
				t.Errorf("the test recommends %s", fix.Line())
			}
		}
	}
}

// The controls fill the small quota, and later stages the larger one.
func TestAQuotaThatRefusesNoRequestLeadsToRewinds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		room int
		body string
		only []string
	}{
		"small":                {4, "{}", []string{"explore"}},
		"larger among choices": {30, "{hall: '{{choice:east|west}}'}", nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			course := limitCase{kind: "json", room: c.room, refusal: http.StatusCreated}
			lines := "request: {path: /bookings, body: " + c.body + "}\nnot_compared: [guards]\n"
			shop := course.load(t, lines, "requests", "none")
			var mu sync.Mutex
			var told string
			o := stages.Options{Target: shop, File: shop.File(), Out: filepath.Join(t.TempDir(), "test"), Seed: 1, Only: c.only}
			o.Tell = func(line string) {
				mu.Lock()
				defer mu.Unlock()
				told += " " + strings.Join(strings.Fields(line), " ")
			}
			got := must(must(stages.New(o))(t).Run(t.Context()))(t)
			if got.Exit() != verdict.ExitHeld || !strings.Contains(told, "new ones no longer change seats.hall.taken") {
				t.Errorf("exit code %d after %q, want a pass that rewinds because of the quota", got.Exit(), told)
			}
		})
	}
}
