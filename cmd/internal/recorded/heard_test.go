package recorded

import (
	"net/http"
	"reflect"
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

func sentAgain(t *testing.T, header http.Header, body string) (string, http.Header) {
	t.Helper()
	fields, err := Heard(noKey, "PUT", "/files", header, []byte(body))
	if err != nil {
		t.Fatal(err)
	}
	file, _ := FromCommand("npm test", Service{Command: []string{"serve"}})
	route, err := target.Parse("route.yaml", target.ForRoute(append(file.Text, fields...), "PUT /files", "idemstorm.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	e, _ := route.Endpoint("")
	sent, sentHeader := route.Sent(e, target.Usual, route.Key.Value, target.Values{Key: route.Key.Value}, nil)
	return string(sent.Body), sentHeader
}

func TestAHeardBodyKeepsItsBytes(t *testing.T) {
	var all []byte
	for b := range 512 {
		all = append(all, byte(b))
	}
	for _, body := range []string{
		string(all), "\x00key", "\ufeffa,b\r\n", "\xff\xfea\x00", "--b\r\n\r\n\x89PNG{{key}}${A}\r\n\x1a\n--b--\r\n", "a\x01\x7f\u2028\t",
		`{"a": "{{ is open"}`, `{"a": "{{{b}}} {{}} {{ c }} {{bytes:QQ==}}"}`, "$${A} ${{b}} $", "{\"a\": \"\xe9\"}", "true", " 1 ",
	} {
		if got, _ := sentAgain(t, http.Header{}, body); got != body {
			t.Errorf("%q is sent as %q", body, got)
		}
	}
}

func TestAHeardRequestKeepsAllHeadersButThoseOfItsConnection(t *testing.T) {
	kept := http.Header{
		"Host": {"acme.shop.example"}, "Origin": {"https://shop.example"}, "Referer": {"https://shop.example/cart"},
		"Sec-Fetch-Site": {"same-site"}, "If-None-Match": {"*"}, "Content-Encoding": {"gzip"}, "X-Name": {"Jos\xe9"},
	}
	heard := kept.Clone()
	heard.Set("Connection", "keep-alive")
	heard.Set("Content-Length", "0")
	if _, got := sentAgain(t, heard, ""); !reflect.DeepEqual(got, kept) {
		t.Errorf("got %v", got)
	}
}
