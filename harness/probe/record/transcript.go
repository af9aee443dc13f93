package record

import (
	"slices"
	"time"
)

// The limits of saved clicks. harness/limits.md states them.
const (
	mostClicks     = 20_000
	mostClickBytes = 64 << 20
	mostValues     = 1_000_000 // whose origins are remembered
)

// transcript writes down the requests of a person, and where each of their values came from.
type transcript struct {
	all     Clicks
	bytes   int
	origins map[string]given // by Value.key
}

// given is a value in the first answer that had it. It is zero once a request has sent that value.
type given struct {
	by    *Click
	value Value
}

func newTranscript(port int, now time.Time) *transcript {
	return &transcript{all: Clicks{Schema: clicksVersion, Time: now, Port: port}, origins: map[string]given{}}
}

// note returns nil for a request that is not written down.
func (t *transcript) note(req Request, sent time.Time, a answer) *Click {
	cookies := a.cookies()
	if req.onlyKeepsSocket() || !req.writes() && len(cookies) == 0 && (!req.asksForPage() || a.isStream() || a.status == 0) {
		return nil
	}
	if len(t.all.Requests) == mostClicks || t.bytes > mostClickBytes {
		t.all.Full = t.all.Full || req.writes()
		return nil
	}
	isTooLarge := req.isTooLarge()
	if isTooLarge {
		req.Body = nil
	}
	c := &Click{
		Method: req.Method, Path: req.Path, Header: req.Header, Body: req.Body, TooLarge: isTooLarge,
		AtMS: sent.Sub(t.all.Time).Milliseconds(), Status: a.status, LeadsTo: a.leadsTo(), Cookies: cookies,
	}
	t.all.Requests = append(t.all.Requests, c)
	t.bytes += len(c.Body)
	walkerFor(req, t.use).request(req)
	for _, v := range valuesOf(req, a) {
		if _, known := t.origins[v.key()]; !known && len(t.origins) < mostValues {
			t.origins[v.key()] = given{c, v}
		}
	}
	return c
}

func (t *transcript) use(v Value) string {
	if from := t.origins[v.key()]; from.by != nil {
		from.by.Gives = append(from.by.Gives, from.value)
	}
	t.origins[v.key()] = given{}
	return v.Text
}

// clicks leaves out the reads that no route can need: those after the last one, and polls.
func (t *transcript) clicks() Clicks {
	out, read, needed := t.all, map[[2]string]bool{}, 0
	out.Requests = nil
	for _, c := range t.all.Requests {
		page := [2]string{c.Path, c.Header.Get("Cookie")}
		switch {
		case c.Route != "" || c.request().writes():
			clear(read)
			needed = len(out.Requests) + 1
		case read[page] && len(c.Gives)+len(c.Cookies) == 0:
			continue
		default:
			read[page] = true
		}
		out.Requests = append(out.Requests, c)
	}
	out.Requests = slices.Clip(out.Requests[:needed])
	return out
}
