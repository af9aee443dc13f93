package sample

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
)

const example = `{"id": "tr_7UhSN1zuXS", "amount": {"value": "10.00"}, "links": {"pay": "https://bank.example/tr_7UhSN1zuXS"}}`

var sources = map[string]string{
	"example.json": example,
	"calls.har": `{"log": {"entries": [
		{"request": {"method": "POST", "url": "https://other.example/v2/payments"}, "response": {"status": 200, "content": {"text": "{}"}}},
		{"request": {"method": "POST", "url": "https://bank.example/v2/payments"}, "response": {"status": 401, "content": {"text": "{}"}}},
		{"request": {"method": "POST", "url": "https://bank.example/v2/payments"}, "response": {"status": 201, "content": {"text": ` + quoted + `}}},
		{"request": {"method": "GET", "url": "https://bank.example/v2/payments/tr_7UhSN1zuXS"}, "response": {"status": 200, "content": {"text": ` + quoted + `}}}]}}`,
	"api.yaml": `openapi: 3.1.0
paths:
  /broken: {get: {responses: {"200": {$ref: "#/nothing"}}}}
  /payments: {post: {responses: {"201": {content: {application/hal+json: {examples: {a: {value: ` + example + `}}}}}}}}
  /payments/{id}: {get: {responses: {"200": {content: {application/json: {schema: {$ref: "#/components/schemas/Payment"}}}}}}}
components:
  schemas:
    Payment: {properties: {id: {type: string, readOnly: true}, error: {type: string}, parent: {$ref: "#/components/schemas/Payment"}}}`,
	"swagger.yaml": `swagger: "2.0"
paths:
  /payments: {post: {responses: {"200": {examples: {application/json: ` + example + `}}}}}
  /payments/{id}: {get: {responses: {"200": {schema: {type: object, properties: {id: {type: string}}}}}}}`,
}

var quoted = string(gjson.AppendJSONString(nil, example))

func read(t *testing.T, name, text string) (*Set, error) {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return Read(path, "bank.example")
}

func TestEachSourceGivesEachCallItsOwnAnswer(t *testing.T) {
	for name, text := range sources {
		s, err := read(t, name, text)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		call := func(method, path string) gjson.Result {
			w := httptest.NewRecorder()
			s.Answer(w, httptest.NewRequest(method, path, strings.NewReader(`{"amount": {"value": "60.00"}}`)))
			return gjson.Parse(w.Body.String())
		}
		first, second := call("POST", "/v2/payments"), call("POST", "/v2/payments")
		id := first.Get("id").Str
		if !strings.HasPrefix(id, "tr_") || id == second.Get("id").Str || first.Get("links.pay").Str != "https://bank.example/"+id ||
			first.Get("amount.value").Str != "60.00" {
			t.Errorf("%s: got %s and %s", name, first, second)
		}
		if name == "example.json" {
			continue
		}
		if got := call("GET", "/v2/payments/"+id); got.Get("id").Str != id || got.Get("error").Exists() {
			t.Errorf("%s: the payment %s is %s", name, id, got)
		}
		if s.Answer(httptest.NewRecorder(), httptest.NewRequest("POST", "/v2/refunds", nil)) {
			t.Errorf("%s: an unknown call was answered", name)
		}
	}
}

func TestAFileWithoutAnswersIsRefused(t *testing.T) {
	for name, text := range map[string]string{
		"a.json": `{"id": `, "a.har": `{}`, "b.har": `{"log": {"entries": []}}`, "a.yaml": "id: 1", "b.yaml": "openapi: 3.0.0",
	} {
		if _, err := read(t, name, text); err == nil || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v, want one line", name, err)
		}
	}
}
