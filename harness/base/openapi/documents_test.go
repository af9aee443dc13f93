package openapi

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSwagger2IsRead(t *testing.T) {
	got, err := Read("api.yaml", []byte(`swagger: 2.0
info: {title: Shop, version: 1.0}
host: localhost:3000
basePath: /v1
security: [{login: []}]
securityDefinitions: {login: {type: basic}}
parameters: {Key: {name: Idempotency-Key, in: header, type: string}}
paths:
  /carts/{id}:
    parameters: [{name: id, in: path, type: integer, default: 12345678}]
    post:
      parameters: [{$ref: '#/parameters/Key'}, {name: order, in: body, schema: {$ref: '#/definitions/Order'}}]
      responses: {201: {headers: {X-Replayed: {type: string}}, schema: {$ref: '#/definitions/Gone'}}}
definitions:
  Order: {properties: {title: {type: string}, day: {example: 2024-02-03}, gone: {$ref: '#/definitions/Gone'}}}
`), "")
	want := Operation{
		ID: "POST /carts/{id}", Title: "Shop", Server: "http://localhost:3000/v1", Method: "POST", Path: "/carts/12345678",
		Body: `{"day": "2024-02-03", "title": "{{unique}}"}`, Header: "Idempotency-Key", Marker: "X-Replayed",
		Auth: map[string]string{"Authorization": "Basic BASE64"},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

func TestABrokenPartMattersOnlyIfTheRequestNeedsIt(t *testing.T) {
	clean, _ := Read("api.yaml", []byte(shop), "createOrder")
	for _, c := range []struct{ from, to, want string }{
		{"security: []", "requestBody: {$ref: '#/gone'}, parameters: 7", ""},
		{"paths:", "paths:\n  /a: {$ref: gone.yaml}", ""},
		{`"201":`, "\"200\": {$ref: '#/gone'}\n        \"201\":", ""},
		{"  schemas:", "  schemas:\n    A: {required: true}\n    A: 1", ""},
		{"parent: {$ref: '#/components/schemas/Order'}", "parent: {$ref: '#/gone'}", ""},
		{"{type: string, example: book}", "{<<: {type: string, example: pen}, example: book}", ""},
		{"schemas/Base", "schemas/Gone", `createOrder: body: $ref "#/components/schemas/Gone": there is no Gone`},
		{"parameters/Key", "parameters/Gone", "there is no Gone"},
		{"required: [at]", "required: true", "#/components/schemas/Base: "},
		{"{type: string, example: book}", "{$ref: 'http://127.0.0.1:1/a'}", "URLs are not fetched"},
		{"openapi: ", "openapi:\u00a0", "no-break space in line 1"},
		{"openapi: ", "```\nopenapi: ", "Markdown fence"},
		{"components:", "---\ncomponents:", "second YAML document"},
	} {
		got, err := Read("api.yaml", []byte(strings.Replace(shop, c.from, c.to, 1)), "createOrder")
		if !strings.Contains(shop, c.from) || !strings.Contains(fmt.Sprint(err), c.want) || c.want == "" && !cmp.Equal(clean, got) {
			t.Errorf("%s: %v, %+v", c.to, err, got)
		}
	}
}

func operationWith(t *testing.T, parameters, schema string) Operation {
	t.Helper()
	const doc = "openapi: 3.0.0\npaths: {/p: {post: {parameters: [%s], requestBody: {content: {application/json: {schema: %s}}}}}}"
	o, err := Read("api.yaml", fmt.Appendf(nil, doc, parameters, schema), "")
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestTheKeyIsFoundInTheBodyOrTheQuery(t *testing.T) {
	const keyed = "{required: [idempotency_key], properties: {idempotency_key: {type: string, example: a}}}"
	for _, c := range [][3]string{
		{"", keyed, `body idempotency_key {"idempotency_key": "{{key}}"}`},
		{"{in: header, name: X-Request-Id}", keyed, `body idempotency_key {"idempotency_key": "{{key}}"}`},
		{"", "{required: [b], properties: {a: " + keyed + "}}", `body a.idempotency_key {"a": {"idempotency_key": "{{key}}"}}`},
		{"{in: query, name: requestId}", "{type: object}", "query requestId {}"},
		{"{in: header, name: Idempotency-Key}, {in: query, name: requestId}", "{type: object}", "Idempotency-Key  {}"},
	} {
		o := operationWith(t, c[0], c[1])
		if got := o.Header + o.KeyIn + " " + o.KeyName + " " + o.Body; got != c[2] {
			t.Errorf("%s, want %s", got, c[2])
		}
	}
}

func TestAValueFitsItsSchemaOrGetsANote(t *testing.T) {
	for schema, want := range map[string]string{
		`pattern: '^\d{1,13}\.\d{1,5}$'`:            `"1.1"`,
		`allOf: [{pattern: '^[A-Z]{3}$'}]`:          `"AAA"`,
		`pattern: '^(cus|acct)_\w+$', minLength: 7`: `"cus_aaa"`,
		`pattern: '^\w+$'`:                          `"{{unique}}"`,
		`minLength: 2, maxLength: 2`:                `"aa"`,
		`type: number, minimum: 10`:                 `10`,
		`type: integer, multipleOf: 100`:            `100`,
		`pattern: '^(?=.*\d).+$'`:                   "",
		`pattern: '^\d{5}$', maxLength: 3`:          "",
		`type: number, minimum: 3, maximum: 2`:      "",
	} {
		o := operationWith(t, "", "{properties: {ref: {"+schema+"}}}")
		if noted := strings.Contains(fmt.Sprint(o.Notes), `"ref"`); noted != (want == "") || !noted && o.Body != `{"ref": `+want+"}" {
			t.Errorf("%s: %s, %q", schema, o.Body, o.Notes)
		}
	}
}

func TestAnAliasFindsWhatWasConvertedBeforeIt(t *testing.T) {
	got, err := parse([]byte("a: {b: &x {c: [1], d: &y [2]}}\ne: *x\nf: [*y, *x]\n"))
	const x = `{"c":[1],"d":[2]}`
	if want := `{"a":{"b":` + x + `},"e":` + x + `,"f":[[2],` + x + `]}`; err != nil || strings.TrimSpace(encodeJSON(got)) != want {
		t.Errorf("%v, %v", got, err)
	}
}

func TestADocumentPastALimitIsRefused(t *testing.T) {
	aliases, wide := "a0: &a0 [a]\n", strings.Replace(shop, "{type: string, example: book}", "{$ref: '#/s0'}", 1)
	for i := range 30 {
		aliases += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
		wide += fmt.Sprintf("s%d: {properties: {a: &r {$ref: '#/s%d'}, b: *r, c: *r, d: *r}}\n", i, i+1)
	}
	for limit, text := range map[string]string{
		"200 levels": strings.Repeat("[", 100_000), "8 MiB": aliases, "32 MiB": strings.Repeat(" ", 33<<20), "5000 values": wide,
		"400000 punctuation": strings.Repeat("- a\n", 400_001), "1000000 punctuation": "[" + strings.Repeat("1,", 1_000_000) + "1]",
	} {
		if _, err := Read("api.yaml", []byte(text), "createOrder"); !strings.Contains(fmt.Sprint(err), "limit of "+limit) {
			t.Errorf("%v, want the limit of %s", err, limit)
		}
	}
}
