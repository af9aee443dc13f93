package target

import "testing"

func TestAMethodIsReadInAnyCase(t *testing.T) {
	const common = `version: 6
start: {command: serve}
reset: {request: {method: delete, path: /all}}
setup: [{request: {method: get, path: /cart}}]
`
	for _, endpoint := range []string{
		"request: {method: post, path: /orders}\nother_requests: [{method: put}]",
		"endpoints: {order: {method: Post, path: /orders, other_requests: [{method: put}]}}",
	} {
		got, err := Parse("t.yaml", []byte(common+endpoint))
		if err != nil {
			t.Fatal(err)
		}
		e := got.endpoints[0]
		if e.Method != "POST" || e.OtherRequests[0].Method != "PUT" || got.Setup[0].Request.Method != "GET" {
			t.Errorf("%s: %s, %+v and %+v", endpoint, e.Method, e.OtherRequests, got.Setup)
		}
	}
}
