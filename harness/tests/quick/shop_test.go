package quick

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/idemstorm/idemstorm/harness/store/memory"
)

// shop is the service under test. It makes the mistake that the variable MISTAKE names.
type shop struct {
	rows    *memory.Client
	mistake string
	notes   atomic.Int64
	lock    sync.Mutex
	older   atomic.Pointer[string] // key of a refund that is complete
	sweeps  sync.Once
	leases  leases
}

// claim is the row of a key.
type claim struct {
	Request string `json:"request"`
	Order   string `json:"order,omitempty"`
}

type order struct {
	ID    string `json:"id"`
	Cents int    `json:"cents"`
}

func runShop() {
	s := &shop{rows: memory.NewClient(os.Getenv("ROWS")), mistake: os.Getenv("MISTAKE")}
	if signal := os.Getenv("RELAY_AFTER"); signal != "" {
		s.relayAfter(signal)
	}
	if s.mistake == "pays-without-key" || s.mistake == "none-but-heartbeat" {
		go s.payForever()
	}
	if s.mistake == "none-but-heartbeat" {
		go s.beatForever()
	}
	if strings.HasSuffix(s.mistake, "each-minute") {
		go s.creditEachMinute()
	}
	course := openCourse(s.rows, s.mistake)
	billing := &invoices{rows: s.rows, handler: os.Getenv("HANDLER"), effect: os.Getenv("EFFECT")}
	if err := billing.start(); err != nil {
		log.Fatal(err)
	}
	for path, handle := range map[string]func(*http.Request, []byte) (int, any, error){
		"POST /claims": s.claimFirst, "POST /cached": s.cached, "POST /orders": s.order, "POST /payouts": s.order,
		"POST /refunds": s.refund, "POST /refunded": s.refunded, "POST /seats": s.seat, "POST /leases": s.leased,
		"POST /filed": s.filed, "POST /looks": s.look, "POST /bookings": course.book,
		"POST /invoices": billing.create, "POST /invoices/{invoice}/refund": billing.refund,
	} {
		http.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			body, err := io.ReadAll(r.Body)
			status, answer := 0, any(nil)
			if err == nil {
				status, answer, err = handle(r, body)
			}
			if err != nil {
				log.Print(err)
				status, answer = http.StatusServiceUnavailable, "try again"
			}
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			_ = json.NewEncoder(w).Encode(answer)
		})
	}
	http.HandleFunc("POST /purchases", startPoints(s).buy)
	http.HandleFunc("POST /relayed", s.relayed)
	http.HandleFunc("POST /events", s.answerFirst)
	http.HandleFunc("POST /parcels", s.sendParcel)
	http.HandleFunc("POST /form", s.form)
	http.HandleFunc("POST /tickets", s.sellTickets)
	http.HandleFunc("POST /checkout", s.checkOut)
	http.HandleFunc("POST /carts", s.fillCart)
	http.HandleFunc("POST /visits", s.visit)
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), withHabits(os.Getenv("HABITS"), withMemory(os.Getenv("MEMORY"), http.DefaultServeMux))))
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func command(verb memory.Verb, table, id string, row any) memory.Command {
	c := memory.Command{Verb: verb, Table: table, ID: id}
	if row != nil {
		c.Row, _ = json.Marshal(row)
	}
	return c
}

