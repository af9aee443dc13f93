package quick

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/memory"
	"github.com/idemstorm/idemstorm/harness/target"
)

var spellingSeed = flag.Uint64("spellings", 1, "the seed that combines the spellings of one service")

// The ways to spell the same data.
var (
	stockSpellings = map[string]string{
		"column": `{"left":%d,"at":%s}`,
		"json":   `{"seats":{"left":%d},"at":%s}`,
		"text":   `{"seats":"{\"left\":%d}","at":%s}`,
	}
	timeSpellings = map[string]func(time.Time) string{
		"iso":    func(at time.Time) string { return strconv.Quote(at.UTC().Format(time.RFC3339Nano)) },
		"millis": func(at time.Time) string { return fmt.Sprint(at.UnixMilli()) },
	}
	idSpellings = map[string]func(next int) any{
		"number": func(next int) any { return next },
		"uuid":   func(int) any { return uuid.NewString() },
	}
	bodySpellings = map[string]string{
		"json":      "body: {count: 3}",
		"form":      "form: {count: '3'}",
		"multipart": "form: {count: '3'}, headers: {Content-Type: multipart/form-data}",
	}
)

var seatsLeft = regexp.MustCompile(`left\W+?(-?\d+)`)

// sellTickets takes some seats once for each key, in the spellings that the variables STOCK, TIME and ID name. It tries
// again if the stock has changed meanwhile. Each mistake then leaves out one of its two checks.
func (s *shop) sellTickets(w http.ResponseWriter, r *http.Request) {
	const seats = 90_000
	var asked struct{ Count int }
	asked.Count, _ = strconv.Atoi(r.FormValue("count"))
	_ = json.NewDecoder(r.Body).Decode(&asked) // a form has left no body
	key := r.Header.Get("Idempotency-Key")
	if asked.Count < 1 || key == "" {
		http.Error(w, "no count, or no key", http.StatusBadRequest)
		return
	}
	for try := range 100 {
		stock, err := s.rows.Do(command(memory.Get, "shows", "gala", nil))
		if err != nil {
			break
		}
		known, err := s.rows.Do(command(memory.Get, "keys", key, nil))
		if err != nil {
			break
		}
		if known.Found != nil && (try == 0 || s.mistake != "checks-key-once") {
			w.WriteHeader(http.StatusCreated)
			return
		}
		left := seats
		if found := seatsLeft.FindSubmatch(stock.Found); found != nil {
			left, _ = strconv.Atoi(string(found[1]))
		}
		if left < asked.Count && (try == 0 || s.mistake != "checks-stock-once") {
			http.Error(w, "sold out", http.StatusGone)
			return
		}
		now, id := timeSpellings[os.Getenv("TIME")](time.Now()), idSpellings[os.Getenv("ID")](seats-left+1)
		take := command(memory.Put, "shows", "gala", nil)
		take.Was, take.Row = stock.Found, fmt.Appendf(nil, stockSpellings[os.Getenv("STOCK")], left-asked.Count, now)
		ticket := command(memory.Insert, "tickets", fmt.Sprint(id), map[string]any{"id": id, "count": asked.Count, "at": json.RawMessage(now)})
		reply, err := s.rows.Do(take, ticket, command(memory.Put, "keys", key, map[string]string{"key": key}))
		if err != nil {
			break
		}
		if !reply.Refused {
			w.WriteHeader(http.StatusCreated)
			return
		}
	}
	http.Error(w, "try again", http.StatusServiceUnavailable)
}

// Each handler meets each spelling. The seed says which spellings come together.
func TestNoSpellingChangesAVerdict(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(*spellingSeed, 0))
	for _, c := range []struct {
		mistake string
		stages  []string
		exit    int
		failed  []string
	}{
		{"none", []string{"explore", "compete"}, verdict.ExitHeld, nil},
		{"checks-key-once", []string{"explore"}, verdict.ExitViolated, []string{"at-most-once"}},
		{"checks-stock-once", []string{"compete"}, verdict.ExitViolated, []string{"serializable"}},
	} {
		times, ids, bodies := shuffled(random, timeSpellings), shuffled(random, idSpellings), shuffled(random, bodySpellings)
		for n, stock := range shuffled(random, stockSpellings) {
			at, id, body := times[n%len(times)], ids[n%len(ids)], bodies[n%len(bodies)]
			t.Run(strings.Join([]string{c.mistake, stock, at, id, body}, "/"), func(t *testing.T) {
				t.Parallel()
				lines := fmt.Sprintf("version: %d\nstores: {ROWS: memory-rows}\nrequest: {path: /tickets, %s}\n", target.Version, bodySpellings[body])
				env := fmt.Sprintf("MISTAKE: %s, STOCK: %s, TIME: %s, ID: %s", c.mistake, stock, at, id)
				test(t, load(t, lines, env), c.stages...).wants(t, c.exit, c.failed...)
			})
		}
	}
}

func shuffled[V any](random *rand.Rand, spellings map[string]V) []string {
	names := slices.Sorted(maps.Keys(spellings))
	random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names
}
