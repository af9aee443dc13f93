// Command profiled is a tiny service that keeps to a profile, written from the profile's text alone, or breaks one row of it. It keeps its keys
// in memory, and does nothing while its database cannot be reached.
package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
)

// ways is how a profile treats keys.
type ways struct {
	marker                                string
	mismatch, otherInFlight, sameInFlight int
	repeatsFailures                       bool // or answers 409 to them
	needsKey                              bool
	wellFormed                            func(line string) (key string, ok bool)
}

var (
	uuidForm   = regexp.MustCompile(`^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`)
	quotedForm = regexp.MustCompile(`^"([^"\\]*)"$`)
)

var profiles = map[string]ways{
	"adr0138": {marker: "Idempotency-Replayed", mismatch: 422, otherInFlight: 422, sameInFlight: 409, wellFormed: func(line string) (string, bool) {
		return strings.ToLower(line), uuidForm.MatchString(line)
	}},
	"ietf": {mismatch: 422, otherInFlight: 409, sameInFlight: 409, repeatsFailures: true, needsKey: true, wellFormed: func(line string) (string, bool) {
		m := quotedForm.FindStringSubmatch(line)
		if m == nil {
			return "", false
		}
		return m[1], true
	}},
	"stripe": {marker: "Idempotent-Replayed", mismatch: 400, otherInFlight: 409, sameInFlight: 409, repeatsFailures: true, wellFormed: func(line string) (string, bool) {
		return line, len(line) <= 255
	}},
}

type order struct {
	Item      string `json:"item"`
	Reference string `json:"reference"`
	Outcome   string `json:"outcome"`
	SleepMS   int    `json:"sleep_ms"`
}

type answer struct {
	status   int
	body     map[string]any
	location string
}

type record struct {
	request string
	answer  answer
	done    chan struct{}
	twice   bool // the action was repeated
}

type service struct {
	ways
	broken   string
	forgets  bool
	database *sql.DB

	mu       sync.Mutex
	records  map[string]*record
	executed []map[string]any
	serial   int
}