// order places an order once for each key. Without a mistake, it commits the key and the order together.
func (s *shop) order(r *http.Request, body []byte) (int, any, error) {
	key, placed := r.Header.Get("Idempotency-Key"), order{ID: rand.Text()}
	if key == "" || json.Unmarshal(body, &placed) != nil {
		return http.StatusBadRequest, "no key, or no JSON", nil
	}
	if s.mistake == "ignores-errors" || s.mistake == "hidden-half" { // and no row shows the key
		key = fmt.Sprintf("%x", sha256.Sum256([]byte(key)))
	}
	if dir, shares := strings.CutPrefix(s.mistake, "locked-in "); shares {
		if err := s.noteInFile(dir, key); err != nil {
			return http.StatusInternalServerError, err.Error(), nil
		}
	}
	// Its first error uses the funds up. A file says so, or a restart would bring them back.
	noFunds, runsOut := strings.CutPrefix(s.mistake, "runs-out at ")
	if runsOut && exists(noFunds) {
		_, _ = s.rows.Do(command(memory.Get, "keys", key, nil))
		return http.StatusPaymentRequired, "no funds", nil
	}
	keep := command(memory.Insert, "keys", key, claim{fmt.Sprint(placed.Cents), placed.ID})
	work := []memory.Command{command(memory.Insert, "orders", placed.ID, placed)}
	if r.URL.Path == "/payouts" {
		work = append(work, command(memory.Insert, "outbox", placed.ID, placed))
	}
	var steps [][]memory.Command
	switch s.mistake {
	case "lock-in-process":
		s.lock.Lock()
		defer s.lock.Unlock()
		fallthrough
	case "look-then-insert", "slow-insert":
		keep.Verb = memory.Put
		steps = append(steps, []memory.Command{command(memory.Get, "keys", key, nil)}, append(work, keep))
	case "none-after-a-look", "fails-retries":
		steps = append(steps, []memory.Command{command(memory.Get, "keys", key, nil)}, append(work, keep))
	case "forgets-key":
		steps = append(steps, work)
	case "two-commits-and-refusals", "hidden-half":
		payment := command(memory.Insert, "payments", key, map[string]any{"key": key, "cents": placed.Cents})
		steps = append(steps, []memory.Command{payment}, []memory.Command{command(memory.Insert, "entries", rand.Text(), order{Cents: placed.Cents})})
	case "two-commits":
		steps = append(steps, []memory.Command{keep}, work)
	case "counts-retries":
		steps = append(steps, []memory.Command{command(memory.Insert, "visits", rand.Text(), struct{}{})}, append(work, keep))
	default:
		steps = append(steps, append(work, keep))
	}
	for _, commands := range steps {
		reply, err := s.rows.Do(commands...)
		if err != nil && runsOut {
			err = errors.Join(err, os.WriteFile(noFunds, nil, 0o600))
		}
		if err != nil && s.mistake == "refuses-after-error" {
			return http.StatusBadRequest, "declined", nil
		}
		if err != nil && s.mistake != "ignores-errors" {
			return 0, nil, err
		}
		if s.mistake == "late-for-each-attempt" || s.mistake == "none-but-late" && reply.Found == nil {
			time.AfterFunc(time.Second, func() {
				_, _ = s.rows.Do(command(memory.Insert, "parcels", rand.Text(), map[string]string{"key": key}))
			})
		}
		if reply.Found != nil {
			return s.replay(reply.Found, placed)
		}
		if s.mistake == "slow-insert" {
			time.Sleep(20 * time.Millisecond) // so that requests meet without the explorer
		}
	}
	if s.mistake == "none-but-202" {
		return http.StatusAccepted, placed, nil
	}
	if s.mistake == "writes-side-by-side" {
		var writing sync.WaitGroup
		for range 2 {
			writing.Go(func() { _, _ = s.rows.Do(command(memory.Put, "shops", "1", map[string]bool{"open": true})) })
		}
		writing.Wait()
	}
	return http.StatusCreated, placed, nil
}

// noteInFile saves a key in a SQLite database. After the first requests, each tenth one meets a lock.
func (s *shop) noteInFile(dir, key string) error {
	if n := s.notes.Add(1); n > 60 && n%10 == 0 {
		return sqlite3.BUSY
	}
	db, err := sqlite3.Open(dir + "/shop.db")
	if err != nil {
		return err
	}
	defer db.Close()
	return db.Exec("PRAGMA busy_timeout = 60000; PRAGMA synchronous = off; CREATE TABLE IF NOT EXISTS notes (key PRIMARY KEY);" +
		"INSERT OR IGNORE INTO notes VALUES (" + sqlite3.Quote(key) + ")")
}

