package record

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Player sends saved clicks again, one after the other, with the cookies, tokens and ids that the service gives now.
// It serves one recording.
type Player struct {
	Clicks      Clicks
	Pauses      bool     // it takes its time as the person did, in which a job may have ended
	NotCompared []string // of the target file

	built   builtActions
	values  renewed
	cookies map[[2]string]string // the new values, by name and old value
	missed  []missedClick
	stale   string // see Recording
}

// missedClick is a saved click that gets no test. Its Name is the saved route.
type missedClick struct {
	Missed
	routeNow string
	intent   intent
}

// covers reports whether a kept request asks for the same as the click.
func (m missedClick) covers(k *Kept) bool {
	return (k.Route == m.Name || k.Route == m.routeNow) && k.did.String() == m.intent.String()
}

func (p *Player) send(ctx context.Context, bed *testbed.Testbed, begin beginFunc, log io.Writer) (ended, err error) {
	p.built = actionsBuiltFor(bed.Target)
	return nil, testbed.Visit(ctx, bed, func(ctx context.Context, to testbed.Dial) error {
		return p.play(ctx, to, log, func(ctx context.Context, req Request) func(answer) {
			bed.Target.Redactor().Learn(req.secrets()) // the logs may show them
			return begin(ctx, req)
		})
	})
}

func (p *Player) play(ctx context.Context, to testbed.Dial, log io.Writer, begin beginFunc) error {
	p.values, p.cookies = newRenewed(), map[[2]string]string{}
	for i, c := range p.Clicks.Requests {
		c = p.built.renew(c)
		var pause time.Duration
		if p.Pauses && i > 0 {
			pause = min(time.Duration(c.AtMS-p.Clicks.Requests[i-1].AtMS)*time.Millisecond, longestPause)
		}
		if err := service.Pause(ctx, pause); err != nil {
			return err
		}
		if why := c.whyUnplayable(); why != "" {
			if c.Route != "" {
				p.missed = append(p.missed, missedClick{Missed: Missed{Name: c.Route, Why: why}})
			}
			continue
		}
		req, within := p.renew(c), answerWithin
		if req.click.passes && len(c.Gives)+len(c.Cookies) == 0 {
			within = pageWithin
		}
		end := begin(ctx, req)
		a := ask(ctx, to, req, within)
		end(a)
		p.learn(c, req, a)
		p.compare(c, req, a)
		fmt.Fprintf(log, "%s %s: %s; when clicked: %s\n", c.Method, patternOf(strings.Join(req.segments(), "/")),
			describeAnswer(a.status, a.leadsTo()), describeAnswer(c.Status, c.LeadsTo))
	}
	return ctx.Err()
}

// renew returns the request of a click as a browser would send it now.
func (p *Player) renew(c *Click) Request {
	req := walkerFor(c.request(), p.values.textOf).request(c.request())
	for i, line := range req.Header["Cookie"] {
		req.Header["Cookie"][i] = replacePairs(cookiePair, line, func(name, value string) string {
			return cmp.Or(p.cookies[[2]string{name, value}], value)
		})
	}
	if req.Header.Get("Content-Length") != "" {
		req.Header.Set("Content-Length", fmt.Sprint(len(req.Body)))
	}
	wanted := slices.DeleteFunc(slices.Clone(c.Work), func(table string) bool { return effect.Place{Table: table}.In(p.NotCompared) })
	req.click = &click{passes: c.Route == "" && !req.writes(), wanted: wanted}
	return req
}

// learn takes what an answer has in the places of the old values.
func (p *Player) learn(c *Click, req Request, a answer) {
	for name, old := range c.Cookies { // unless it is set again, the browser keeps what it has
		p.cookies[[2]string{name, old}] = req.cookies()[name]
	}
	for name, now := range a.cookies() {
		old := cmp.Or(c.Cookies[name], c.request().cookies()[name])
		p.cookies[[2]string{name, old}] = now
	}
	p.values.learn(c.Gives, valuesOf(req, a))
}

// compare notes a click that no longer does what it did.
func (p *Player) compare(c *Click, req Request, a answer) {
	then, now := describeAnswer(c.Status, c.LeadsTo), describeAnswer(a.status, a.leadsTo())
	lacking := req.click.lacks(req.click.work)
	isSameKind := a.status/100 == c.Status/100 && a.leadsTo() == c.LeadsTo
	why := ""
	miss := func(m Missed) { p.missed = append(p.missed, missedClick{m, req.click.route, req.click.intent}) }
	switch {
	case c.Route == "":
		return
	case !isSameKind:
		why = fmt.Sprintf("gets %s instead of %s", now, then) + aboutLostAction(a)
	case len(lacking) > 0:
		why = "no longer changes " + strings.Join(lacking, ", ")
	case !req.writes() && len(req.click.work) == 0:
		miss(Missed{Name: c.Route, Why: "it has changed nothing this time", Reads: true})
		return
	default:
		return
	}
	miss(Missed{Name: c.Route, Why: "its saved click is stale: it " + why, Failed: true})
	p.stale = cmp.Or(p.stale, withLabel(c.Route, req.click.intent.procedure)+" "+why)
}

// complete takes the operations of stale clicks out. A refusal may look like a success that changes little, and would pass.
func (p *Player) complete(r *Recording) {
	r.Stale = p.stale
	for _, m := range p.missed {
		if m.Failed {
			r.Kept, r.Quiet = slices.DeleteFunc(r.Kept, m.covers), slices.DeleteFunc(r.Quiet, m.covers)
			r.Missed = slices.DeleteFunc(r.Missed, func(other Missed) bool { return other.Name == m.routeNow })
		}
	}
	for _, m := range p.missed {
		if !m.Reads || !slices.ContainsFunc(r.Kept, m.covers) {
			r.addMissed(m.Name, m.intent.String(), m.Missed)
		}
	}
	if p.Clicks.Full {
		r.addMissed("further clicks", "", Missed{Why: "there were too many to save"})
	}
}

// ask sends a request to the service, whatever host it names, and follows no redirect.
func ask(ctx context.Context, to testbed.Dial, r Request, within time.Duration) answer {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	path, err := url.ParseRequestURI(r.Path)
	if err != nil {
		return answer{}
	}
	req, err := http.NewRequestWithContext(ctx, r.Method, "http://localhost"+path.RequestURI(), bytes.NewReader(r.Body))
	if err != nil {
		return answer{}
	}
	req.Header, req.Host = r.Header.Clone(), r.Header.Get("Host")
	preferReadable(req.Header)
	got, err := transportTo(to).RoundTrip(req)
	if err != nil {
		return answer{}
	}
	defer got.Body.Close()
	return readAnswer(got).whole(r)
}
