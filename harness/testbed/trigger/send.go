package trigger

import (
	"bytes"
	"cmp"
	"context"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/base/answerlimit"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/testbed/trigger/http1"
)

// Attempt is what is sent to an entrance.
type Attempt struct {
	Method, URL string
	Header      http.Header
	Body        []byte
}

// Reply is the answer to an attempt.
type Reply struct {
	Status int
	Header http.Header
	Body   []byte
}

// NewClient returns a client for Send that keeps so many idle connections.
func NewClient(keep int) *http.Client {
	return &http.Client{CheckRedirect: contract.NoRedirects, Transport: &http1.Transport{Keep: keep}}
}

// alone gives each attempt a connection of its own.
var alone = NewClient(0)

// Send makes one attempt, and never a second one by itself. Without a client, it uses a new connection. If only the
// body cannot be read, the reply has its status beside the error.
func Send(ctx context.Context, client *http.Client, a Attempt) (Reply, error) {
	req, err := http.NewRequestWithContext(ctx, a.Method, a.URL, bytes.NewReader(a.Body))
	if err != nil {
		return Reply{}, err
	}
	req.GetBody = nil                                                       // nor may the transport of a caller's own client repeat it
	req.Header, req.Host = a.Header, cmp.Or(a.Header.Get("Host"), req.Host) // the connection follows the URL
	resp, err := cmp.Or(client, alone).Do(req)
	if err != nil {
		return Reply{}, err
	}
	defer resp.Body.Close()
	body, err := answerlimit.Read(resp.Body)
	return Reply{resp.StatusCode, resp.Header, body}, err
}

// Received is the reply as a contract reads it, with the headers that keep chooses.
func (r Reply) Received(c contract.Contract, keep func(header string) bool) contract.Received {
	return contract.Received{
		Status: r.Status, Marked: contract.IsMarked(&c, r.Header.Get, r.Body), Body: r.Body, Headers: contract.HeaderLines(r.Header, keep),
	}
}