// filed keeps keys and orders in a SQLite database. Without a mistake, it commits them together.
func (s *shop) filed(r *http.Request, _ []byte) (int, any, error) {
	mistake, dir, _ := strings.Cut(s.mistake, " in ")
	db, err := sqlite3.Open(dir + "/shop.db")
	if err != nil {
		return 0, nil, err
	}
	defer db.Close()
	key := sqlite3.Quote(r.Header.Get("Idempotency-Key"))
	keep, work := "INSERT INTO keys VALUES ("+key+");", "INSERT INTO orders (key) VALUES ("+key+");"
	statements := map[string]string{"key-first": keep + work, "order-first": work + keep}
	err = db.Exec("PRAGMA busy_timeout = 60000; PRAGMA synchronous = off;" +
		"CREATE TABLE IF NOT EXISTS keys (key PRIMARY KEY); CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, key);" +
		"INSERT INTO keys SELECT key FROM keys WHERE key = " + key + ";" + // a known key ends here
		cmp.Or(statements[mistake], "BEGIN IMMEDIATE;"+keep+work+"COMMIT"))
	if errors.Is(err, sqlite3.CONSTRAINT) || mistake == "ignores-errors" {
		err = nil
	}
	return http.StatusOK, "saved", err
}

// look only reads.
func (s *shop) look(r *http.Request, _ []byte) (int, any, error) {
	key := r.Header.Get("Idempotency-Key")
	_, err := s.rows.Do(command(memory.Get, "keys", key, nil))
	return http.StatusOK, key, err
}

func (s *shop) replay(row json.RawMessage, asked order) (int, any, error) {
	var first claim
	err := json.Unmarshal(row, &first)
	if s.mistake == "fails-retries" {
		return http.StatusInternalServerError, "duplicate key", err
	}
	if s.mistake == "rejects-retries" {
		return http.StatusBadRequest, "the reference must be unique", err
	}
	if s.mistake == "refuses-retries" || s.mistake == "two-commits-and-refusals" || s.mistake == "hidden-half" {
		return http.StatusConflict, "the order exists", err
	}
	if first.Request != fmt.Sprint(asked.Cents) && s.mistake != "ignores-body" {
		return http.StatusUnprocessableEntity, "the key was used for another request", err
	}
	return http.StatusCreated, order{first.Order, asked.Cents}, err
}

// claimFirst claims a key, and then places the order. A duplicate that meets the claim gets a 400.
func (s *shop) claimFirst(r *http.Request, _ []byte) (int, any, error) {
	key, placed := r.Header.Get("Idempotency-Key"), order{ID: rand.Text()}
	take := command(memory.Insert, "keys", key, claim{})
	if s.mistake == "looks-before-claim" {
		take = command(memory.Get, "keys", key, nil)
	}
	reply, err := s.rows.Do(take)
	var first claim
	switch {
	case err != nil:
		return 0, nil, err
	case json.Unmarshal(reply.Found, &first) != nil:
	case first.Order != "":
		return http.StatusCreated, order{ID: first.Order}, nil
	case s.mistake == "says-processing":
		return http.StatusBadRequest, map[string]string{"message": "still processing"}, nil
	default:
		return http.StatusBadRequest, map[string]string{"code": "E17"}, nil
	}
	if take.Verb == memory.Get { // the second look leaves only a race with two preemptions
		_, _ = s.rows.Do(command(memory.Put, "keys", key, claim{}))
		if reply, err = s.rows.Do(command(memory.Get, "done", key, nil)); err != nil || json.Unmarshal(reply.Found, &first) == nil {
			_, _ = s.rows.Do(command(memory.Put, "keys", key, first))
			return http.StatusCreated, order{ID: first.Order}, err
		}
	}
	done := claim{Order: placed.ID}
	_, err = s.rows.Do(command(memory.Insert, "orders", placed.ID, placed), command(memory.Put, "keys", key, done), command(memory.Put, "done", key, done))
	return http.StatusCreated, placed, err
}

