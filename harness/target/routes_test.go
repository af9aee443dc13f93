package target_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

const withEndpoints = `version: 4
start: {command: serve}
main: order
endpoints:
  alarm: {path: /alarms}
  order: {path: /orders}
  pay:
    path: /invoices/{{invoice}}/pay
    key: {in: none}
    setup: [{for: key, request: {path: /invoices}, save: {invoice: id}}]
`

func TestEachEndpointHasItsOwnSettings(t *testing.T) {
	whole, err := target.Parse("/project/idemstorm.yaml", []byte(withEndpoints))
	if err != nil || !slices.Equal(whole.RouteNames(), []string{"order", "alarm", "pay"}) || len(whole.AllEndpoints()) != 2 || len(whole.Setup) > 0 {
		t.Fatalf("%v: %q", err, whole.RouteNames())
	}
	pay, err := target.Parse("/elsewhere/pay.yaml", target.ForRoute([]byte(withEndpoints), "pay", whole.File()))
	if err != nil || pay.Key.In != target.KeyInNone || len(pay.Setup) != 1 || pay.RouteNames() != nil || pay.WorkDir() != "/project" {
		t.Errorf("%v: %+v in %s", err, pay.Key, pay.WorkDir())
	}
}

func TestAFileWithRoutesIsRefusedWithItsField(t *testing.T) {
	const start = "version: 4\nstart: {command: serve}\n"
	for text, want := range map[string]string{
		strings.Replace(withEndpoints, "save: {invoice: id}", "save: {bill: id}", 1): "invoice",
		start + "record: npm test\nrequest: {path: /orders}\n":                       "record: its command sends the requests",
		start + "request: {path: /orders}\nroutes: {POST /orders: {}}\n":             "routes: it is for recorded routes",
	} {
		if _, err := target.Parse("idemstorm.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
