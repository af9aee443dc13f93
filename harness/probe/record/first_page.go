package record

import (
	"context"
	"io"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/testbed"
)

// FirstPage asks for the start page, and keeps nothing. The service then shows what it lacks before a person clicks.
type FirstPage struct{}

func (FirstPage) send(ctx context.Context, bed *testbed.Testbed, _ beginFunc, _ io.Writer) (ended, err error) {
	return nil, testbed.Visit(ctx, bed, func(ctx context.Context, service testbed.Dial) error {
		page := Request{Method: http.MethodGet, Path: "/", Header: http.Header{"Accept": {"text/html,*/*"}}}
		ask(ctx, service, page, pageWithin)
		return ctx.Err()
	})
}

func (FirstPage) complete(*Recording) {}
