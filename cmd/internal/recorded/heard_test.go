package recorded

import (
	"net/http"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestAHeardRequestIsSentAgainAsItWas(t *testing.T) {
	const body = `{"request_id": "abc", "text": "{{unique}} costs ${PRICE}, it's so"}`
	fields, err := Heard("request_id", "PUT", "/notes/7?x=1", http.Header{"Authorization": {"Bearer made-up"}}, []byte(body))
	if err != nil {
		t.Fatal(err)
	}
	file, _ := FromCommand("npm test", Service{Command: []string{"serve"}})
	route, err := target.Parse("route.yaml", target.ForRoute(append(file.Text, fields...), "PUT /notes/{id}", "idemstorm.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	e, _ := route.Endpoint("")
	sent, header := route.Sent(e, target.Usual, route.Key.Value, target.Values{Key: route.Key.Value}, nil)
	if string(sent.Body) != body || sent.Path != "/notes/7?x=1" || header.Get("Authorization") != "Bearer made-up" || route.Key.Name != "request_id" {
		t.Errorf("%s %s %v from\n%s", sent.Path, sent.Body, header, fields)
	}
}
