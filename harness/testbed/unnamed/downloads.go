package unnamed

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// mayDownload says whether the start of the service may still get files from an address.
func (g *Guard) mayDownload(id peer.Identity) bool {
	return g.starting.Err() == nil && id.Kind == "" && (!netwatch.IsLocal(id.Addr) || g.isMirror(id.Addr))
}

// mayDownloadUnread is the rule without namespaces, where only the address of a connection is known. Any other machine
// may be a provider or a hosted store, and a proxy leads to all of them. So they pass only if the file says so.
func (g *Guard) mayDownloadUnread(id peer.Identity) bool {
	if !g.target.AsksForDownloads() {
		return g.mayDownload(id) && g.hasPackages(id.Addr)
	}
	return g.mayDownloadIfAsked(id)
}

func (g *Guard) mayDownloadIfAsked(id peer.Identity) bool {
	return g.mayDownload(id) || g.starting.Err() == nil && g.isHeldBy(id.Addr, seal.IsProxyVariable)
}

// firstBytesWithin is how long a client may take to begin its request.
const firstBytesWithin = 5 * time.Second

// plainHTTP matches a request that is not meant for a proxy, which would lead to any host.
var plainHTTP = regexp.MustCompile(`^[A-Z]{3,7} /`)

// tlsHello begins the first record of a TLS client.
var tlsHello = []byte{22, 3}

// PassRegistry takes HTTP and TLS to a registry of packages until the service is ready, and passes them on as they are.
// Then it cuts them. It leaves a host that it cannot reach.
func (g *Guard) PassRegistry(d *seal.Dial) (taken bool) {
	if !g.mayDownload(g.identify(netwatch.Peer{Addr: d.Addr()})) || !g.hasPackages(d.Addr()) {
		return false
	}
	if first := d.Peek(len("OPTIONS /"), firstBytesWithin); !plainHTTP.Match(first) && !bytes.HasPrefix(first, tlsHello) {
		return false
	}
	g.passing.RLock()
	defer g.passing.RUnlock()
	pass, err := dialOut(g.starting, d)
	if err != nil {
		return false
	}
	g.target.NoteDownload(d.Addr())
	pass()
	return true
}

// Download answers a call from its real server, if the service is not ready yet and the call only gets a public file.
// It writes nothing otherwise, or if it cannot reach the server, such as one of a Compose file.
func (g *Guard) Download(w http.ResponseWriter, r *http.Request, server *url.URL) (answered bool) {
	port := cmp.Or(server.Port(), strconv.Itoa(usualPorts[server.Scheme]))
	addr := net.JoinHostPort(server.Hostname(), port)
	g.passing.RLock()
	defer g.passing.RUnlock()
	if server.Hostname() == seal.Localhost || !g.mayDownload(g.identify(netwatch.Peer{Addr: addr})) {
		if slices.Contains(registries, server.Hostname()) || g.isMirror(addr) { // an invented package looks like an attack
			http.Error(w, "Idemstorm lets no download through now; install your packages first", http.StatusForbidden)
			return true
		}
		return false
	}
	if !isDownload(r) {
		g.withheld.Store(&addr)
		return false
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(g.starting, func() {
		cancel()
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now()) // the client may have stopped reading
	})()
	relay := httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host, r.Out.Host = server.Scheme, server.Host, ""
			for name := range r.Out.Header {
				if !slices.Contains(downloadHeaders, name) {
					delete(r.Out.Header, name)
				}
			}
		},
		ModifyResponse: func(*http.Response) error {
			answered = true
			g.target.NoteDownload(addr)
			return nil
		},
		Transport:    transportTo(addr),
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) {},
		ErrorLog:     log.New(io.Discard, "", 0),
	}
	relay.ServeHTTP(w, r.WithContext(ctx))
	return answered
}

// downloadHeaders are passed on. Any other one may hold a credential, or ask for another method.
var downloadHeaders = []string{
	"Accept", "Accept-Encoding", "Content-Encoding", "Content-Type", "Git-Protocol", "If-Match", "If-Modified-Since",
	"If-None-Match", "If-Range", "If-Unmodified-Since", "Range", "User-Agent",
}

// credentialHeader only saves a server a call that would lack its credential.
var credentialHeader = regexp.MustCompile(`(?i)auth|key|token|secret`)

// isDownload is true for a read without a credential. Git fetches with a POST (gitprotocol-http).
func isDownload(r *http.Request) bool {
	for name := range r.Header {
		if credentialHeader.MatchString(name) && !strings.HasPrefix(name, "Proxy-") || name == "Upgrade" {
			return false
		}
	}
	if r.Method == http.MethodPost {
		return r.Header.Get("Content-Type") == "application/x-git-upload-pack-request"
	}
	return (r.Method == http.MethodGet || r.Method == http.MethodHead) && r.ContentLength == 0
}