// leased places an order under a claim that expires. Without a mistake, only one holder of a key can commit.
func (s *shop) leased(r *http.Request, _ []byte) (int, any, error) {
	key, placed := r.Header.Get("Idempotency-Key"), order{ID: rand.Text()}
	reply, err := s.rows.Do(command(memory.Get, "done", key, nil))
	if err != nil || reply.Found != nil {
		return http.StatusCreated, reply.Found, err
	}
	if reply, err = s.rows.Do(command(memory.Insert, "leases", key, claim{})); err != nil {
		return 0, nil, err
	}
	// Below two seconds, the measured lifetime decides at how many steps the test stalls a request.
	if reply.Found != nil && s.leases.refuses(key, 2*time.Second) {
		if s.mistake == "no-fence-and-slow" {
			time.Sleep(1200 * time.Millisecond) // as on a busy machine
		}
		return http.StatusConflict, "in progress", nil
	}
	finish := command(memory.Insert, "done", key, placed)
	if strings.HasPrefix(s.mistake, "no-fence") {
		finish.Verb = memory.Put
	}
	reply, err = s.rows.Do(command(memory.Insert, "orders", placed.ID, map[string]string{"id": placed.ID, "key": key}), finish)
	return http.StatusCreated, json.RawMessage(cmp.Or(string(reply.Found), string(finish.Row))), err
}

// cached places an order once, and replays its answer from a cache. A duplicate that misses the cache succeeds in other words.
func (s *shop) cached(r *http.Request, _ []byte) (int, any, error) {
	key, answer := r.Header.Get("Idempotency-Key"), map[string]string{"message": "sent"}
	reply, err := s.rows.Do(command(memory.Get, "cache", key, nil))
	if err != nil || reply.Found != nil {
		return http.StatusOK, reply.Found, err
	}
	if reply, err = s.rows.Do(command(memory.Insert, "orders", key, order{ID: key})); err != nil {
		return 0, nil, err
	}
	if reply.Found != nil {
		answer["message"] = "sent before"
	}
	_, err = s.rows.Do(command(memory.Put, "cache", key, answer))
	return http.StatusOK, answer, err
}

