package callkey

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func post(path, kind, body string) *http.Request {
	r := httptest.NewRequest(http.MethodPost, path, strings.NewReader(body))
	r.Header.Set("Content-Type", kind)
	return r
}

var encodings = map[string]func(key, amount string) *http.Request{
	"header": func(key, amount string) *http.Request {
		r := post("/", "text/plain", "pay "+amount)
		r.Header.Set("Idempotency-Key", key)
		return r
	},
	"query": func(key, amount string) *http.Request { return post("/?idempotency_key="+key+"&n="+amount, "", "") },
	"form": func(key, amount string) *http.Request {
		return post("/", "application/x-www-form-urlencoded", "idempotency_key="+key+"&n="+amount)
	},
	"XML": func(key, amount string) *http.Request {
		return post("/", "text/xml", `<pay n="`+amount+`"><IdempotencyKey>`+key+`</IdempotencyKey></pay>`)
	},
	"multipart": func(key, amount string) *http.Request {
		var body bytes.Buffer
		form := multipart.NewWriter(&body) // with another boundary each time
		_ = form.WriteField("idempotency_key", key)
		file, _ := form.CreateFormFile("invoice", "invoice.txt")
		_, _ = io.WriteString(file, amount)
		_ = form.Close()
		return post("/", form.FormDataContentType(), body.String())
	},
	"gzip": func(key, amount string) *http.Request {
		var body bytes.Buffer
		z := gzip.NewWriter(&body)
		fmt.Fprintf(z, `{"idempotencyKey": %q, "items": [%s]}`, key, amount)
		_ = z.Close()
		r := post("/", "application/json", body.String())
		r.Header.Set("Content-Encoding", "gzip")
		return r
	},
}

// answers sends calls to a service that numbers its executions. A refusal shows as its status.
func answers(s *Replayer, calls ...*http.Request) string {
	executions := 0
	s.Next = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		executions++
		fmt.Fprint(w, executions)
	})
	var got []string
	for _, call := range calls {
		w := httptest.NewRecorder()
		if s.ServeHTTP(w, call); w.Code == http.StatusOK {
			got = append(got, w.Body.String())
		} else {
			got = append(got, fmt.Sprint(w.Code))
		}
	}
	return strings.Join(got, " ")
}

func TestAKeyIsReplayedAndRefusedWithOtherParametersInEveryEncoding(t *testing.T) {
	for name, call := range encodings {
		var s Replayer
		got := answers(&s, call("a", "5"), call("a", "5"), call("a", "6"), call("b", "5"), call("", "5"), call("", "5"))
		if got != "1 1 400 2 3 4" {
			t.Errorf("%s: %s", name, got)
		}
		s.Forget()
		if got := answers(&s, call("a", "6")); got != "1" {
			t.Errorf("%s, after Forget: %s", name, got)
		}
	}
}

func TestTheTargetFileSaysWhatAKeyIs(t *testing.T) {
	for _, c := range []struct {
		rule                  Rule
		mismatch, field, want string
	}{
		{Rule{}, "", `"idempotency_key": "a"`, "1 1 400"},
		{Rule{}, Replays, `"idempotency_key": "a"`, "1 1 1"},
		{Rule{Name: None}, "", `"idempotency_key": "a"`, "1 2 3"},
		{Rule{Name: "event.id"}, "", `"event": {"id": 7}`, "1 1 1"},
		{Rule{Name: "event.id"}, Refuses, `"event": {"id": 7}`, "1 1 400"},
		{Rule{}, "", `"metadata": {"idempotency_key": "a"}`, "1 2 3"},
		{Rule{Guess: true}, "", `"metadata": {"idempotency_key": "a"}`, "1 1 1"},
	} {
		call := func(format string) *http.Request { return post("/", "application/json", fmt.Sprintf(format, c.field)) }
		got := answers(&Replayer{Rule: c.rule, Mismatch: c.mismatch}, call(`{%s, "n": 1}`), call(`{"n":1,%s}`), call(`{%s, "n": 2}`))
		if got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, call := range encodings {
		r := call("a", "5")
		body, _ := io.ReadAll(r.Body)
		f.Add(r.Header.Get("Content-Type"), r.Header.Get("Content-Encoding"), body)
	}
	f.Add("text/xml", "", []byte(strings.Repeat("<a>", 1000)))
	f.Fuzz(func(t *testing.T, kind, encoding string, body []byte) {
		r := post("/", kind, "")
		r.Header.Set("Content-Encoding", encoding)
		if first, again := Read(r, body), Read(r, body); first.Digest != again.Digest {
			t.Error("one call has two digests")
		}
	})
}
