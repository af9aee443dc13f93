package testbed

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/wire"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// This file leads the calls between the processes of the service. A call to a companion is a step.

// connectCompanions opens the paths of a sealed process to the companions that may listen.
func (b *Testbed) connectCompanions(ctx context.Context, process int) error {
	for _, c := range b.served().Companions {
		if !b.Sealed() || c.Every != "" {
			continue
		}
		own := func(s *store.Service) { s.Undeclared, s.Companion = true, true }
		if _, err := b.connectService(ctx, c.Name, process, own); err != nil {
			return err
		}
	}
	return nil
}

// showsItsWork says whether a service is a companion whose changes the test sees. One that uses no store of the test
// may keep them to itself, whatever else it calls, so the calls to it are judged in their place.
func (b *Testbed) showsItsWork(service string) bool {
	return slices.ContainsFunc(b.listenersOf(seal.Companion, service), seal.Listener.UsesStore)
}

func (b *Testbed) listenersOf(role seal.Role, name string) []seal.Listener {
	return slices.DeleteFunc(b.network.Listeners(), func(l seal.Listener) bool { return l.Of.Role != role || l.Of.Name != name })
}

// answerOwnProcess takes a dial to a companion, or to the name that the servers have in the Compose file.
func (b *Testbed) answerOwnProcess(d *seal.Dial) bool {
	if d.Path != "" || b.hasStoreFor(d.Addr()) {
		return false
	}
	listeners, taken := b.calleesOf(d)
	if len(listeners) > 0 && listeners[0].Of.Role == seal.Server && b.answerForService(d) { // the recording must hear it
		return true
	}
	if n := len(listeners); n > 0 { // so duplicates at different servers reach different processes of the callee
		first := max(d.From.Number-1, 0) % n
		listeners = slices.Concat(listeners[first:], listeners[:first])
	}
	for _, l := range listeners {
		if conn, err := l.Dial(d.Context()); err == nil {
			b.passToProcess(d, l, conn)
			break
		}
	}
	return taken // if all are down, the dial is refused
}

// calleesOf finds the listeners that a dial means. There are none if its process does not listen on that port.
func (b *Testbed) calleesOf(d *seal.Dial) (_ []seal.Listener, isOwn bool) {
	t := b.served()
	for _, c := range t.Companions {
		if found := onPort(b.listenersOf(seal.Companion, c.Name), d.Port); d.Host == seal.Localhost && len(found) > 0 {
			return found, true
		}
	}
	if t.ServiceAt(httpwire.HostName(d.Addr())) != "" || b.guard.Allows(d.Addr()) {
		return nil, false
	}
	servers := target.Companion{Compose: t.Start.Compose} // they come first: a worker may have their variables
	for i, c := range append([]target.Companion{servers}, t.Companions...) {
		role := seal.Companion
		if i == 0 {
			role = seal.Server
		}
		service, _ := t.Project().Service(c.Compose) // an empty one without the field
		port, named := service.PortAt(d.Host, d.Port)
		if all := b.listenersOf(role, c.Name); len(all) > 0 && (named || c.Name == d.Host) {
			if found := onPort(all, cmp.Or(port, d.Port)); len(found) > 0 {
				return found, true
			}
			return slices.DeleteFunc(all, func(l seal.Listener) bool { return !l.Given }), true // PORT has moved it
		}
	}
	return nil, false
}

func onPort(listeners []seal.Listener, port int) []seal.Listener {
	return slices.DeleteFunc(slices.Clone(listeners), func(l seal.Listener) bool { return l.Port != port })
}

// opensStream matches the head of a request whose answer does not end.
var opensStream = regexp.MustCompile(`(?im)^(upgrade: *websocket|accept: *text/event-stream)`)

// passToProcess makes steps of the calls to a companion. It relays all else over conn, which leads to the callee: calls
// to the servers or to the caller's own kind, streams, TLS and other protocols.
func (b *Testbed) passToProcess(d *seal.Dial, to seal.Listener, conn net.Conn) {
	var proxy *httpwire.Proxy
	if to.Of.Role == seal.Companion && d.From.Name != to.Of.Name {
		proxy = b.proxyTo(d, to.Of.Name)
	}
	if proxy != nil {
		if head := d.Peek(longestHead, speaksWithin); !httpwire.Greets(head) || wire.IsTLS(head) || opensStream.Match(head) {
			proxy = nil
		}
	}
	if proxy == nil {
		d.Relay(d.Context(), conn)
		return
	}
	_ = conn.Close() // it has shown that the process is up; each call gets a connection of its own
	if client, err := d.Accept(); err == nil {
		front := httpwire.Front{Route: func(string, http.Header) *httpwire.Proxy { return proxy }, Ledger: &b.Ledger}
		front.Serve(store.WithCallee(d.Context(), to.Dial), client, net.JoinHostPort(d.Host, strconv.Itoa(d.Port)))
	}
}
