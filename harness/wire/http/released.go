// Package httpwire only forwards, to harness/internal/wire/http, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/wire/http].
package httpwire

import (
	"net/http"

	internal "github.com/idemstorm/idemstorm/harness/internal/wire/http"
)

// Front serves connections that a process has dialled to hosts of its own choice. It ends TLS with a certificate of
// the test's authority, acts as any HTTP proxy that the process takes it for, and hands each call to a Proxy.
type Front = internal.Front

// HostName is how target files and results name an address: without the ports of HTTP and HTTPS, and with one name for
// the machine itself.
func HostName(addr string) string {
	return internal.HostName(addr)
}

// Greeting is how many bytes Greets needs.
const Greeting = internal.Greeting

// Greets reports whether the first bytes of a client are those of HTTP or of TLS.
func Greets(first []byte) bool {
	return internal.Greets(first)
}

// Ledger keeps the calls that a service has carried out, also those whose answer never reached the caller. All methods
// but Follow are about the calls that must happen once. Several proxies may share one.
type Ledger = internal.Ledger

// ExecutedCall is a call that was carried out.
type ExecutedCall = internal.ExecutedCall

// Unclear is a field that was equal in several calls of one request, and in no other: by it, the service may tell a repeated call.
type Unclear = internal.Unclear

// NoKey says in place of a field's name that the service carries out every call.
const NoKey = internal.NoKey

// Form is a path without what differs between requests. part names its n-th such part, from 1.
func Form(path string, part func(n int) string) string {
	return internal.Form(path, part)
}

// Reads reports whether a method changes nothing.
func Reads(method string) bool {
	return internal.Reads(method)
}

// Controller decides what happens to each call. Many connections call its methods at once.
type Controller = internal.Controller

// Call is one HTTP request of the server under test.
type Call = internal.Call

// Outcome is the result of a call.
type Outcome = internal.Outcome

// Options says where a proxy leads to.
type Options = internal.Options

// Proxy is the way of one server to a service that it calls. While it is down, the service cannot be reached.
type Proxy = internal.Proxy

// Listen starts a proxy. The caller must Close it.
func Listen(o Options) (*Proxy, error) {
	return internal.Listen(o)
}

// Exchange is a call that a service has carried out, with its answer.
type Exchange = internal.Exchange

// Recording collects the exchanges of all proxies that share a ledger.
type Recording = internal.Recording

// Neutral answers for a host that nobody has described: with success, and nothing else.
func Neutral(w http.ResponseWriter, r *http.Request) {
	internal.Neutral(w, r)
}

// Write is a call that the service has carried out, and that may have an effect. At a host that nobody has described,
// a GET may have one too.
type Write = internal.Write
