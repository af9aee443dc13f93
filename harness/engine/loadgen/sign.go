package loadgen

import (
	"net/http"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// signed returns a copy of an operation with the signature of one attempt. The plan has none: receivers refuse old ones.
func (d *driver) signed(o *history.Operation, at time.Time) *history.Operation {
	headers := http.Header{}
	for name, value := range o.Headers {
		headers.Set(name, value)
	}
	keyed := !d.KeyPlaced && len(o.Keys) > 0
	if keyed { // some senders sign the id of the event
		headers.Set(d.KeyHeader, o.Keys[0])
	}
	d.Webhook.Sign(headers, o.Body, at)
	if keyed { // appendRequest writes it
		headers.Del(d.KeyHeader)
	}
	signed := *o
	signed.Headers = map[string]string{}
	for name, values := range headers {
		signed.Headers[name] = values[0]
	}
	return &signed
}
