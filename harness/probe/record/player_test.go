package record

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// version1 must never be edited: users have files like it.
const version1 = "testdata/version-1.clicks"

func playAt(t *testing.T, s *site, file string) Recording {
	t.Helper()
	clicks, err := LoadClicks(file, os.Getenv)
	if err != nil {
		t.Fatal(err)
	}
	player, r := &Player{Clicks: clicks}, newRecorder(s, Names{})
	if err := player.play(t.Context(), s.dial, io.Discard, r.begin); err != nil {
		t.Fatal(err)
	}
	got := r.result()
	player.complete(&got)
	return got
}

func expectAllRoutes(t *testing.T, got Recording) {
	t.Helper()
	if want := []string{"POST /login", "POST /carts/{id}/order", "POST /payments"}; !slices.Equal(namesOf(got.Kept), want) || got.Stale != "" {
		t.Errorf("%q, stale: %s", outcome(got), got.Stale)
	}
}

func TestClicksOfVersion1ArePlayed(t *testing.T) {
	expectAllRoutes(t, playAt(t, newSite(t, 12), version1))
}

func TestAStaleClickCannotPass(t *testing.T) {
	for why, refusal := range map[string]http.HandlerFunc{
		"gets a redirect to /login instead of 200": http.RedirectHandler("/login", http.StatusFound).ServeHTTP,
		"gets 404 instead of 200":                  http.NotFound,
		"no longer changes payments":               func(http.ResponseWriter, *http.Request) {},
	} {
		s := newSite(t, 12)
		s.refusal = refusal
		got := playAt(t, s, version1)
		if got.Stale != "POST /payments "+why || !slices.Equal(outcome(got)[2:], []string{"POST /payments is needed: true"}) {
			t.Errorf("%q, stale: %s", outcome(got), got.Stale)
		}
	}
}

func TestAFileThatCannotBePlayedGetsOneLine(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a.clicks")
	for text, want := range map[string]string{
		``: "is damaged", `{}`: "is damaged", `{"schema": 1, "port": 1, "requ`: "is damaged",
		`{"schema": 1, "port": 1, "requests": [null]}`:                                                "is damaged",
		`{"schema": 1, "port": 1, "requests": [{"method": "PUT", "path": "/", "header": {"A": []}}]}`: "is damaged",
		`{"time": 5, "requests": {}, "schema": 2}`:                                                    "has version 2",
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := LoadClicks(file, os.Getenv); !strings.HasPrefix(fmt.Sprint(err), file+" "+want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestAMistakeInEditedClicksIsNamedWithItsLine(t *testing.T) {
	const whole = "{\"schema\": 1,\n\"port\": 1,\n\"requests\": [\n{\"method\": \"PUT\", \"path\": \"/\", \"header\": {}}\n]}"
	file := filepath.Join(t.TempDir(), "ci.clicks.json")
	for _, c := range []struct{ old, now, want string }{
		{"{", "\uFEFF{", "<nil>"},
		{"{}}", "{}},", "line 4: JSON allows no comma"},
		{`"port"`, "// ours\n\"port\"", "line 2: JSON has no comments"},
		{`"port": 1`, `"port": "1"`, `line 2: "port" cannot be a JSON string`},
		{`"port": 1,`, `"port": 1`, "line 3: invalid character"},
		{`"method": "PUT", `, "", `request 1 needs "method"`},
	} {
		if err := os.WriteFile(file, []byte(strings.Replace(whole, c.old, c.now, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := LoadClicks(file, os.Getenv); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q: %v, want %s", c.now, err, c.want)
		}
	}
}

func TestAPlayerUsesWhatTheServiceDrawsNow(t *testing.T) {
	const uuid, other = "0b0e4c1a-7d55-4c59-9f0e-1d2f3a4b5c6d", "9a8b7c6d-1111-4222-8333-444455556666"
	for _, c := range []struct{ answer, request, old, now string }{ // a header, and after | a body
		{`|{"auth": {"token": "@"}}`, "Authorization: Bearer @|", "eyJh.eyJi1.c2ln", "eyJh.eyJj2.b3Ro"},
		{`|{"invoice": {"id": @}}`, `|{"lines": [{"invoice_id": @, "count": 5}]}`, "5", "61"},
		{`|{"id": "@"}`, `|{"query": "mutation { pay(id: \"@\") }"}`, uuid, other},
		{"Location: /issues/@|", "Referer: /projects/5/issues/@?page=5|", "5", "61"},
		{"Set-Cookie: XSRF-TOKEN=@%3D; Path=/|", "X-Xsrf-Token: @=|", uuid, other},
		{`Etag: "@"|`, `If-Match: "@"|`, uuid, other},
		{`|<meta name="csrf-token" content="@">`, "Content-Type: multipart/form-data|--b\r\nA: b; name=\"t\"\r\n\r\n@\r\n--b--", "a+b/1234==", "c+d/5678=="},
		{`|<script>app = {nonce: '@'}</script>`, "X-Nonce: @|", "a+b/1234==", "c+d/5678=="},
	} {
		fill := func(text, value string) (http.Header, []byte) {
			line, body, _ := strings.Cut(strings.ReplaceAll(text, "@", value), "|")
			header := http.Header{"Content-Type": {"text/html"}}
			if name, value, found := strings.Cut(line, ": "); found {
				header.Set(name, value)
			}
			return header, []byte(body)
		}
		exchange := func(value string) (a answer, next Request) {
			a.header, a.body = fill(c.answer, value)
			next = Request{Method: "POST", Path: "/next"}
			next.Header, next.Body = fill(c.request, value)
			return a, next
		}
		first, written := Request{Method: "POST", Path: "/first"}, newTranscript(3000, time.Time{})
		a, next := exchange(c.old)
		gives, uses := written.note(first, time.Time{}, a), written.note(next, time.Time{}, answer{})
		player := Player{values: newRenewed(), cookies: map[[2]string]string{}}
		a, want := exchange(c.now)
		player.learn(gives, first, a)
		if got := player.renew(uses); fmt.Sprint(got.Header, got.Body) != fmt.Sprint(want.Header, want.Body) {
			t.Errorf("after %s: %v %s", c.answer, got.Header, got.Body)
		}
	}
}
