package explore

import (
	"cmp"
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/testbed/trigger"
)

// Request is the HTTP request of an actor.
type Request struct {
	Method, Path, Body string
	Meaning            string // equal for requests that ask for the same, even if their bodies are written differently
	ContentType        string // default application/json
	// Sign sets all headers itself. It is for services that do not read the key from the header Idempotency-Key.
	Sign func(h http.Header, c Case)
}

// Client sends requests to one replica.
type Client struct {
	URL      func() string // of the replica, which may move
	Replica  int           // from 1
	Contract contract.Contract
	HTTP     *http.Client
	Route    string            // whose controls apply to the answers; "" for none
	Saw      func(body []byte) // is called for each answer; may be nil
	Limit    *throttle.Limit   // for the harness itself: waits for the rate limit of the service; may be nil

	sent atomic.Int64                      // counts requests
	hear func(request, answer http.Header) // may be nil

	loggedIn func(context.Context, http.Header, func() (status int)) // may be nil
}

// SendLoggedIn lets a function make each attempt, which repeats one whose token has expired.
func SendLoggedIn(c *Client, send func(context.Context, http.Header, func() (status int))) {
	c.loggedIn = send
}

// HearHeaders shows a function the headers of each attempt that is answered.
func HearHeaders(c *Client, hear func(request, answer http.Header)) { c.hear = hear }

// NewClient makes a client without a timeout of its own: the context bounds each request.
func NewClient(url func() string, replica int, c contract.Contract) *Client {
	return &Client{URL: url, Replica: replica, Contract: c, HTTP: trigger.NewClient(4)}
}

// Close closes the client's idle connections.
func (c *Client) Close() { c.HTTP.CloseIdleConnections() }

// Actor makes an actor that sends one request, without retries.
func (c *Client) Actor(name, class string, r Request) Actor {
	return Actor{Name: name, Class: class, Act: func(ctx context.Context, cs Case) Play {
		a := c.Send(ctx, cs, r)
		return c.Play(a)
	}}
}

// Send makes one attempt that the rate limit lets in. A lost answer is no error: it has status 0.
func (c *Client) Send(ctx context.Context, cs Case, r Request) Attempt {
	attempts, _ := c.sendPatiently(ctx, cs, r)
	return attempts[len(attempts)-1]
}

// sendPatiently also returns the attempts that were limited, and the wait that the last one asks for if it was.
func (c *Client) sendPatiently(ctx context.Context, cs Case, r Request) (attempts []Attempt, asked time.Duration) {
	c.Limit.DoAt(ctx, c.Replica, cs.Key, func() (bool, string) {
		a := c.sendOnce(ctx, cs, r)
		limited := a.Status == http.StatusTooManyRequests && contract.RateLimited(a.Status, c.Contract.Read(c.received(a)).Answer)
		if attempts, asked = append(attempts, a), 0; limited {
			asked = throttle.RetryAfter(a.retryAfter)
		}
		return limited, a.retryAfter
	})
	return attempts, asked
}

func (c *Client) sendOnce(ctx context.Context, cs Case, r Request) (a Attempt) {
	a = Attempt{Method: r.Method, Path: r.Path, Body: r.Body, Request: r.Meaning, Key: cs.Key, Replica: c.Replica}
	a.SentNS = int64(time.Since(cs.Began))
	defer func() { a.DoneNS = int64(time.Since(cs.Began)) }()
	header := c.header(cs, r)
	a.Trace = history.TraceID(header.Get(history.TraceHeader))
	var resp trigger.Reply
	var err error
	send := func() int {
		resp, err = trigger.Send(ctx, c.HTTP, trigger.Attempt{Method: r.Method, URL: c.URL() + r.Path, Header: header, Body: []byte(r.Body)})
		return resp.Status
	}
	if c.loggedIn == nil {
		send()
	} else {
		c.loggedIn(ctx, header, send)
	}
	if err != nil {
		return a
	}
	if resp.Status >= http.StatusBadRequest { // Express resets the connection a moment later if an error handler has answered and goes on
		c.HTTP.CloseIdleConnections()
	}
	a.retryAfter = resp.Header.Get("Retry-After")
	if c.hear != nil {
		c.hear(header, resp.Header)
	}
	if c.Saw != nil {
		c.Saw(resp.Body)
	}
	got := resp.Received(c.Contract, func(name string) bool { return c.Contract.Meanings.Reads(resp.Status, name) })
	a.Status, a.Answer, a.Marked = got.Status, got.Body, got.Marked
	a.Headers = contract.NoteCookie(&c.Contract.Meanings, got.Headers, got.Status, resp.Header)
	read := c.Contract.Read(c.received(a))
	if read.Status != a.Status {
		a.Status, a.Received = read.Status, a.Status
	}
	return a
}

