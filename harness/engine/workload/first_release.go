package workload

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// firstRelease makes requests as the first release did, so that the commands in its reports send the same ones again. It
// drew its numbers in another order, and had the bodies of the bundled server built in. Its output must never change.
type firstRelease struct{ *builder }

func (b firstRelease) bundled() bool { return b.target.PathArgument() == "" }

func (b firstRelease) fresh(kind target.Kind) history.Operation {
	if order, found := b.target.Endpoint("order"); found && b.bundled() && kind == target.Refused {
		return b.request(order, kind)
	}
	return b.request(b.choose(), kind)
}

func (b firstRelease) request(e *target.Endpoint, kind target.Kind) history.Operation {
	o := b.unkeyed(e)
	if b.bundled() && kind == target.Refused {
		o.Body = []byte(orderBody(b.symbol(), 1_000_000_000))
	}
	o.Key = b.key()
	o.Keys, o.Body = []string{b.target.Key.HeaderValue(o.Key)}, b.ended(o.Body)
	if b.bundled() {
		return o
	}
	return rendered(o, e, kind, o.Key)
}

func (b firstRelease) unkeyed(e *target.Endpoint) history.Operation {
	o := b.withoutKey(e, target.Usual, "")
	if !b.bundled() {
		return rendered(o, e, target.Usual, b.key())
	}
	o.ContentType, o.Body = "application/json", []byte(b.bundledBody(e.Name()))
	return o
}

func rendered(o history.Operation, e *target.Endpoint, kind target.Kind, key string) history.Operation {
	r := e.Render(kind, target.Values{Key: key})
	o.Path, o.Body, o.Token = r.Path, r.Body, r.Token
	return o
}

func (b firstRelease) keyless() history.Operation {
	at := slices.IndexFunc(b.endpoints, func(w weighted) bool { return !w.UsesPosition() })
	o := b.unkeyed(b.endpoints[max(0, at)].Endpoint)
	o.Retry = ""
	return o
}

func (b firstRelease) bundledBody(endpoint string) string {
	switch endpoint {
	case "order":
		return orderBody(b.symbol(), 1+b.rnd.IntN(5))
	case "roll":
		return fmt.Sprintf(`{"symbol":%q}`, b.symbol())
	case "checkout":
		return fmt.Sprintf(`{"plan":"pro","amount_cents":%d}`, 1000+b.rnd.IntN(9000))
	case "account":
		return fmt.Sprintf(`{"name":"Trader %d"}`, b.rnd.IntN(1e6))
	case "waitlist":
		return fmt.Sprintf(`{"email":"w%d@example.org"}`, b.rnd.Uint32())
	}
	return "{}"
}

func (b firstRelease) symbol() string {
	return []string{"AAPL", "MSFT", "NVDA", "AMZN", "GOOG", "META", "TSLA", "AMD"}[b.rnd.IntN(8)]
}

func orderBody(symbol string, quantity int) string {
	return fmt.Sprintf(`{"symbol":"%s","side":"buy","quantity":%d,"type":"market"}`, symbol, quantity)
}

func (b firstRelease) variants(o *history.Operation) (out []history.Operation) {
	if o.Route == "order" {
		note, quantity, symbol := notes[int(b.serial)%len(notes)], 1+b.rnd.IntN(5), b.symbol()
		noted := func(symbol string, quantity int, note string) string {
			return withMember(orderBody(symbol, quantity), "client_note", note)
		}
		o.Body = []byte(noted(symbol, quantity, note.body))
		return append([]history.Operation{
			other(*o, "quantity changed", noted(symbol, quantity+1, note.body)),
			other(*o, note.name, noted(symbol, quantity, note.other)),
			other(*o, "client_note left out", orderBody(symbol, quantity)),
			same(*o, "string escapes", noted(fmt.Sprintf(`\u%04X%s`, symbol[0], symbol[1:]), quantity, note.body)),
		}, objectVariants(*o)...)
	}
	if e, _ := b.target.Endpoint(o.Route); o.Route == "close" {
		out = append(out, other(*o, "other position", string(o.Body)))
		out[0].Path = e.Render(target.Usual, target.Values{Position: "999999999"}).Path
	}
	out = append(out, other(*o, "one member more", withMember(string(o.Body), "note", "1")))
	return append(out, objectVariants(*o)...)
}

// situation sends the probes of one situation, and returns false if there were none for it.
func (b firstRelease) situation(s contract.Situation, client int) bool {
	switch s {
	case contract.FirstUse, contract.AfterRefusal, contract.AfterFailure, contract.SameInFlight:
		probes[s](b.builder, client)
	case contract.Repeated:
		b.requestPair(s, client, target.Usual, target.Usual)
	case contract.OtherRequest:
		b.requestPair(s, client, target.Usual, target.Other)
	case contract.OtherInFlight:
		b.atOnce(s, client, target.Slow, target.Slow, target.Slow, target.Other)
	case contract.KeyMissing:
		b.probe(b.unkeyed(b.choose()), s, client)
	case contract.KeyMalformed:
		key := b.key()
		if value := b.target.Key.MalformedValue(key); value != b.malformed {
			e := b.choose()
			o := rendered(b.unkeyed(e), e, target.Usual, key)
			o.Keys, b.malformed = []string{value}, value
			b.probe(o, s, client)
		}
	case contract.OtherUser:
		if len(b.accounts) < 2 {
			return false
		}
		o := b.as(b.accounts[0].ID, b.fresh(target.Usual))
		o.After = b.first(o, s, client)
		b.probe(b.as(b.accounts[1].ID, o), s, client)
	default:
		return false
	}
	return true
}

func (b firstRelease) situations() {
	needs := map[contract.Situation][]target.Kind{
		contract.OtherRequest: {target.Other}, contract.SameInFlight: {target.Slow}, contract.OtherInFlight: {target.Slow, target.Other},
		contract.AfterRefusal: {target.Refused}, contract.AfterFailure: {target.Failing},
	}
	client := 0
	for _, s := range contract.Situations {
		if len(b.contract.Promises) == 0 || b.contract.Promise(s).Does == contract.Unstated || !b.has(needs[s]...) {
			continue
		}
		for i := 0; i < b.Keys && !b.done() && b.situation(s, client%b.Clients); i++ {
			client++
		}
	}
}
