package stages

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file names the main request of a target for people.

// titleOf names the main request of a target for people.
func titleOf(t target.Target) string {
	if e, _ := t.Endpoint(contract.ServiceRoute); !t.Consumes() {
		path, _, _ := strings.Cut(e.Path, "?")
		return service.Redact(t, e.Method+" "+strings.NewReplacer("{{", "{", "}}", "}").Replace(path))
	}
	return "queue " + t.Message.Queue
}

func requestOf(t target.Target) string {
	e, _ := t.Endpoint(contract.ServiceRoute)
	return service.Redact(t, e.Method+" "+e.Path) + bodyOf(t)
}

// bodyOf is the beginning of the main request's body, after a line break; "" for none.
func bodyOf(t target.Target) string {
	e, _ := t.Endpoint(contract.ServiceRoute)
	text := binaryData.ReplaceAllString(e.Body.Text, "(binary data)")
	return strings.TrimRight(fmt.Sprintf("\n%.2000s", withPartsAsFields(service.Redact(t, text))), " \n")
}

// withPartsAsFields writes a multipart form with one line for each field. Any other body stays as it is.
func withPartsAsFields(body string) string {
	form := request.Request{Body: body}
	if form.Format() != request.Multipart {
		return body
	}
	var lines []string
	for _, f := range form.Fields() {
		if f.Syntax == request.File {
			f.Value = "(a file)"
		}
		lines = append(lines, fmt.Sprintf("%s: %.120s", f.Name, strings.Join(strings.Fields(f.Value), " ")))
	}
	return strings.Join(lines, "\n")
}

// binaryData may hold a secret that no redactor can find.
var binaryData = regexp.MustCompile(`(\{\{bytes:[^{}]*\}\})+`)
