package quick

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/memory"
	"github.com/idemstorm/idemstorm/harness/target"
)

// library is a part of the shop. Each of its routes needs one more rule of a test.
type library struct {
	rows    *memory.Client
	mistake string

	mu      sync.Mutex
	backlog []string // keys whose write has failed
	known   sync.Map // what a process remembers
}

// libraryRoute returns a status. An error makes it 503.
type libraryRoute func(l *library, key string, body libraryRequest) (int, error)

type libraryRequest struct {
	Reader string
	Number int `json:",omitempty"`
}

func init() {
	l := &library{rows: memory.NewClient(os.Getenv("ROWS")), mistake: os.Getenv("MISTAKE")}
	for path, route := range map[string]libraryRoute{
		"cards":    (*library).issueCard,
		"credits":  (*library).credit,
		"desk":     (*library).bookDesk,
		"fees":     (*library).chargeFee,
		"fines":    (*library).payFine,
		"loans":    (*library).lend,
		"notes":    (*library).takeNote,
		"renewals": (*library).renew,
		"returns":  (*library).takeBack,
		"threads":  (*library).openThread,
		"uses":     (*library).countUse,
		"visits":   (*library).catchUp,
	} {
		http.HandleFunc("POST /library/"+path, func(w http.ResponseWriter, r *http.Request) {
			var body libraryRequest
			_ = json.NewDecoder(r.Body).Decode(&body) // most routes need none
			status, err := route(l, r.Header.Get("Idempotency-Key"), body)
			if err != nil {
				status = http.StatusServiceUnavailable
			}
			w.WriteHeader(status)
		})
	}
	http.HandleFunc("POST /library/tickets", l.giveTicket)
}

// testLibrary runs some stages on a route. lines complete the target file, and env the variables of the shop.
func testLibrary(t *testing.T, route, lines, env string, only ...string) tested {
	t.Helper()
	return test(t, load(t, libraryFile(route)+lines, env), only...)
}

func libraryFile(route string) string {
	const form = "version: %d\nstores: {ROWS: memory-rows}\nrequest: {path: /library/%s, body: {reader: ann}}\n"
	return fmt.Sprintf(form, target.Version, route)
}

// wantsText checks the summary, wherever its lines break.
func (got tested) wantsText(t *testing.T, text string) {
	t.Helper()
	if !strings.Contains(strings.Join(strings.Fields(got.summary), " "), text) {
		t.Errorf("the result lacks %q:\n%s", text, got.summary)
	}
}

func keyed(key string) map[string]string { return map[string]string{"key": key} }

// issueCard ignores an error of the call after its commit. Any retry makes up for that call.
func (l *library) issueCard(key string, _ libraryRequest) (int, error) {
	_, err := l.rows.Do(command(memory.Insert, "cards", key, keyed(key)))
	if err == nil {
		_, _ = call("/transfers", key, fmt.Sprintf(`{"card": %q}`, key))
	}
	return http.StatusCreated, err
}

// chargeFee repeats its call as an SDK does. If that fails too, the fee counts as declined, although it may be paid.
func (l *library) chargeFee(key string, _ libraryRequest) (int, error) {
	reply, err := l.rows.Do(command(memory.Get, "declined", key, nil))
	if err != nil || reply.Found != nil {
		return http.StatusPaymentRequired, err
	}
	for range 2 {
		_, err = call("/transfers", key, fmt.Sprintf(`{"fee": %q}`, key))
		if err == nil {
			_, err = l.rows.Do(command(memory.Insert, "fees", key, keyed(key)))
			return http.StatusCreated, err
		}
	}
	_, err = l.rows.Do(command(memory.Insert, "declined", key, keyed(key)))
	return http.StatusPaymentRequired, err
}

// takeBack leaves a write that has failed to the next request.
func (l *library) takeBack(key string, body libraryRequest) (int, error) {
	_, _ = l.catchUp(key, body)
	reply, err := l.rows.Do(command(memory.Get, "returns", key, nil))
	if err != nil || reply.Found != nil {
		return http.StatusOK, err
	}
	err = l.shelve(key, memory.Insert)
	if err != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.backlog = append(l.backlog, key)
	}
	return http.StatusOK, err
}

// catchUp sends those writes again. With its mistake, it does not look whether they had been saved.
func (l *library) catchUp(string, libraryRequest) (int, error) {
	l.mu.Lock()
	keys, verb := l.backlog, memory.Insert
	l.backlog = nil
	l.mu.Unlock()
	if l.mistake == "writes-blindly" {
		verb = memory.Put
	}
	for _, key := range keys {
		_ = l.shelve(key, verb) // the retry of its client is left
	}
	return http.StatusOK, nil
}

func (l *library) shelve(key string, verb memory.Verb) error {
	_, err := l.rows.Do(command(verb, "returns", key, keyed(key)), command(memory.Insert, "books", rand.Text(), keyed(key)))
	return err
}

// renew remembers only the last key of each reader, so a retry after the next request is executed again.
func (l *library) renew(key string, body libraryRequest) (int, error) {
	var last struct{ Key string }
	reply, err := l.rows.Do(command(memory.Get, "readers", body.Reader, nil))
	if err != nil || json.Unmarshal(reply.Found, &last) == nil && last.Key == key {
		return http.StatusOK, err
	}
	_, err = l.rows.Do(command(memory.Put, "readers", body.Reader, keyed(key)), command(memory.Insert, "renewals", rand.Text(), body))
	return http.StatusOK, err
}

