package target

import (
	"strings"
	"testing"
)

func TestAMessageWithAMistakeIsRefusedByItsOwnField(t *testing.T) {
	const start, good = "version: 6\nstart: {command: [worker]}\n", `message: {queue: q, body: {id: "{{key}}"}}`
	for text, want := range map[string]string{
		good: "",
		`message: {queue: q, body: {n: 1}, id: "{{key}}"}`:              "",
		"message: {queue: q, body: {n: 1}}\nkey: {in: body, name: id}":  "",
		"message: {queue: q, body: {n: 1}}\nkey: {header: event-id}":    "",
		`message: {body: {id: "{{key}}"}}`:                              "message.queue: missing",
		`message: {queue: q, id: "{{key}}"}`:                            "message.body: missing",
		`message: {queue: q, body: {n: 1}}`:                             "",
		`message: {queue: q, body: {id: "{{kee}}"}}`:                    "message.body: ",
		"message: {queue: q, body: {n: 1}}\nkey: {in: query, name: id}": "a message has no query",
		good + "\nrequest: {path: /orders}":                             "request: it is for HTTP",
		good + "\ncontract: {profile: ietf}":                            "contract: it is for HTTP",
		good + "\npublishes: {out: {may_be: late}}":                     `publishes.out.may_be: "late" is unknown`,
	} {
		got, err := Parse("t.yaml", []byte(start+text))
		switch {
		case want == "" && (err != nil || !got.Consumes() || got.ClientsChooseKeys()):
			t.Errorf("%s is no consumer: %v", text, err)
		case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
			t.Errorf("%s: the error is %v, want %q", text, err, want)
		}
	}
}
