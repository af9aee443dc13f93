package contract

import (
	"bytes"
	"net/http"

	"github.com/tidwall/gjson"
)

// streamedStatus is the HTTP status that tRPC writes into a stream whose header has already said 200; 0 unless each
// call has failed. The first line has one member for each call, and a later one is
// [0,0,[[{"error":{"code":-32603,"data":{"httpStatus":500}}}]]]. A transformer wraps each line in {"json":…}.
func streamedStatus(body []byte) (status int) {
	if !bytes.Contains(body, []byte(`"httpStatus"`)) {
		return 0
	}
	calls, failed := 0, 0
	gjson.ForEachLine(string(body), func(line gjson.Result) bool {
		if wrapped := line.Get("json"); wrapped.Exists() {
			line = wrapped
		}
		if line.IsObject() {
			calls += len(line.Map())
		} else if own := int(line.Get("2.0.0.error.data.httpStatus").Int()); own >= http.StatusBadRequest {
			failed++
			status = max(status, own)
		}
		return true
	})
	if failed != calls {
		return 0
	}
	return status
}

// isTRPCError takes one answer of a batch, with or without the wrapper of a transformer.
func isTRPCError(answer gjson.Result) bool {
	return answer.Get("error.data.httpStatus").Exists() || answer.Get("error.json.data.httpStatus").Exists()
}
