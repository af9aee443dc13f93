package quick

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/memory"
)

// The effects by which the shop pays a refund.
const (
	byRow     = "row"      // the request inserts a payment
	byCall    = "call"     // the request calls the bank
	byJob     = "job"      // a job polls an outbox, and inserts the payment
	byLateRow = "late-row" // a timer inserts the payment after the answer
)

// The handlers of refunds. The first two are correct, and each other one makes one mistake.
const (
	resumes           = "resumes"             // a duplicate finishes the payment of the first request
	takesOver         = "takes-over"          // the same, but only after the claim has expired
	paysEachRetry     = "pays-each-retry"     // a duplicate pays again
	overwritesClaim   = "overwrites-claim"    // two duplicates at once both get the claim
	trustsClaim       = "trusts-claim"        // a duplicate takes the claim for proof of the payment
	overwritesInvoice = "overwrites-invoice"  // two keys at once both get the invoice
	comparesBytes     = "compares-bytes"      // a duplicate with other white space pays again
	paysAfterTakeover = "pays-after-takeover" // a request that has lost its claim pays again
	locksInMemory     = "locks-in-memory"     // only a mutex keeps two duplicates from both getting the claim
	opensInMemory     = "opens-in-memory"     // only a list of open keys does, and a duplicate is told to wait
)

// invoices refunds each invoice once. The variables HANDLER and EFFECT say how.
type invoices struct {
	rows            *memory.Client
	handler, effect string
	leases          leases
	mutex           sync.Mutex
	open            sync.Map // of keys
}

// payment is the row of a claim, and of the work that follows from it.
type payment struct {
	ID       string `json:"id"`
	Key      string `json:"key"`
	Cents    int    `json:"cents"`
	Currency string `json:"currency"`
	Digest   string `json:"digest"` // of the request's body
}

func (s *invoices) create(*http.Request, []byte) (int, any, error) {
	return http.StatusCreated, map[string]string{"id": rand.Text()}, nil
}

func (s *invoices) refund(r *http.Request, body []byte) (int, any, error) {
	asked := payment{ID: rand.Text(), Key: r.Header.Get("Idempotency-Key"), Digest: fmt.Sprintf("%x", sha256.Sum256(body))}
	if asked.Key == "" || json.Unmarshal(body, &asked) != nil {
		return http.StatusBadRequest, "no key, or no JSON", nil
	}
	switch s.handler {
	case locksInMemory:
		s.mutex.Lock()
		defer s.mutex.Unlock()
	case opensInMemory:
		if _, isOpen := s.open.LoadOrStore(asked.Key, true); isOpen {
			return http.StatusConflict, "in progress", nil
		}
		defer s.open.Delete(asked.Key)
	}
	first, err := s.claim(r.PathValue("invoice"), asked)
	switch {
	case err != nil, first.ID == "":
	case first.ID == asked.ID:
		var paid bool
		paid, err = s.pay(first)
		if err == nil && !paid && s.handler == paysAfterTakeover {
			err = s.payAgain(first)
		}
	case first.Cents != asked.Cents, first.Currency != asked.Currency:
		return http.StatusUnprocessableEntity, "the key was used for another request", nil
	case s.handler == trustsClaim:
	case s.handler == paysEachRetry, s.handler == comparesBytes && first.Digest != asked.Digest:
		err = s.payAgain(first)
	default:
		return s.resume(first)
	}
	return http.StatusOK, "refunded", err
}

// claim returns the payment of a key. It is empty if another key has the invoice.
func (s *invoices) claim(invoice string, asked payment) (first payment, err error) {
	key := command(memory.Insert, "keys", invoice+" "+asked.Key, asked)
	state := command(memory.Insert, "invoices", invoice, map[string]string{"state": "refunded"})
	var reply memory.Reply
	overwritesKey := s.handler == overwritesClaim || s.handler == locksInMemory || s.handler == opensInMemory
	if overwritesKey || s.handler == overwritesInvoice {
		reply, err = s.rows.Do(command(memory.Get, "invoices", invoice, nil))
		if err != nil {
			return first, err
		}
		if reply.Found == nil {
			state.Verb = memory.Put
		}
		if overwritesKey {
			key.Verb = state.Verb
		}
	}
	reply, err = s.rows.Do(key, state, command(memory.Insert, "pending", asked.ID, asked))
	if err != nil || !reply.Refused {
		return asked, err
	}
	err = json.Unmarshal(reply.Found, &first)
	return first, err
}

// resume answers a duplicate, and pays if the first request has not.
func (s *invoices) resume(p payment) (int, any, error) {
	reply, err := s.rows.Do(command(memory.Get, "pending", p.ID, nil))
	if err != nil || reply.Found == nil {
		return http.StatusOK, "refunded", err
	}
	if (s.handler == takesOver || s.handler == paysAfterTakeover) && s.leases.refuses(p.ID, time.Second) {
		return http.StatusConflict, "in progress", nil
	}
	_, err = s.pay(p)
	return http.StatusOK, "refunded", err
}

// pay has its effect once for each id. It reports whether the payment was still pending.
func (s *invoices) pay(p payment) (bool, error) {
	commands := []memory.Command{command(memory.Delete, "pending", p.ID, nil)}
	switch s.effect {
	case byRow:
		commands = append(commands, command(memory.Insert, "payments", p.ID, p))
	case byCall:
		if _, err := call("/transfers", p.ID, fmt.Sprintf(`{"key": %q, "cents": %d}`, p.Key, p.Cents)); err != nil {
			return false, err
		}
	case byJob, byLateRow:
		commands = append(commands, command(memory.Insert, "outbox", p.ID, p))
	}
	reply, err := s.rows.Do(commands...)
	if s.effect == byLateRow && !reply.Refused { // also after an error, which may follow the commit
		s.deliverLater(p)
	}
	return !reply.Refused, err
}

func (s *invoices) payAgain(p payment) error {
	p.ID = rand.Text()
	_, err := s.rows.Do(command(memory.Insert, "pending", p.ID, p))
	if err == nil {
		_, err = s.pay(p)
	}
	return err
}

// deliver moves a payment out of the outbox, unless another process has done so.
func (s *invoices) deliver(p payment) error {
	_, err := s.rows.Do(command(memory.Delete, "outbox", p.ID, nil), command(memory.Insert, "payments", p.ID, p))
	return err
}

func (s *invoices) deliverLater(p payment) {
	time.AfterFunc(300*time.Millisecond, func() {
		if s.deliver(p) != nil {
			s.deliverLater(p)
		}
	})
}

// drain delivers the whole outbox.
func (s *invoices) drain() error {
	for {
		var next payment
		reply, err := s.rows.Do(command(memory.First, "outbox", "", nil))
		if err != nil || json.Unmarshal(reply.Found, &next) != nil {
			return err
		}
		if err := s.deliver(next); err != nil {
			return err
		}
	}
}

// start begins the job, or delivers what the timers of a killed process have left.
func (s *invoices) start() error {
	switch s.effect {
	case byLateRow:
		return s.drain()
	case byJob:
		go func() {
			for range time.Tick(100 * time.Millisecond) {
				_ = s.drain() // the next round tries again
			}
		}()
	}
	return nil
}