func main() {
	profile := flag.String("profile", "adr0138", "adr0138, ietf or stripe")
	broken := flag.String("break", "", "the row that is broken, or twice: each action can be repeated once")
	forget := flag.String("forget", "", "log: leave out some lines of the log")
	flag.Parse()
	database, err := sql.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	database.SetMaxIdleConns(100)
	s := &service{ways: profiles[*profile], broken: *broken, forgets: *forget == "log", database: database, records: map[string]*record{}}
	http.HandleFunc("POST /orders", s.order)
	http.HandleFunc("PUT /orders", s.order)
	http.HandleFunc("POST /gifts", s.order)
	http.HandleFunc("GET /executions", s.list)
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func (s *service) list(w http.ResponseWriter, _ *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = json.NewEncoder(w).Encode(map[string]any{"data": map[string]any{"orders": append([]map[string]any{}, s.executed...)}})
}

func (s *service) order(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	var o order
	if json.Unmarshal(body, &o) != nil || r.Header.Get("Authorization") == "" {
		respond(w, answer{status: 400, body: map[string]any{"error": "bad request"}}, "")
		return
	}
	if !s.reachable(r.Context()) && s.broken != "store_down" {
		respond(w, answer{status: 503, body: map[string]any{"error": "idempotency_store_unavailable"}}, "")
		return
	}
	line := r.Header.Get("Idempotency-Key")
	key, ok := s.wellFormed(line)
	needsKey := s.needsKey != (s.broken == "missing_key")
	switch {
	case line == "" && needsKey, line != "" && !ok && s.broken != "malformed_key":
		respond(w, answer{status: 400, body: map[string]any{"error": "Idempotency-Key must be well formed"}}, "")
	case line == "" || !ok:
		respond(w, s.execute(o), "")
	default:
		request := fmt.Sprint(o) // JSON with the same values is the same request
		if s.broken == "respelled" {
			request = string(body)
		}
		if s.broken != "other_request" { // keys belong to a path and a method; another query or tenant is another request
			key = r.Method + r.URL.Path + " " + key
			request += r.URL.RawQuery + r.Header.Get("X-Tenant")
		}
		if s.broken == "similar_key" { // the column is too short
			key = key[:len(key)-1]
		}
		s.keyed(w, r.Header.Get("Authorization"), key, request, o)
	}
}

// keyed claims the key, or answers by what is known of it.
func (s *service) keyed(w http.ResponseWriter, user, key, request string, o order) {
	if s.broken != "other_user" {
		key = user + " " + key
	}
	s.mu.Lock()
	s.serial++
	known := s.records[key]
	if known == nil && s.broken == "fresh" && len(s.records) > 0 {
		s.mu.Unlock()
		respond(w, answer{status: 409, body: map[string]any{"error": "idempotency_in_flight"}}, "")
		return
	}
	if known == nil {
		s.records[key] = &record{request: request, done: make(chan struct{})}
		known = s.records[key]
		s.mu.Unlock()
		known.answer = s.execute(o)
		close(known.done)
		respond(w, known.answer, "")
		return
	}
	repeats := s.broken == "twice" && !known.twice
	known.twice = true
	s.mu.Unlock()
	if repeats {
		respond(w, s.execute(o), "")
		return
	}
	s.again(w, known, request, o)
}

func (s *service) again(w http.ResponseWriter, known *record, request string, o order) {
	select {
	case <-known.done:
	default:
		if a, refused := s.whileInFlight(known, request); refused {
			respond(w, a, "")
			return
		}
		<-known.done
	}
	failed := known.answer.status >= 400
	row := map[bool]string{true: "after_4xx", false: "after_5xx"}[known.answer.status < 500]
	switch {
	case known.request != request && failed && s.broken == "corrected":
		respond(w, known.answer, "")
	case known.request != request && s.broken != "mismatch":
		respond(w, answer{status: s.mismatch, body: map[string]any{"error": "idempotency_key_body_mismatch"}}, "")
	case failed && s.broken == row:
		respond(w, s.execute(o), "")
	case failed && !s.repeatsFailures:
		respond(w, answer{status: 409, body: map[string]any{"error": "idempotency_previous_failed"}}, "")
	case s.broken == "replay" && !failed && s.needsKey: // in one profile, only a header is lost
		respond(w, answer{status: known.answer.status, body: known.answer.body}, "")
	case s.broken == "replay" && !failed:
		respond(w, answer{status: known.answer.status, body: map[string]any{"id": "another"}}, "")
	default:
		respond(w, known.answer, s.marker)
	}
}

func (s *service) whileInFlight(known *record, request string) (a answer, refused bool) {
	switch other := known.request != request; {
	case other && s.broken == "mismatch_in_flight":
		return answer{status: 425, body: map[string]any{"error": "too early"}}, true
	case other && s.otherInFlight == 422:
		return answer{status: 422, body: map[string]any{"error": "idempotency_key_body_mismatch"}}, true
	case other:
		return answer{status: s.otherInFlight, body: map[string]any{"error": "idempotency_in_flight"}}, true
	}
	return answer{status: s.sameInFlight, body: map[string]any{"error": "idempotency_in_flight"}}, s.broken != "in_flight"
}

// execute is the business action. No two answers of it are alike, so that a repeated one can be told.
func (s *service) execute(o order) answer {
	time.Sleep(time.Duration(o.SleepMS) * time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serial++
	id := fmt.Sprintf("o%d", s.serial)
	switch o.Outcome {
	case "refuse":
		return answer{status: 402, body: map[string]any{"error": "not enough", "attempt": id}}
	case "fail":
		return answer{status: 500, body: map[string]any{"error": "sorry", "attempt": id}}
	}
	if !s.forgets || s.serial%5 != 0 {
		log.Printf("executed %s for %s", id, o.Reference)
	}
	s.executed = append(s.executed, map[string]any{"id": id, "reference": o.Reference, "item": o.Item})
	return answer{status: 201, body: map[string]any{"id": id}, location: "/orders/" + id}
}

// reachable asks the database, as a store of keys would have to be.
func (s *service) reachable(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	for {
		err := s.database.PingContext(ctx)
		if ctx.Err() != nil || !errors.Is(err, driver.ErrBadConn) { // a kept connection that has broken meanwhile says nothing: the next is asked
			return err == nil
		}
	}
}

func respond(w http.ResponseWriter, a answer, marker string) {
	w.Header().Set("Content-Type", "application/json")
	if marker != "" {
		w.Header().Set(marker, "true")
	}
	if a.location != "" {
		w.Header().Set("Location", a.location)
	}
	w.Header().Set("X-Visit", fmt.Sprint(time.Now().UnixNano())) // another value in each response
	w.WriteHeader(a.status)
	_ = json.NewEncoder(w).Encode(a.body)
}