func (c *Client) header(cs Case, r Request) http.Header {
	h := http.Header{}
	if r.Sign != nil {
		r.Sign(h, cs)
	} else {
		h.Set("Idempotency-Key", cs.Key)
		h.Set("Content-Type", cmp.Or(r.ContentType, "application/json"))
		if cs.Token != "" {
			h.Set("Authorization", "Bearer "+cs.Token)
		}
	}
	if h.Get(history.TraceHeader) == "" {
		h.Set(history.TraceHeader, history.Trace(cs.Key, int64(c.Replica), int(c.sent.Add(1))))
	}
	return h
}

// received is the answer to an attempt as the service sent it.
func (c *Client) received(a Attempt) contract.Received {
	return contract.Received{Route: c.Route, Status: a.Shown(), Marked: a.Marked, Headers: a.Headers, Body: a.Answer}
}

// Shown is the status that the service sent.
func (a Attempt) Shown() int { return cmp.Or(a.Received, a.Status) }

// Lost is the class of an answer that never came.
const Lost = "lost"

// retryPause is how long Settle waits between two attempts.
const retryPause = 20 * time.Millisecond

// lastAnswer bounds the wait of Settle for an attempt that is under way when its time is over.
const lastAnswer = 10 * time.Second

// Settle retries a request until its key has a final answer. It stops after give, or when known says that further attempts tell nothing new. It never
// stops during an attempt, so that the result does not depend on timing. The time that known spends in AwaitRestart does not count.
func (c *Client) Settle(ctx context.Context, cs Case, r Request, give time.Duration, known func([]Attempt) bool) (attempts []Attempt) {
	for began := time.Now(); ; {
		sending, cancel := context.WithDeadline(ctx, began.Add(give+min(give, lastAnswer))) // a server may never answer
		sent, asked := c.sendPatiently(sending, cs, r)
		cancel()
		for _, a := range sent {
			a.Settle = true
			attempts = append(attempts, a)
		}
		if c.Final(attempts[len(attempts)-1]) || known(attempts) {
			return attempts
		}
		restart := attempts[len(attempts)-1].restart
		began = began.Add(restart)
		used := time.Since(began)
		// A claim may last for minutes, and each attempt counts towards a rate limit.
		pause := max(retryPause, asked, min(used/10, give/50))
		if restart > 0 { // each retry may end the server again, so longer pauses keep the starts few
			pause = max(pause, min(used, (give-used)/2))
		}
		select {
		case <-ctx.Done():
			return attempts
		case <-time.After(min(pause, give-used)):
		}
		if used+pause >= give {
			return attempts
		}
	}
}

// Final tells whether an attempt got its key's final answer.
func (c *Client) Final(a Attempt) bool { return contract.Answer(c.Class(a)).Final() }

// Play describes an actor that made one attempt.
func (c *Client) Play(a Attempt) Play {
	return Play{Answer: schedule.Answer{Status: a.Status, Received: a.Received, Class: c.Class(a), Body: string(a.Answer), Trace: a.Trace}, Sent: []Attempt{a}}
}

// AskedWait is the wait that the last answer asks for; 0 if it names none.
func (p Play) AskedWait() time.Duration {
	if len(p.Sent) == 0 {
		return 0
	}
	return throttle.RetryAfter(p.Sent[len(p.Sent)-1].retryAfter)
}

// Class names an attempt's answer by the contract, or Lost.
func (c *Client) Class(a Attempt) string {
	if a.Status == 0 {
		return Lost
	}
	class := c.Contract.Read(c.received(a)).Answer
	if class == contract.AnswerUnknown {
		return "unknown"
	}
	return string(class)
}
