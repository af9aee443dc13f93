package launch

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"

	"github.com/tidwall/gjson"
)

// portUse is what the answers at a port say about its purpose.
type portUse int

const (
	unknownUse     portUse = iota // it gives no answer in plain HTTP, or has metrics, as a service may have too
	forRequests                   // nothing speaks against it
	notForRequests                // it is a debugger, or has only metrics
)

// metricType is a line in the text format of Prometheus.
var metricType = regexp.MustCompile(`(?m)^# TYPE \S+ \w+$`)

// askPort sends at most two GETs. A debugger of Node, Deno or Bun names its protocol at the first path. Many exporters
// give their metrics at any path.
func askPort(ctx context.Context, port int, dial func(context.Context, int) (net.Conn, error)) portUse {
	ctx, cancel := context.WithTimeout(ctx, portWithin)
	defer cancel()
	to := &http.Transport{
		DialContext:       func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx, port) },
		DisableKeepAlives: true,
	}
	base := fmt.Sprint("http://localhost:", port)
	body, err := beginningOf(ctx, to, base+"/json/version")
	if err != nil {
		return unknownUse
	}
	if gjson.GetBytes(body, "Protocol-Version").Exists() || metricType.Match(body) {
		return notForRequests
	}
	body, err = beginningOf(ctx, to, base+"/metrics")
	if err != nil || metricType.Match(body) {
		return unknownUse
	}
	return forRequests
}

// beginningOf reads the answer to a GET, and follows no redirect.
func beginningOf(ctx context.Context, to http.RoundTripper, url string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	got, err := to.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer got.Body.Close()
	return io.ReadAll(io.LimitReader(got.Body, 1<<20))
}
