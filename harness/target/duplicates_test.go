package target

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

const startedShop = "start: {command: [shop]}\n"

func parseShop(t *testing.T, text string) Target {
	t.Helper()
	shop, err := Parse("shop.yaml", []byte(startedShop+text))
	if err != nil {
		t.Fatal(err)
	}
	return shop
}

func sentByShop(shop Target, saved map[string]string) *http.Request {
	e, _ := shop.Endpoint(contract.ServiceRoute)
	filled, headers := shop.Sent(e, Usual, "k1", Values{Key: "k1", Saved: saved}, nil)
	r := httptest.NewRequest(e.Method, filled.Path, bytes.NewReader(filled.Body))
	r.Header = headers
	return r
}

func TestAFileForDuplicatesWithoutKeysIsRefusedByItsField(t *testing.T) {
	const pay = "\nrequest: {path: /pay, body: {id: 1}}"
	for _, c := range [][2]string{
		{"webhook: {sender: strip, secret: s}" + pay, "webhook.sender"},
		{"webhook: {sender: stripe}" + pay, "webhook.secret: missing"},
		{"webhook: {sender: standard, secret: not base64}" + pay, "webhook.secret: it is not base64"},
		{"webhook: {sender: hmac, secret: s}" + pay, "webhook.headers"},
		{"webhook: {sender: stripe, secret: s}\nkey: {shared: true}" + pay, "an id of its own"},
		{"setup: [{request: {path: /}, save: {a: 'html input['}}]" + pay, "setup[0].save.a"},
		{"mail: {env: SMTP_URL}" + pay, "mail.may_be"},
		{"mail: {port_env: SMTP_PORT, may_be: lost}" + pay, "mail.host_env"},
		{"calls: {BANK: {simulate: bank}}" + pay, "calls.BANK.simulate"},
		{"request: {path: /pay, form: {a: '{{csrf}}'}}", "request.form.a"},
		{"request: {path: /pay, files: {a: absent.png}}", "request.files.a"},
	} {
		_, err := Parse("shop.yaml", []byte(startedShop+c[0]))
		if err == nil || !strings.Contains(err.Error(), c[1]) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %v, want %s", c[0], err, c[1])
		}
	}
}

func TestEachEventGetsAnIDUnlessTheFileMakesOne(t *testing.T) {
	for written, want := range map[string]string{"evt_copied": `"k1"`, "evt_{{key}}": `"evt_k1"`} {
		r := sentByShop(parseShop(t, "webhook: {sender: stripe, secret: example}\nrequest: {path: /, body: {id: '"+written+"'}}"), nil)
		if body, _ := io.ReadAll(r.Body); !strings.Contains(string(body), want) || r.Header.Get("Idempotency-Key") != "" {
			t.Errorf("%s: %s, %v", written, body, r.Header)
		}
	}
}

func TestASenderOfWebhooksStopsOnlyAtA2xx(t *testing.T) {
	c := parseShop(t, "webhook: {sender: github, secret: example}\nrequest: {path: /}").StatedContract()
	for _, status := range []int{200, 204, 302, 400, 409, 500} {
		if read := c.Read(contract.Received{Status: status, Body: []byte(`{"error": "busy"}`)}); read.Answer.Final() != (status < 300) {
			t.Errorf("%d is %+v", status, read)
		}
	}
}

func TestAFormArrivesWithTheValuesAndCookiesOfItsPage(t *testing.T) {
	const upload = "\xff{{no placeholder}}\r\n"
	file := filepath.Join(t.TempDir(), "scan.png")
	if err := os.WriteFile(file, []byte(upload), 0o644); err != nil {
		t.Fatal(err)
	}
	answer := &http.Response{StatusCode: 200, Request: httptest.NewRequest("GET", "/shop/cart", nil), Header: http.Header{
		"Set-Cookie": {"sid=a%3Db; Secure; Path=/", "near=1", "far=1; Path=/sho", "gone=1; Max-Age=0", "own=theirs"},
	}}
	page := []byte(`<form action=pay><input name=t value="a+b&amp;c"></form>`)
	for _, files := range []string{"", ", files: {scan: " + file + "}"} {
		shop := parseShop(t, "setup: [{request: {path: /shop/cart}, save: {a: html form, b: 'html [name=t] @value', c: cookie sid}}]\n"+
			"request: {path: '{{a}}', headers: {Cookie: own=mine}, form: {'x[y]': '{{b}} & {{c}}'}"+files+"}")
		saved, err := shop.ReadSetup(0, answer, page)
		if err != nil {
			t.Fatal(err)
		}
		r := sentByShop(shop, saved)
		got := [3]string{r.URL.Path, r.FormValue("x[y]"), r.Header.Get("Cookie")}
		if got != [3]string{"/shop/pay", "a+b&c & a=b", "own=mine; near=1; sid=a%3Db"} {
			t.Errorf("%q", got)
		}
		if files != "" {
			scan, _, err := r.FormFile("scan")
			if err != nil {
				t.Fatal(err)
			}
			if content, _ := io.ReadAll(scan); string(content) != upload {
				t.Errorf("the file arrived as %q", content)
			}
		}
	}
	for from, want := range map[string]string{"html meta": "no element matches meta", "cookie xsrf": "there is no cookie xsrf"} {
		_, err := parseShop(t, "setup: [{request: {path: /}, save: {a: "+from+"}}]\nrequest: {path: /}").ReadSetup(0, answer, page)
		if err == nil || !strings.HasPrefix(err.Error(), "setup[0].save.a: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", from, err)
		}
	}
}
