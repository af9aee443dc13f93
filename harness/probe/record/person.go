package record

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/testbed"
)

const (
	mostListening = 4 * time.Hour
	lastWithin    = 30 * time.Second // after Enter, for the writes that are still open
)

// Person uses the application from outside the test, until they press Enter. Their clicks are saved as they come.
type Person struct {
	Keyboard io.Reader
	Tell     func(line string)
	File     string // takes the clicks
	Again    string // the command that tests those

	typed chan error // gets the next line, also if its turn was put off

	mu         sync.Mutex // guards the following
	transcript *transcript
	crowded    bool
	upgraded   bool
	hasRoute   bool
	told       map[string]bool
	cancel     func() // ends the turn; nil between turns
	isPutOff   bool
}

// WasAsked is false until the service has started for them, and after PutOff.
func (p *Person) WasAsked() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.transcript != nil && !p.isPutOff
}

// PutOff ends a turn in which no click has worked yet, and says why. The person gets another turn.
func (p *Person) PutOff(why string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cancel != nil && !p.hasRoute && !p.isPutOff {
		p.isPutOff = true
		p.Tell(why)
		p.cancel()
	}
}

// Clicks are those so far.
func (p *Person) Clicks() Clicks {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.transcript.clicks()
}

func (p *Person) send(ctx context.Context, bed *testbed.Testbed, begin beginFunc, _ io.Writer) (ended, err error) {
	inside, outside := testbed.PortsOf(bed)
	return nil, testbed.Visit(ctx, bed, func(ctx context.Context, service testbed.Dial) error {
		relay := p.relay(inside, func(ctx context.Context, req Request) func(answer) {
			bed.Target.Redactor().Learn(req.secrets()) // the logs may show them
			return begin(ctx, req)
		})
		defer relay.stop()
		relay.adapt = backTo(outside, bed.URLs()[0])
		stop, err := listenAt(ctx, outside, relay, service)
		if err != nil {
			return err
		}
		defer stop()
		p.Tell(fmt.Sprintf("Open http://localhost:%d and use your application. Then press Enter here.", outside))
		err = p.awaitEnter(ctx)
		relay.awaitWrites(ctx, lastWithin)
		return err
	})
}

// relay writes down what passes.
func (p *Person) relay(port int, begin beginFunc) *relay {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.transcript, p.told, p.isPutOff = newTranscript(port, time.Now()), map[string]bool{}, false
	r := newRelay(func(ctx context.Context, req Request) func(answer) {
		sent := time.Now()
		req.click = &click{passes: !req.writes() && !req.asksForPage()}
		end := begin(ctx, req)
		return func(a answer) {
			p.noteAnswer(req, sent, a) // within its turn, so that the order is that of the service
			end(a)
			p.noteWork(req, a)
		}
	})
	r.finishesWrites = true
	return r
}

func (p *Person) noteAnswer(req Request, sent time.Time, a answer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.upgraded = p.upgraded || a.status == http.StatusSwitchingProtocols
	req.click.saved = p.transcript.note(req, sent, a)
}

func (p *Person) noteWork(req Request, a answer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := req.click
	if req.onlyKeepsSocket() || c.awaitsDocument || c.intent.onlyReads && c.kept == "" {
		return
	}
	name, why := withLabel(c.route, c.intent.procedure), ""
	if req.isTooLarge() {
		why = tooLarge
	} else if req.isOfSocket() && len(c.work) > 0 {
		why = overSocket
	}
	if p.transcript.all.Full {
		p.tellOnce("Your further clicks serve only this test, since there are too many to save.")
	}
	isUnseen := req.writes() && a.succeeded() && (c.crowded || why != "")
	p.crowded = p.crowded || isUnseen && c.crowded
	if c.saved != nil && (c.kept != "" || isUnseen) {
		c.saved.Route, p.hasRoute = c.route, true
		if req.writes() && !c.crowded { // the page after a redirect may show the work of a job
			c.wanted, c.saved.Work = c.mainWork, c.mainWork
		}
		p.save()
	}
	switch {
	case c.kept != "":
		p.tellOnce("Kept " + c.kept)
	case req.writes() && !a.succeeded():
		p.tellOnce(fmt.Sprintf("Not kept: %s got %s", name, describeAnswer(a.status, "")))
	case why != "":
		p.tellOnce(fmt.Sprintf("Not kept: %s: %s", name, why))
	case req.writes() && !p.told["Kept "+name] && len(c.mainWork) == 0:
		p.tellOnce("Heard " + name + ", but saw no change yet")
	}
}

func (p *Person) tellOnce(line string) {
	if !p.told[line] {
		p.told[line] = true
		p.Tell(line)
	}
}

// save replaces earlier clicks only with some that have a route.
func (p *Person) save() (saved bool) {
	clicks := p.transcript.clicks()
	_, err := os.Stat(p.File)
	if len(clicks.Requests) == 0 || err == nil && !p.hasRoute {
		return false
	}
	if err := clicks.save(p.File); err != nil {
		p.tellOnce(fmt.Sprintf("Your clicks serve only this test, since %s cannot be written.", p.File))
		return false
	}
	return true
}

// awaitEnter also takes the end of the input, if there is something to test by then.
func (p *Person) awaitEnter(ctx context.Context) error {
	turn, cancel := context.WithCancel(ctx)
	defer cancel()
	p.setCancel(cancel)
	defer p.setCancel(nil)
	if p.typed == nil {
		p.typed = make(chan error, 1)
		go func() { p.typed <- skipLine(p.Keyboard) }() // without a line, it ends with the process
	}
	tooLong := time.After(mostListening)
	for {
		select {
		case err := <-p.typed:
			p.typed = nil
			if err == nil || len(p.Clicks().Requests) > 0 {
				return nil
			}
			p.Tell("The input is closed, so Enter cannot come. End with Ctrl-C, and then run: " + p.Again)
		case <-tooLong:
			return errors.New("--listen: nobody has pressed Enter for four hours")
		case <-turn.Done():
			return ctx.Err()
		}
	}
}

func (p *Person) setCancel(cancel func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cancel = cancel
}

// skipLine reads no further, since later lines may answer questions.
func skipLine(in io.Reader) error {
	var key [1]byte
	for key[0] != '\n' && key[0] != '\r' {
		if _, err := io.ReadFull(in, key[:]); err != nil {
			return err
		}
	}
	return nil
}

func (p *Person) complete(r *Recording) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, k := range r.Quiet {
		if saved := k.click.saved; saved != nil {
			saved.Route = k.Route
			p.hasRoute = p.hasRoute || k.Status == http.StatusAccepted
		}
	}
	r.Crowded = p.crowded
	if p.upgraded {
		r.Notes = append(r.Notes, "What was sent through a WebSocket is not tested.")
	}
	if !p.isPutOff && p.save() {
		p.Tell("Saved your clicks. To test them again: " + p.Again)
	}
}
