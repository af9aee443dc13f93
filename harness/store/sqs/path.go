package sqs

import (
	"context"
	"errors"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/provider/aws"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// steps describes the steps of a process. SQS has no sessions, so all its connections count as one.
var steps = broker.Steps{Store: "sqs", Conn: 1}

// path is the endpoint of one process.
type path struct {
	broker.Gate
	*server
	process int
	http    loopback.Server
	link    *wire.Proxy

	polls map[string]int // how many are open, for each queue that the process has polled
	life  int            // counts how often the process was gone
}

// Connect implements store.Store.
func (s *server) Connect(ctx context.Context, process int) (_ store.Path, err error) {
	p := &path{server: s, process: process, polls: map[string]int{}}
	p.http.Handler = http.HandlerFunc(p.serve)
	if err := p.http.Up(ctx); err != nil {
		return nil, err
	}
	if p.link, err = wire.Listen(wire.Options{Upstream: p.http.Addr}); err != nil {
		return nil, errors.Join(err, p.http.Down())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paths[process] = p
	return p, nil
}

func (p *path) URL() string       { return "http://" + p.link.Addr() }
func (p *path) Link() *wire.Proxy { return p.link }

// Variables implements store.Configurer.
func (p *path) Variables() map[string]string { return map[string]string{aws.SQSEndpoint: p.URL()} }

// errCut ends a call without an answer.
var errCut = errors.New("the connection is cut")

// pass takes a step through the gate. do runs with mu held.
func (p *path) pass(ctx context.Context, s *step.Step, do func()) error {
	passed := p.Pass(ctx, s, func() error {
		p.mu.Lock()
		defer p.mu.Unlock()
		do()
		p.wake()
		return nil
	})
	if !passed {
		return errCut
	}
	return nil
}

func (p *path) serve(w http.ResponseWriter, r *http.Request) {
	c, err := readCall(w, r)
	var result any
	if err == nil {
		result, err = p.act(r.Context(), c)
	}
	if errors.Is(err, errCut) {
		panic(http.ErrAbortHandler)
	}
	c.answer(w, result, err)
}

func (p *path) act(ctx context.Context, c *call) (any, error) {
	switch c.action {
	case "CreateQueue", "GetQueueUrl", "ListQueues":
		return p.findQueues(c)
	}
	if c.queueName() == "" {
		return nil, refusal{"MissingParameter", "The request must contain the parameter QueueUrl."}
	}
	p.mu.Lock()
	q := p.queue(c.queueName())
	p.mu.Unlock()
	switch c.action {
	case "ReceiveMessage":
		return p.receive(ctx, q, c)
	case "SendMessage", "SendMessageBatch":
		return c.each(func(entries []entry) ([]outcome, error) { return p.send(ctx, q, entries) })
	case "DeleteMessage", "DeleteMessageBatch":
		return c.each(func(entries []entry) ([]outcome, error) { return p.delete(ctx, q, entries) })
	case "ChangeMessageVisibility", "ChangeMessageVisibilityBatch":
		return c.each(func(entries []entry) ([]outcome, error) { return p.changeVisibility(ctx, q, entries) })
	}
	return p.manage(q, c)
}
