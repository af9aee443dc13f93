package target_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

const withEndpoints = `version: 6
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
	const start = "version: 6\nstart: {command: serve}\n"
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

func TestAnEndpointThatRefusesARepeatWithoutAKeyIsKnownByItsRequest(t *testing.T) {
	const file = "version: 6\nstart: {command: serve}\nendpoints: {close: {path: '/close/{{unique}}', no_key: true}}\n"
	for lines, want := range map[string]bool{"": false, "contract: {replay: {does: refuses, status: [409]}}\n": true} {
		got, err := target.Parse("idemstorm.yaml", []byte(file+lines))
		if err != nil || got.Key.In == target.KeyInNone != want || got.AllEndpoints()[0].NoKey == want {
			t.Errorf("with %q: %v, %+v", lines, err, got.Key)
		}
	}
}

func TestTheWordThatBeginsAPathIsNoSecret(t *testing.T) {
	t.Setenv("ROUTE", "bookings")
	t.Setenv("HOOK", "sesameopens")
	got, err := target.Parse("idemstorm.yaml", []byte("version: 6\nstart: {command: serve}\nrequest: {path: '/${ROUTE}/${HOOK}'}\n"))
	if err != nil {
		t.Fatal(err)
	}
	if said := got.Redactor().Error(errors.New("/bookings/sesameopens")).Error(); !strings.HasPrefix(said, "/bookings/") || strings.Contains(said, "sesame") {
		t.Error(said)
	}
}

func TestEndpointsWithTheirOwnSetupShareALoadAndALogIn(t *testing.T) {
	text := []byte(withEndpoints + `  refund:
    path: /orders/{{order}}/refund
    setup: [{request: {path: /orders}, save: {order: id}}]
setup: [{for: user, request: {path: /login}, save: {token: token}}]
auth: {Authorization: "{{token}}"}
`)
	whole, err := target.Parse("/project/idemstorm.yaml", text)
	if err != nil {
		t.Fatal(err)
	}
	groups, err := target.Groups(whole, text, whole.RouteNames())
	if err != nil || len(groups) != 2 || len(groups[0].AllEndpoints()) != 3 || groups[1].Key.In != target.KeyInNone {
		t.Fatalf("%v: %d groups", err, len(groups))
	}
	g := groups[0]
	refund, _ := g.Endpoint("refund")
	own, login := g.StepsOf(refund.Sender("", 1), target.SetupForKey), g.StepsOf(refund.Sender("", 1), target.SetupForUser)
	if len(own) != 1 || len(login) != 1 || !slices.Equal(login, g.Steps(target.SetupForUser)) || len(g.Steps(target.SetupForKey)) > 0 {
		t.Errorf("%v and %v of %+v", own, login, g.Setup)
	}
}

func TestAGroupHidesWhatTheWholeHasLearned(t *testing.T) {
	whole, err := target.Parse("/project/idemstorm.yaml", []byte(withEndpoints))
	if err != nil {
		t.Fatal(err)
	}
	const typed = "made-up-password-7"
	whole.Redactor().Add(typed)
	groups, err := target.Groups(whole, []byte(withEndpoints), whole.RouteNames())
	if err != nil || len(groups) == 0 {
		t.Fatalf("%v: %d groups", err, len(groups))
	}
	for _, g := range groups {
		if line := g.Redactor().Text("log-in with " + typed); !strings.HasPrefix(line, "log-in with redacted-") {
			t.Error(line)
		}
	}
}
