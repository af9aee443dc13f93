package record

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/base/redact"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

func TestExportedClicksHaveNoSecretAndArePlayed(t *testing.T) {
	s := newSite(t, 7)
	at := sitAt(t, s)
	const login = "user=buyer&word=open+%26+shut"
	at.post(t, "/login", login)
	at.post(t, "/carts/"+s.cart+"/order", "csrf="+url.QueryEscape(s.token))
	at.post(t, "/payments", s.payment())
	text, values, err := at.Clicks().Export([]redact.Typed{{Field: "word", Value: "open & shut"}})
	file := target.ExportedClicks(filepath.Join(t.TempDir(), "ci.yaml"))
	if err := errors.Join(err, os.WriteFile(file, text, 0o600)); err != nil {
		t.Fatal(err)
	}
	has := func(part string) bool { return strings.Contains(string(text), part) }
	if has("shut") || has(s.session) || has(s.token[2:]) || !has(`"user=buyer&word=${CLICKS_WORD}"`) {
		t.Errorf("%s", text)
	}
	t.Setenv("CLICKS_WORD", "")
	if _, err := LoadClicks(file); !strings.Contains(fmt.Sprint(err), "set CLICKS_WORD") {
		t.Errorf("without the variable: %v", err)
	}
	t.Setenv("CLICKS_WORD", values["CLICKS_WORD"])
	if loaded, err := LoadClicks(file); err != nil || string(loaded.Requests[0].Body) != login {
		t.Fatalf("%+v, %v", loaded, err)
	}
	expectAllRoutes(t, playAt(t, newSite(t, 12), file))
}

func TestASecretIsExportedAsAVariableWhereverItStands(t *testing.T) {
	const secret = "Made-up-77"
	for _, c := range []Click{
		{Path: "/?api_key=" + secret},
		{Header: http.Header{"Authorization": {"Bearer " + secret}}},
		{Header: http.Header{"X-Access-Key": {secret}}},
		{Header: http.Header{"X-Visitor": {"eyJ" + secret + "." + secret + ".x"}}},
		{Body: []byte(`{"card_number": "4242 ` + secret + `"}`)},
		{Header: http.Header{"Referer": {"http://localhost/reset?token=" + secret}}},
		{Body: []byte(`{"again": "` + secret + `", "user": {"password": "` + secret + `"}}`)},
		{Body: []byte(`{"query": "mutation { in(word: \"` + secret + `\") }"}`)},
		{Body: []byte("<in><word>" + secret + "</word></in>")},
		{Body: []byte("--b\r\nContent-Disposition: form-data; name=word\r\n\r\n" + secret + "\r\n--b--")},
	} {
		text, values, err := Clicks{Requests: []*Click{&c}}.Export([]redact.Typed{{Field: "word", Value: secret}})
		for name, value := range values {
			t.Setenv(name, value)
		}
		var loaded Clicks
		err = errors.Join(err, json.Unmarshal(text, &loaded))
		err = errors.Join(err, loaded.fillIn(""))
		if err != nil || strings.Contains(string(text), secret) || fmt.Sprint(loaded.Requests[0]) != fmt.Sprint(&c) {
			t.Errorf("%v: %s", err, text)
		}
	}
}
