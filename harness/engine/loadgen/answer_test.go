package loadgen

import (
	"bufio"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/testbed/trigger/http1"
)

var bundled = contract.ADR0138(0, 0)

func newAnswerReaderForTest(r io.Reader) *bufio.Reader { return bufio.NewReader(r) }

func readAnswer(r *http1.Reader, c *contract.Contract) (answer, error) {
	whole, err := r.Next("POST")
	if err != nil {
		return answer{}, err
	}
	return newAnswerFilter("").take(whole, c), nil
}

func TestTheHeadersThatAReplayMayRepeatAreKeptAndTheLinksOfErrors(t *testing.T) {
	const headers = "Date: now\r\nX-Request-Id: 1\r\nlocation: /orders/1\r\nLink: </a>\r\nLink: </b>\r\nSet-Cookie: a=b\r\nX-RateLimit-Remaining: 3\r\nContent-Length: 0\r\n\r\n"
	r := http1.NewReader(strings.NewReader("HTTP/1.1 201 Created\r\n" + headers + "HTTP/1.1 409 Conflict\r\n" + headers))
	for _, want := range []string{"Link: </a>, </b>|Location: /orders/1|X-Ratelimit-Remaining: 3|X-Request-Id: 1", "Link: </a>, </b>"} {
		got, err := readAnswer(r, &bundled)
		if lines := strings.Join(got.headers, "|"); err != nil || lines != want {
			t.Errorf("%d: %q, %v", got.status, lines, err)
		}
	}
}

func TestAnAnswerTakesNothingFromTheOneBeforeIt(t *testing.T) {
	text := func(header, body string) io.Reader {
		return strings.NewReader("HTTP/1.1 201 Created\r\n" + header + "\r\nContent-Length: " + strconv.Itoa(len(body)) + "\r\n\r\n" + body)
	}
	const replayed, fresh = `{"idempotency_replayed":true }`, `{"idempotency_replayed":false}`
	r := http1.NewReader(io.MultiReader(
		text("Location: /1", replayed), text("Location: /1", fresh), text("Location: /2", fresh), text("Idempotency-Replayed: true", fresh), text("Location: /2", fresh)))
	filter := newAnswerFilter("")
	for _, want := range []string{"true Location: /1", "false Location: /1", "false Location: /2", "true ", "false Location: /2"} {
		whole, err := r.Next("POST")
		if err != nil {
			t.Fatal(err)
		}
		got := filter.take(whole, &bundled)
		if recorded := strconv.FormatBool(got.marked) + " " + strings.Join(got.headers, "|"); recorded != want {
			t.Errorf("%q, want %q", recorded, want)
		}
	}
}

func TestABrokenAnswerIsLost(t *testing.T) {
	for name, c := range map[string]struct{ text, cause string }{
		"cut off":  {"HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nab", history.CauseReset},
		"not HTTP": {"hello\r\n\r\n", history.CauseOther},
		"nothing":  {"", history.CauseReset},
	} {
		url := serve(t, func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			conn, _, err := http.NewResponseController(w).Hijack()
			if err != nil {
				t.Error(err)
				return
			}
			_, _ = io.WriteString(conn, c.text)
			conn.Close()
		})
		t.Run(name, func(t *testing.T) {
			setUp(t, []string{url}, steady(6, 2)).drive(t).only(t, history.Lost, c.cause, 6)
		})
	}
}

func TestARequestHasOneHost(t *testing.T) {
	for _, c := range []struct {
		shared string
		own    map[string]string
		want   string
	}{
		{"X-Forwarded-Host: other\r\n", nil, "h"},
		{"Host: shop\r\n", nil, "shop"},
		{"Accept: a\r\nHost: shop\r\n", nil, "shop"},
		{"Host: shop\r\n", map[string]string{"Host": "tenant"}, "tenant"},
	} {
		b, err := server{Server: http1.Server{Host: "h"}}.appendRequest(nil, &history.Operation{Method: "POST", Path: "/", Headers: c.own}, c.shared, "")
		if err != nil || strings.Count(string(b), "\nHost: ") != 1 || !strings.Contains(string(b), "\nHost: "+c.want+"\r") {
			t.Errorf("%+v: %q, %v", c, b, err)
		}
	}
}

