package target_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

func TestOnlyAFileThatCanRewindMayRepeatOneRequest(t *testing.T) {
	const started, running = "start: {command: [serve]}\n", "url: [http://127.0.0.1:1]\n"
	for lines, want := range map[string]string{
		"version: 6\n" + started:                 "<nil>",
		"version: 6\n" + running:                 "nothing tells one operation from the next",
		"version: 6\nrewind: stores\n" + running: "its data are not the test's own",
		"version: 6\nrewind: all\n" + started:    "write stores or processes",
	} {
		_, err := target.Parse("idemstorm.yaml", []byte(lines+"request: {path: /invoices/7/refund}\nkey: {in: none}\n"))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %q", lines, err, want)
		}
	}
}

func TestIdenticalOperationsSendTheGivenBytes(t *testing.T) {
	parsed, err := target.Parse("idemstorm.yaml", []byte("version: 6\nstart: {command: [serve]}\n"+
		`request: {path: /hook, body: '{ "id":"{{key}}",  "n": 1 }'}`+"\nkey: {in: body, name: id, value: evt_1}\n"))
	if err != nil {
		t.Fatal(err)
	}
	for identical, want := range map[bool]string{true: `{ "id":"evt_1",  "n": 1 }`, false: `{ "id":"new",  "n": 1 }`} {
		sent, _ := parsed.RenewedBy(renewal.Way{Identical: identical}).Sent(&parsed.AllEndpoints()[0], target.Usual, "new", target.Values{Key: "new"}, nil)
		if string(sent.Body) != want {
			t.Errorf("got %s, want %s", sent.Body, want)
		}
	}
}