// call posts to the bank. The bank carries out one call for each key.
func call(path, key, body string) (id string, err error) {
	request, err := http.NewRequest(http.MethodPost, os.Getenv("BANK_URL")+path, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/json")
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	var answer struct{ ID string }
	if response.StatusCode >= 300 {
		return "", errors.New(response.Status)
	}
	err = json.NewDecoder(response.Body).Decode(&answer)
	return answer.ID, err
}

// payForever is a job that each process runs. With its mistake, it sends the bank no key.
func (s *shop) payForever() {
	for range time.Tick(20 * time.Millisecond) {
		var next order
		if reply, err := s.rows.Do(command(memory.First, "outbox", "", nil)); err != nil || json.Unmarshal(reply.Found, &next) != nil {
			continue
		}
		key := next.ID
		if s.mistake == "pays-without-key" {
			key = ""
		}
		if _, err := call("/transfers", key, fmt.Sprintf(`{"order": %q}`, next.ID)); err == nil {
			_, _ = s.rows.Do(command(memory.Delete, "outbox", next.ID, nil)) // the next round tries again
		}
	}
}

// creditEachMinute turns the outbox into credits. Without a mistake, only the process that removes an entry adds one.
func (s *shop) creditEachMinute() {
	for range time.Tick(time.Minute) {
		var next order
		if reply, err := s.rows.Do(command(memory.First, "outbox", "", nil)); err != nil || json.Unmarshal(reply.Found, &next) != nil {
			continue
		}
		credit, done := command(memory.Insert, "credits", rand.Text(), next), command(memory.Delete, "outbox", next.ID, nil)
		if s.mistake == "none-each-minute" {
			_, _ = s.rows.Do(done, credit)
			continue
		}
		_, _ = s.rows.Do(credit)
		_, _ = s.rows.Do(done)
	}
}

// beatForever writes every two seconds, and in all processes at once. That is too seldom for the first look at an idle service.
func (s *shop) beatForever() {
	const every = 2 * time.Second
	for {
		time.Sleep(time.Until(time.Now().Truncate(every).Add(every)))
		_, _ = s.rows.Do(command(memory.Put, "beats", "1", map[string]time.Time{"at": time.Now()}))
	}
}

// refund calls the bank, and then records the transfer.
func (s *shop) refund(r *http.Request, body []byte) (int, any, error) {
	key := r.Header.Get("Idempotency-Key")
	passed := key
	if s.mistake == "new-key-for-each-call" {
		passed = rand.Text()
	}
	reply, err := s.rows.Do(command(memory.Get, "keys", key, nil))
	if err != nil || reply.Found != nil {
		return http.StatusCreated, reply.Found, err
	}
	id, err := call("/transfers", passed, string(body))
	if err != nil {
		return 0, nil, err
	}
	keep := command(memory.Insert, "keys", key, map[string]string{"transfer": id})
	if reply, err = s.rows.Do(keep, command(memory.Put, "refunds", id, map[string]string{"transfer": id})); err == nil {
		s.older.Store(&key)
	} else {
		s.sweep(string(body))
	}
	return http.StatusCreated, json.RawMessage(cmp.Or(string(reply.Found), string(keep.Row))), err
}

// sweep stands for a timer that takes older work up while another request fails.
func (s *shop) sweep(body string) {
	switch s.mistake {
	case "none-but-sweeps":
		_, _ = call("/transfers", *s.older.Load(), body)
	case "sweeps-once-without-key":
		s.sweeps.Do(func() { _, _ = call("/transfers", "", body) })
	case "sweeps-without-key":
		_, _ = call("/transfers", "", body)
	}
}

// refunded takes the bank's event about a transfer.
func (s *shop) refunded(_ *http.Request, body []byte) (int, any, error) {
	var event struct{ Transfer string }
	if err := json.Unmarshal(body, &event); err != nil {
		return http.StatusBadRequest, "no JSON", nil
	}
	reply, err := s.rows.Do(command(memory.Get, "refunds", event.Transfer, nil))
	switch {
	case err != nil:
	case reply.Found != nil:
		_, err = s.rows.Do(command(memory.Insert, "settled", event.Transfer, map[string]string{"transfer": event.Transfer}))
	case s.mistake != "drops-early-event":
		err = errors.New("the transfer is not known yet")
	}
	return http.StatusOK, "ok", err
}

// seat sells the next seat of one hall, once for each key.
func (s *shop) seat(r *http.Request, _ []byte) (int, any, error) {
	key := r.Header.Get("Idempotency-Key")
	for range 100 {
		var hall struct {
			Sold int `json:"sold"`
		}
		reply, err := s.rows.Do(command(memory.Get, "halls", "1", nil))
		if err != nil {
			return 0, nil, err
		}
		_ = json.Unmarshal(reply.Found, &hall) // the first seat finds no row
		hall.Sold++
		seat := fmt.Sprint(hall.Sold)
		if s.mistake == "lost-update" {
			seat = key
		}
		reply, err = s.rows.Do(command(memory.Insert, "keys", key, map[string]bool{"done": true}),
			command(memory.Insert, "seats", seat, map[string]string{"buyer": key}), command(memory.Put, "halls", "1", hall))
		if err != nil || !strings.Contains(string(reply.Found), "buyer") {
			return http.StatusCreated, "sold", err
		}
	}
	return 0, nil, errors.New("too many buyers")
}
