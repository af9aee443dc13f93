package quick

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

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
	lines := fmt.Sprintf("version: %d\nstores: {ROWS: memory-rows}\nrewind: stores\n", target.Version) +
		"request: {path: /bookings, body: '{}'}\nnot_compared: [guards, known, wishes]\n"
	switch racers {
	case "duplicates":
		lines += "key: {in: none}\n"
		c.room, only = 1, nil // only a whole test owes that trial
	case "jobs":
		lines += "effects_within: 3s\n" // the job takes 10 ms, but a busy machine may stall its process for a second
	}
	env := fmt.Sprintf("SEATS: %s, ROOM: '%d', REFUSAL: '%d', RACERS: %s, MISTAKE: %s", c.kind, c.room, c.refusal, racers, mistake)
	got := test(t, load(t, lines, env), only...)
	switch mistake {
	case forgetsGuest:
		got.wants(t, verdict.ExitInconclusive)
		want := "a retry did the work again when the test made room in " + c.place
		if !strings.Contains(strings.Join(strings.Fields(got.summary), " "), want) {
			t.Errorf("the result lacks %q:\n%s", want, got.summary)
		}
	case checksOnce:
		got.wants(t, verdict.ExitViolated, "serializable")
	default:
		got.wants(t, verdict.ExitHeld)
	}
}