func TestKeysGoOutExactlyAsPlanned(t *testing.T) {
	s := server{Server: http1.Server{Host: "h"}, keyHeader: keyHeader}
	o := &history.Operation{ID: 7, Method: "POST", Path: "/p", Keys: []string{"", "A b"}, Body: []byte("x")}
	b, err := s.appendRequest(nil, o, "Authorization: Bearer t\r\n", "00-1-2-01")
	want := "POST /p HTTP/1.1\r\nHost: h\r\nUser-Agent: idemstorm\r\nAuthorization: Bearer t\r\nIdempotency-Key: \r\n" +
		"Idempotency-Key: A b\r\nTraceparent: 00-1-2-01\r\nIdemstorm-Operation: 7\r\nContent-Length: 1\r\n\r\nx"
	if err != nil || string(b) != want {
		t.Errorf("%v, %q", err, b)
	}
	for _, bad := range []history.Operation{{Keys: []string{"a\r\nb: c"}}, {Path: "/a b"}, {Path: "/\n"}, {Method: "\r"}} {
		if _, err := s.appendRequest(nil, &bad, "", ""); err == nil {
			t.Errorf("%+v was sent", bad)
		}
	}
}

func TestTargetsMayBeTLSAndHaveAPath(t *testing.T) {
	got, err := parseServer("https://example.org/base/")
	if err != nil || got.Address != "example.org:443" || got.prefix != "/base" || got.TLS == nil {
		t.Errorf("%+v, %v", got, err)
	}
	for _, bad := range []string{"", "ftp://x", "127.0.0.1:80", "http://"} {
		if _, err := parseServer(bad); err == nil {
			t.Errorf("%q was taken", bad)
		}
	}
}

func TestTLSWorks(t *testing.T) {
	s := httptest.NewTLSServer(http.HandlerFunc(ok))
	defer s.Close()
	r := setUp(t, []string{s.URL}, steady(3, 1))
	defer r.Writer.Close()
	d, err := newDriver(r.Config)
	if err != nil {
		t.Fatal(err)
	}
	d.servers[0].TLS.RootCAs = s.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs
	l := d.newSender()
	defer l.close()
	for id := range int64(3) {
		op := r.ops[id+1]
		if a, _ := l.attempt(r.ctx, attemptPlan{op: &op, n: 1}); a.Outcome != history.Returned {
			t.Fatalf("%+v", a)
		}
	}
}

func TestAnAnswerIsRecordedAsItCame(t *testing.T) {
	for _, status := range []int{200, 400} {
		c := contract.Spec{}.Contract()
		c.Meanings.TryAgain = []contract.Match{{Header: map[string]string{"x-limit-hit": "*"}}}
		text := "HTTP/1.1 " + strconv.Itoa(status) + " x\r\nX-Limit-Hit: 1\r\nDate: now\r\n\r\n" + `{"success":false}`
		got, err := readAnswer(http1.NewReader(strings.NewReader(text)), &c)
		if err != nil || got.status != status || strings.Join(got.headers, ";") != "X-Limit-Hit: 1" {
			t.Errorf("%d: %+v, %v", status, got, err)
		}
	}
}

func TestARequestHasOneUserAgent(t *testing.T) {
	for shared, want := range map[string]string{"": "idemstorm", "Accept: */*\r\nUser-Agent: shop\r\n": "shop"} {
		b, err := server{}.appendRequest(nil, &history.Operation{Method: "POST", Path: "/"}, shared, "")
		if text := string(b); err != nil || strings.Count(text, "User-Agent") != 1 || !strings.Contains(text, "User-Agent: "+want) {
			t.Errorf("%v: %s", err, text)
		}
	}
}
