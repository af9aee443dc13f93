package quick

import (
	"encoding/json"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/memory"
)

// points is a correct service whose timer credits the points for purchases. Its first tick needs no luck: it comes when
// two duplicates have met, or a key has had a crowd, and makes the file TICKED. From then on, new processes have ticks
// until their first request. With the mistake "late-points", they credit only long after a request.
type points struct {
	rows, ofTimer *memory.Client
	ticked        string
	late          bool
	asked         atomic.Bool
	attempts      sync.Map // a counter for each key
}

type purchase struct {
	Key      string `json:"key"`
	Cents    int    `json:"cents"`
	Credited bool   `json:"credited"`
}

func startPoints(s *shop) *points {
	p := &points{rows: s.rows, ofTimer: memory.NewClient(os.Getenv("ROWS")), ticked: os.Getenv("TICKED")}
	p.late = s.mistake == "late-points"
	if exists(p.ticked) && !p.late {
		go func() {
			for range time.Tick(100 * time.Millisecond) {
				if !p.asked.Load() {
					p.tick()
				}
			}
		}()
	}
	return p
}

func (p *points) buy(w http.ResponseWriter, r *http.Request) {
	p.asked.Store(true)
	bought := purchase{Key: r.Header.Get("Idempotency-Key")}
	if bought.Key == "" || json.NewDecoder(r.Body).Decode(&bought) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	reply, err := p.rows.Do(command(memory.Get, "purchases", bought.Key, nil))
	if err == nil && reply.Found == nil {
		reply, err = p.rows.Do(command(memory.Insert, "purchases", bought.Key, bought))
	}
	if err != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if p.late && exists(p.ticked) {
		time.AfterFunc(30*time.Second, p.tick)
	}
	const crowd = 5
	attempts, _ := p.attempts.LoadOrStore(bought.Key, new(atomic.Int64))
	isCrowded := attempts.(*atomic.Int64).Add(1) >= crowd
	if (reply.Refused || isCrowded) && os.Mkdir(p.ticked, 0o700) == nil {
		done := make(chan struct{})
		time.AfterFunc(0, func() {
			defer close(done)
			p.tick()
		})
		<-done
	}
	w.WriteHeader(http.StatusCreated)
}

// tick credits each purchase once, in the transaction that marks it.
func (p *points) tick() {
	var all map[string]json.RawMessage
	reply, err := p.ofTimer.Do(command(memory.All, "purchases", "", nil))
	if err != nil || json.Unmarshal(reply.Found, &all) != nil {
		return
	}
	var credits []memory.Command
	for key, row := range all {
		var bought purchase
		if json.Unmarshal(row, &bought) != nil || bought.Credited {
			continue
		}
		bought.Credited = true
		mark := command(memory.Put, "purchases", key, bought)
		mark.Was = row
		credits = append(credits, mark, command(memory.Insert, "credits", key, map[string]int{"points": bought.Cents / 10}))
	}
	if len(credits) > 0 {
		_, _ = p.ofTimer.Do(credits...) // the next tick tries again
	}
}
