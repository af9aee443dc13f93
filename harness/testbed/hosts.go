package testbed

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/collector"
	"github.com/idemstorm/idemstorm/harness/provider/stripe"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// otherHosts is how the paths to all hosts that nobody has described are named.
const otherHosts = "other hosts"

// greetsWithin is how long a client may take to begin its call, on a port that does not say which protocol it speaks.
const greetsWithin = 5 * time.Second

// connectUndeclared opens the paths of a sealed process to the hosts that the target file does not name. The ledger of
// effects judges all their calls.
func (b *Testbed) connectUndeclared(ctx context.Context, process int) (err error) {
	if !b.Sealed() {
		return nil
	}
	if call, needed := b.served().UndeclaredStripe(); needed {
		_, err = b.connectService(ctx, stripe.Host, process, func(s *store.Service) { s.Call, s.Undeclared = call, true })
	}
	if err == nil {
		_, err = b.connectService(ctx, otherHosts, process, func(s *store.Service) { s.Undeclared, s.AnyHost = true, true })
	}
	return err
}

// pathToService is that of the process of a dial, or else that of the commands; nil for none.
func (b *Testbed) pathToService(d *seal.Dial, is func(*store.Named) bool) (found store.Path) {
	process := b.processOf(d)
	for _, r := range b.attached.Routes() {
		if r.To.Driver.Service && is(r.To) && (r.Process == process || r.Process == 0 && found == nil) {
			found = r.Path
		}
	}
	return found
}

// answerKnownHost takes the calls to the hosts under calls, and to those of Stripe.
func (b *Testbed) answerKnownHost(d *seal.Dial) bool {
	host := httpwire.HostName(d.Addr())
	service := b.served().ServiceAt(host)
	return d.Path == "" && service != "" && (httpwire.HostName(service) == host || greets(d)) && b.serveCalls(d)
}

// answerOtherHost takes the calls to all other hosts. Those of a cloud to its own machines are none of the service.
func (b *Testbed) answerOtherHost(d *seal.Dial) bool {
	ip, _ := netip.ParseAddr(d.Host) // a name is no such address
	if d.Path != "" || ip.IsLinkLocalUnicast() || b.guard.IsStore(d.Addr()) {
		return false
	}
	if greets(d) {
		return b.answerSigned(d) || b.serveCalls(d)
	}
	first := d.Peek(longestHead, speaksWithin)
	if len(first) == 0 {
		return b.greetSilent(d)
	}
	return takeMetrics(d, first)
}

// takeMetrics reads a connection to its end if it has begun with metrics.
func takeMetrics(d *seal.Dial, first []byte) (taken bool) {
	if !collector.SendsMetrics(first) {
		return false
	}
	if conn, err := d.Accept(); err == nil {
		defer conn.Close()
		defer context.AfterFunc(d.Context(), func() { conn.Close() })()
		_, _ = io.Copy(io.Discard, conn) // it ends with an error when the testbed closes
	}
	return true
}

func greets(d *seal.Dial) bool {
	return d.Port == 80 || d.Port == 443 || httpwire.Greets(d.Peek(httpwire.Greeting, greetsWithin))
}

// proxyTo is that of the path of a dial's process to a service; nil for none.
func (b *Testbed) proxyTo(d *seal.Dial, service string) *httpwire.Proxy {
	if path := b.pathToService(d, func(n *store.Named) bool { return n.Name == service }); path != nil {
		return path.(store.Caller).Calls()
	}
	return nil
}

func (b *Testbed) serveCalls(d *seal.Dial) (taken bool) {
	if b.proxyTo(d, otherHosts) == nil {
		return false
	}
	if conn, err := d.Accept(); err == nil {
		route := func(host string, h http.Header) *httpwire.Proxy {
			service := b.served().ServiceAt(host)
			if service == "" && stripe.IsCall(h) {
				service = b.served().ServiceAt(stripe.Host)
			}
			return b.proxyTo(d, cmp.Or(service, otherHosts))
		}
		front := httpwire.Front{Route: route, Ledger: &b.Ledger, Pass: b.guard.Download}
		front.Serve(d.Context(), conn, net.JoinHostPort(d.Host, strconv.Itoa(d.Port)))
	}
	return true
}

// CallTrouble is for the harness itself. It says what the calls of the service have met that may explain a failure, and
// what to do; "" for nothing. sure is false if that is only a neutral answer.
func (b *Testbed) CallTrouble() (text string, sure bool) {
	for _, path := range slices.Backward(b.CallPaths) {
		if refused := path.Proxy.Refused(); refused != "" {
			return "its call to " + path.Service + " failed too: " + refused, true
		}
	}
	if lines := b.Ledger.Unread(time.Time{}); len(lines) > 0 {
		return lines[0], true
	}
	return b.Ledger.NeutralHint(), false
}

// withCallTrouble adds CallTrouble to the text of a failure.
func (b *Testbed) withCallTrouble(err error) error {
	if text, _ := b.CallTrouble(); text != "" && err != nil {
		return fmt.Errorf("%w; %s", err, text)
	}
	return err
}

// firstHost is the first name under calls that is a host; "" for none.
func firstHost(t target.Target) (first string) {
	for name := range t.Calls {
		if target.IsHost(name) && (first == "" || name < first) {
			first = name
		}
	}
	return first
}
