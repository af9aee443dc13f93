package record

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

const (
	// envSecret needs an escape in each format, and spans two segments of a path.
	envSecret = "Made7up/Key+7q2Zr81xKp4!"
	// firstExport must never be edited. Release a418029b has written it, and users have committed files like it.
	firstExport = "testdata/a418029b.clicks.json"
	login       = "user=buyer&word=open+%26+shut"
)

// targetWithSecrets has envSecret in its env file, and hides the fields iban and bank.
func targetWithSecrets(t *testing.T, typed ...redact.Typed) target.Target {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, ".env"), []byte("OFFICE="+envSecret+"\nREGION=europe\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const text = "version: 6\nstart: {command: [serve]}\nenv_file: .env\nlisten: true\nredact: [iban, bank]\n"
	of, err := target.Parse(filepath.Join(dir, "idemstorm.yaml"), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	target.HideTyped(of, typed)
	return of
}

func TestExportedClicksHaveNoSecretAndArePlayed(t *testing.T) {
	s := newSite(t, 7)
	at := sitAt(t, s)
	at.post(t, "/login", login)
	at.post(t, "/carts/"+s.cart+"/order", "csrf="+url.QueryEscape(s.token))
	at.post(t, "/payments", s.payment())
	text, values, err := at.Clicks().Export(targetWithSecrets(t, redact.Typed{Field: "word", Value: "open & shut"}), Recording{})
	file := target.ExportedClicks(filepath.Join(t.TempDir(), "ci.yaml"))
	if err := errors.Join(err, os.WriteFile(file, text, 0o600)); err != nil {
		t.Fatal(err)
	}
	has := func(part string) bool { return strings.Contains(string(text), part) }
	if has("shut") || has(s.session) || has(s.token[2:]) || !has(`"user=buyer&word=${CLICKS_WORD}"`) || len(values) != 1 {
		t.Errorf("%s", text)
	}
	expectExportIsPlayed(t, file, values["CLICKS_WORD"])
}

func TestTheExportOfAReleaseIsPlayed(t *testing.T) {
	expectExportIsPlayed(t, firstExport, "open & shut")
}

func TestTheVariablesOfAReleasedExportAreEscapedAsBefore(t *testing.T) {
	const file = "../../../cmd/idemstorm/testdata/released/a418029b/ci.clicks.json"
	values := map[string]string{"CLICKS_API_KEY": "a+b", "CLICKS_AUTHORIZATION": "c/d=", "CLICKS_PASSWORD": `e "f"`}
	loaded, err := LoadClicks(file, func(name string) string { return values[name] })
	if err != nil || len(loaded.Requests) != 2 {
		t.Fatalf("%+v, %v", loaded, err)
	}
	page, order := loaded.Requests[0], loaded.Requests[1]
	if page.Path != "/?api_key=a%2Bb" || order.Header.Get("Authorization") != "Bearer c/d=" ||
		string(order.Body) != `{"item": "book", "quantity": 1, "password": "e \"f\""}` {
		t.Errorf("%s, %v, %s", page.Path, order.Header, order.Body)
	}
}

// A member that Click no longer has would be dropped in silence.
func TestEachMemberOfAReleasedExportIsRead(t *testing.T) {
	file, err := os.Open(firstExport)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	members := json.NewDecoder(file)
	members.DisallowUnknownFields()
	if err := members.Decode(new(Clicks)); err != nil {
		t.Error(err)
	}
}

func expectExportIsPlayed(t *testing.T, file, word string) {
	t.Helper()
	t.Setenv("CLICKS_WORD", "")
	if _, err := LoadClicks(file, os.Getenv); !strings.Contains(fmt.Sprint(err), "set CLICKS_WORD") {
		t.Errorf("without the variable: %v", err)
	}
	t.Setenv("CLICKS_WORD", word)
	if loaded, err := LoadClicks(file, os.Getenv); err != nil || string(loaded.Requests[0].Body) != login {
		t.Fatalf("%+v, %v", loaded, err)
	}
	expectAllRoutes(t, playAt(t, newSite(t, 12), file))
}

// exportAndLoad fails unless the exported click, with its variables filled in, is the click as it was.
func exportAndLoad(t *testing.T, of target.Target, heard Recording, c Click) (text string, names []string) {
	t.Helper()
	exported, values, err := Clicks{Requests: []*Click{&c}}.Export(of, heard)
	var loaded Clicks
	err = errors.Join(err, json.Unmarshal(exported, &loaded))
	if err := errors.Join(err, loaded.fillIn(func(name string) string { return values[name] })); err != nil {
		t.Fatal(err)
	}
	if got := loaded.Requests[0]; fmt.Sprint(got) != fmt.Sprint(&c) {
		t.Errorf("played as %s %v %s: %s", got.Path, got.Header, got.Body, exported)
	}
	return string(exported), slices.Sorted(maps.Keys(values))
}

func part(name, content string) []byte {
	return []byte("--b\r\nContent-Disposition: form-data; name=" + name + "\r\n\r\n" + content + "\r\n--b--")
}

func TestASecretIsExportedAsAVariableWhereverItStands(t *testing.T) {
	const secret = "Made-up-77"
	of := targetWithSecrets(t, redact.Typed{Field: "word", Value: secret}, redact.Typed{Value: "Made"})
	for _, c := range []Click{
		{Path: "/?api_key=" + secret},
		{Method: "POST", Path: "/?shop=" + secret},
		{Method: "POST", Path: "/?query=" + url.QueryEscape(`{ in(office: "Made7upKp4x") }`)},
		{Header: http.Header{"Authorization": {"Bearer " + secret}}},
		{Header: http.Header{"X-Access-Key": {secret}}},
		{Header: http.Header{"X-Shop": {secret}}},
		{Header: http.Header{"X-Visitor": {"eyJ" + secret + "." + secret + ".x"}}},
		{Header: http.Header{"Cookie": {"lang=en; pin=Made"}}},
		{Header: http.Header{"Referer": {"http://localhost/reset?token=" + secret}}},
		{Body: []byte(`{"card_number": "4242 ` + secret + `"}`)},
		{Body: []byte(`{"card": {"number": 4242424242424242, "cvc": 424}}`)},
		{Body: []byte(`{"payees": [{"iban": "` + secret + `"}]}`)},
		{Body: []byte(`{"bank": {"accounts": [{"holder": "Made"}]}}`)},
		{Body: []byte(`payee%5Biban%5D=Made+up`)},
		{Body: []byte(`payload=` + url.QueryEscape(`{"iban":"Made \"up\""}`))},
		{Body: []byte(`{"again": "` + secret + `", "user": {"password": "` + secret + `"}}`)},
		{Body: []byte(`{"query": "mutation { in(word: \"` + secret + `\") }"}`)},
		{Body: []byte(`{"query": "mutation { in(\"Made\") }"}`)},
		{Body: []byte(`["buyer", "Made"]`)},
		{Body: []byte(`{"secret_answer": "Madeira"}`)},
		{Header: http.Header{"X-Auth": {"Madeira"}}},
		{Body: []byte(`{"feed": "https://buyer:` + secret + `@feeds.example.test/new"}`)},
		{Body: []byte("<in><word>" + secret + "</word></in>")},
		{Body: []byte("<in><iban>" + secret + "</iban></in>")},
		{Body: part("word", secret)},
		{Body: part("a; filename=a.ini", "iban="+secret)},
	} {
		text, names := exportAndLoad(t, of, Recording{}, c)
		if strings.Contains(text, "Made") || strings.Contains(text, "424") || len(names) == 0 {
			t.Errorf("%s", text)
		}
	}
}

func TestAValueOfTheEnvFileIsReadFromItsVariable(t *testing.T) {
	of, escaped := targetWithSecrets(t), url.QueryEscape(envSecret)
	for _, c := range []Click{
		{Path: "/hooks/" + envSecret + "/new", Route: "POST /hooks/" + envSecret, LeadsTo: "/" + envSecret},
		{Path: "/hooks/" + escaped},
		{Path: "/?o=" + escaped},
		{Path: "/?next=" + url.QueryEscape("/back?o="+escaped)},
		{Header: http.Header{"X-Office": {envSecret}, "Authorization": {"Bearer " + envSecret}}},
		{Header: http.Header{"Cookie": {"office=" + envSecret}}},
		{Header: http.Header{"Referer": {"http://localhost/" + envSecret}}},
		{Body: []byte(`{"a": [{"note": "for ` + envSecret + ` only"}], "region": "europe"}`)},
		{Body: []byte(`{"` + envSecret + `": 1}`)},
		{Body: []byte("a=1&o=" + escaped)},
		{Body: []byte("\xff\xfe " + envSecret)},
	} {
		text, names := exportAndLoad(t, of, Recording{}, c)
		if strings.Contains(text, "Made7up") || strings.Contains(text, "Kp4") || !slices.Equal(names, []string{"OFFICE"}) {
			t.Errorf("%q: %s", names, text)
		}
	}
	ofBrowser := Click{Path: "/hooks/" + strings.ReplaceAll(escaped, "%21", "!")}
	text, _, err := Clicks{Requests: []*Click{&ofBrowser}}.Export(of, Recording{})
	if err != nil || !strings.Contains(string(text), `"/hooks/${OFFICE:url}"`) {
		t.Errorf("%v: %s", err, text)
	}
}

func TestAnEncodedOrStoredSecretIsExportedAsAVariable(t *testing.T) {
	encoded := base64.RawURLEncoding.EncodeToString([]byte("office:" + envSecret))
	heard := Recording{Kept: []*Kept{{Changes: []effect.Change{{New: []byte(`{"iban": "XX00 1234 5678"}`)}}}}}
	c := Click{Body: []byte(`{"state": "` + encoded + `", "account": "XX00 1234 5678"}`)}
	if text, names := exportAndLoad(t, targetWithSecrets(t), heard, c); !slices.Equal(names, []string{"CLICKS_ACCOUNT", "CLICKS_STATE"}) {
		t.Errorf("%s", text)
	}
}

func TestWhatIsNoSecretNeedsNoVariable(t *testing.T) {
	const id = "7c9e6679-7425-40de-944b-e07fc1f90ae7"
	for _, c := range []Click{
		{Method: "POST", Path: "/orders/" + id + "?next=%2Forders%2F7", Body: []byte(`{"item": "book", "secret": false}`)},
		{Method: "GET", Path: "/graphql?query=" + url.QueryEscape("{ __typename }")},
		{Method: "GET", Path: "/graphql?query=" + url.QueryEscape("{ __typename }"), Route: "GET /graphql"},
		{Method: "POST", Path: "/graphql?query=%7B%20__typename%20%7D"},
		{Method: "POST", Path: "/graphql", Body: []byte(`{"query": "{ __typename }"}`)},
		{Method: "GET", Path: "/orders?sort=created_at%3Adesc"},
		{Header: http.Header{"Idempotency-Key": {id}, "X-Request-Id": {id}, "If-None-Match": {`W/"1a2b3c4d5e6f"`}}},
		{Header: http.Header{"Next-Action": {"40a1b2c3d4e5f6a7b8c9"}, "Priority": {"u=0, i"}, "Referer": {"http://localhost:3000/" + id}}},
		{Body: []byte("\xff\xd8 pin=\x00\x9c\xe1 sig=x \xff")},
		{Gives: []Value{{Place: "cookie visit_2024 #1", Kind: "order", Text: "7"}}},
	} {
		if text, names := exportAndLoad(t, targetWithSecrets(t), Recording{}, c); len(names) > 0 {
			t.Errorf("%s", text)
		}
	}
}

func TestASecretThatNoVariableCanHoldEndsTheExport(t *testing.T) {
	var compressed bytes.Buffer
	zip := gzip.NewWriter(&compressed)
	_, err := zip.Write([]byte(envSecret))
	if err := errors.Join(err, zip.Close()); err != nil {
		t.Fatal(err)
	}
	c := Click{Body: compressed.Bytes()}
	text, _, err := Clicks{Requests: []*Click{&c}}.Export(targetWithSecrets(t), Recording{})
	if text != nil || !strings.Contains(fmt.Sprint(err), "secret in binary data") {
		t.Errorf("%v: %s", err, text)
	}
}