// lend works under a claim that ends by the time in its row, after an hour or a minute. Only one holder of a key can commit.
func (l *library) lend(key string, _ libraryRequest) (int, error) {
	type lease struct {
		Until time.Time `json:"until"`
		Done  bool      `json:"done"`
	}
	var held lease
	mine := lease{Until: time.Now().Add(time.Hour).UTC()}
	if l.mistake == "none-for-a-minute" {
		mine.Until = time.Now().Add(time.Minute).UTC()
	}
	take := command(memory.Insert, "claims", key, mine)
	reply, err := l.rows.Do(take)
	if err == nil && json.Unmarshal(reply.Found, &held) == nil {
		if held.Done {
			return http.StatusCreated, nil
		}
		if time.Now().Before(held.Until) {
			return http.StatusConflict, nil
		}
		take.Verb, take.Was = memory.Put, reply.Found
		reply, err = l.rows.Do(take)
	}
	if err != nil || reply.Refused {
		return http.StatusConflict, err
	}
	mine.Done = true
	_, err = l.rows.Do(command(memory.Insert, "loans", key, keyed(key)), command(memory.Put, "claims", key, mine))
	return http.StatusCreated, err
}

// bookDesk gives the only desk away. Its process remembers that, whatever becomes of the row.
func (l *library) bookDesk(string, libraryRequest) (int, error) {
	if _, taken := l.known.Load("desk"); taken {
		return http.StatusConflict, nil
	}
	reply, err := l.rows.Do(command(memory.Insert, "desks", "1", map[string]string{"state": "taken"}))
	if err != nil || reply.Refused {
		return http.StatusConflict, err
	}
	l.known.Store("desk", true)
	return http.StatusOK, nil
}

// giveTicket is correct while its process runs. It uses no store.
func (l *library) giveTicket(w http.ResponseWriter, r *http.Request) {
	id, _ := l.known.LoadOrStore(r.Header.Get("Idempotency-Key"), rand.Text())
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(map[string]any{"id": id})
}

// credit has its reader as its key, and only notes an unknown one. Two duplicates at once both pass its look.
func (l *library) credit(_ string, body libraryRequest) (int, error) {
	reply, err := l.rows.Do(command(memory.Get, "noted", body.Reader, nil))
	if err != nil || reply.Found != nil {
		return http.StatusOK, err
	}
	work := []memory.Command{command(memory.Put, "noted", body.Reader, body)}
	if body.Reader == "ann" {
		work = append(work, command(memory.Insert, "credits", rand.Text(), body))
	}
	_, err = l.rows.Do(work...)
	return http.StatusOK, err
}

// count adds one to the uses, unless another request has changed them meanwhile. Then it tries again.
func (l *library) count() error {
	for range 100 {
		row := map[string]int{}
		before, err := l.rows.Do(command(memory.Get, "clients", "1", nil))
		if err != nil {
			return err
		}
		_ = json.Unmarshal(before.Found, &row) // the first request finds no row
		row["uses"]++
		raise := command(memory.Put, "clients", "1", row)
		raise.Was = before.Found
		reply, err := l.rows.Do(raise)
		if err != nil || !reply.Refused {
			return err
		}
	}
	return errors.New("too many writers")
}

// countUse counts each request, also an invalid one, and then lends a book once.
func (l *library) countUse(key string, body libraryRequest) (int, error) {
	err := l.count()
	if err != nil || body.Reader == "" {
		return http.StatusBadRequest, err
	}
	_, err = l.rows.Do(command(memory.Insert, "loans", key, keyed(key)))
	return http.StatusCreated, err
}

// openThread has no key, and each request is meant to open a thread.
func (l *library) openThread(_ string, body libraryRequest) (int, error) {
	_, err := l.rows.Do(command(memory.Insert, "threads", rand.Text(), body))
	return http.StatusCreated, err
}

// takeNote saves each note once. Each reader numbers her own notes, which its mistake forgets.
func (l *library) takeNote(_ string, body libraryRequest) (int, error) {
	id := fmt.Sprint(body.Reader, ":", body.Number)
	if l.mistake == "forgets-reader" {
		id = fmt.Sprint(body.Number)
	}
	_, err := l.rows.Do(command(memory.Insert, "notes", id, body))
	return http.StatusOK, err
}

// payFine drafts a payment at Stripe, saves its id, and confirms it. A failure before the id is saved leaves a spare draft.
func (l *library) payFine(key string, _ libraryRequest) (int, error) {
	var fine struct{ Intent string }
	reply, err := l.rows.Do(command(memory.Get, "fines", key, nil))
	if err == nil && json.Unmarshal(reply.Found, &fine) != nil {
		fine.Intent, err = callStripe("", "", url.Values{"amount": {"300"}, "currency": {"eur"}})
		if err == nil {
			reply, err = l.rows.Do(command(memory.Insert, "fines", key, map[string]string{"key": key, "intent": fine.Intent}))
			_ = json.Unmarshal(reply.Found, &fine) // a duplicate may have been first
		}
	}
	if err == nil {
		_, err = callStripe("/"+fine.Intent+"/confirm", key, url.Values{"payment_method": {"pm_card_visa"}})
	}
	return http.StatusOK, err
}

// callStripe posts to the payments of the simulated Stripe.
func callStripe(path, key string, form url.Values) (id string, err error) {
	request, err := http.NewRequest(http.MethodPost, os.Getenv("STRIPE_URL")+"/v1/payment_intents"+path, strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Authorization", "Bearer sk_test_madeup")
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", errors.New(response.Status)
	}
	var answer struct{ ID string }
	err = json.NewDecoder(response.Body).Decode(&answer)
	return answer.ID, err
}
