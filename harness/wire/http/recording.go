package httpwire

import (
	"net/http"
	"slices"
)

// Exchange is a call that a service has carried out, with its answer.
type Exchange struct {
	Service string
	Request *http.Request // its body was read
	Body    []byte

	AnswerHeader http.Header
	Answer       []byte
}

// Recording collects the exchanges of all proxies that share a ledger.
type Recording struct {
	ledger    *Ledger
	exchanges []Exchange // the ledger's mu guards it
}

// mostRecorded bounds the exchanges that nobody has taken. Later ones are left out.
const mostRecorded = 1024

// Record begins a recording. The caller must Stop it.
func (l *Ledger) Record() *Recording {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := &Recording{ledger: l}
	l.recordings = append(l.recordings, r)
	return r
}

// Take returns the exchanges since the last Take, oldest first. Each is there before its caller can see the answer.
func (r *Recording) Take() (exchanges []Exchange) {
	r.ledger.mu.Lock()
	defer r.ledger.mu.Unlock()
	exchanges, r.exchanges = r.exchanges, nil
	return exchanges
}

// Stop ends the recording.
func (r *Recording) Stop() {
	l := r.ledger
	l.mu.Lock()
	defer l.mu.Unlock()
	l.recordings = slices.DeleteFunc(l.recordings, func(other *Recording) bool { return other == r })
}

func (l *Ledger) addExchange(e Exchange) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.recordings {
		if len(r.exchanges) < mostRecorded {
			r.exchanges = append(r.exchanges, e)
		}
	}
}
