package redact

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

var pseudonyms = regexp.MustCompile(mark + `[0-9a-f]{16}`)

func TestASecretIsRecognisedByItsPlace(t *testing.T) {
	r := New("IBAN")
	for _, place := range []string{
		"postgres://app:§@db/shop", "redis://:§@cache", "https://§@host/", "app:§@tcp(db)/shop", "host=db password=§ user=app",
		"/orders?api_key=§&n=1", "user%5Bpassword%5D=§", "Authorization: Bearer §", "X-Api-Key: §", "<password>§</password>",
		`{ "a" : [{"clientSecret":"§"}, "b"], "n": 1.0 }`, `{"password":["§"],"b":"c"}`, `{"iban":{"a":["§"],"b":"§"},"c":"d"}`,
		`{"stored":"{\"access_token\":\"§\"}"}`, `was answered {"secret": "§`, `body="{\"token\":\"§\"}"`, "{ password: '§' }",
		`UPDATE u SET "password" = '§' WHERE id = 1`, "name=\"password\"\r\n\r\n§\r\n--", "id 1, api_token §, n 2",
		`{"card":{"exp":{"y":1},"number":"§"},"number":"7"}`, "card[number]=§", "card%5Bnumber%5D=§", "DB_PWD=§", "?sig=§",
		"X-Auth-Key: §",
	} {
		got := r.Text(strings.ReplaceAll(place, "§", "planted0value1"))
		if want := strings.ReplaceAll(place, "§", r.pseudonym("planted0value1")); got != want || r.Text(got) != got {
			t.Errorf("got %s and then %s, want %s", got, r.Text(got), want)
		}
	}
}

func TestOrdinaryTextsStay(t *testing.T) {
	r := New()
	r.Add("8080", "postgres", "123456")
	r.Learn(`{"password": "required"}`)
	for _, text := range []string{
		"postgres://app@127.0.0.1:8080/shop", "order a1234567 is required", "UPDATE locks SET token=$1, secret = other",
		`{"token": 7, "tokens": "12", "password": null, "n": 123456}`, "setup[0].save.token: missing; write where it is",
		"/carts?token={{session}}", "Idempotency-Key: 08967e14-ce21-430c-a015-777362d9849b",
	} {
		if got := r.Text(text); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestAKnownSecretIsFoundInEverySpelling(t *testing.T) {
	const secret = `planted/value "1" & it's long`
	var zipped bytes.Buffer
	zip := gzip.NewWriter(&zipped)
	fmt.Fprint(zip, "a ", secret)
	zip.Close()
	r := New()
	r.Add(secret)
	for text, want := range map[string]string{
		"a" + secret + "b": "a§b", "?q=" + url.QueryEscape(secret): "?q=§", fmt.Sprintf("got %q", secret): `got "§"`,
		secret[:15] + "…": "§…", `\x` + hex.EncodeToString([]byte(secret)): `\§`, zipped.String(): "§",
		base64.RawStdEncoding.EncodeToString([]byte("u:" + secret)): "§", base64.RawURLEncoding.EncodeToString(zipped.Bytes()): "§",
	} {
		if got := pseudonyms.ReplaceAllString(r.Text(text), "§"); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

func TestValuesAreEqualAfterwardsOnlyIfTheyWereBefore(t *testing.T) {
	r := New()
	plain, escaped, other := r.Text(`{"secret":"a"}`), r.Text(`{"secret":"\u0061"}`), r.Text(`{"secret":"b"}`)
	if plain != escaped || plain == other || plain == r.ForkWithKey("other").Text(`{"secret":"a"}`) {
		t.Error(plain, escaped, other)
	}
}

func TestWhatAForkLearnsIsReplacedEverywhereInACopy(t *testing.T) {
	type facts struct {
		Log     *[]string
		Body    json.RawMessage
		Columns map[string]string
	}
	raw := facts{&[]string{"made value-one"}, []byte(`{"secret":"value-one","token":"our-key-1"}`), map[string]string{"pin": "12"}}
	parent := New()
	r := parent.Fork()
	r.Learn(raw)
	r.Keep("our-key-1")
	got, _ := json.Marshal(Value(r, raw))
	if pseudonyms.ReplaceAllString(string(got), "§") != `{"Log":["made §"],"Body":{"secret":"§","token":"our-key-1"},"Columns":{"pin":"§"}}` {
		t.Errorf("%s", got)
	}
	if (*raw.Log)[0] != "made value-one" || raw.Columns["pin"] != "12" || parent.Text("value-one") != "value-one" {
		t.Error("the original has changed")
	}
}

func TestARedactedErrorKeepsItsCause(t *testing.T) {
	err := New().Error(fmt.Errorf("http://a:planted@host: %w", io.EOF))
	if !errors.Is(err, io.EOF) || strings.Contains(err.Error(), "planted") {
		t.Error(err)
	}
}

func FuzzJSONStaysValid(f *testing.F) {
	f.Add(`{"password":[1e3,"a\"b"],"iban":{"a":"token=abcdefg1"},"b":"abcdefg1"}`)
	f.Add(`secret: 'a''b' http://a:b@c`)
	f.Add(`123456789`)
	f.Fuzz(func(t *testing.T, text string) {
		r := New("iban")
		r.Add("123456789", `{"a":"b"}`)
		r.Learn(text)
		if got := r.JSON([]byte(text)); json.Valid([]byte(text)) && !json.Valid(got) {
			t.Errorf("%q became %q", text, got)
		}
	})
}

func BenchmarkAnAnswerAmong100000Secrets(b *testing.B) {
	r := New()
	for n := range 100_000 {
		r.Add(fmt.Sprintf("session-%020d", n))
	}
	answer := []byte(`{"id":17,"key":"08967e14-ce21-430c-a015-777362d9849b","item":"book","client_secret":"planted0value1"}`)
	for b.Loop() {
		r.JSON(answer)
	}
}

func TestTheColumnsOfAQueryNameItsValues(t *testing.T) {
	type result struct {
		Columns []string
		Rows    [][]string
	}
	raw := result{[]string{"id", "pin"}, [][]string{{"1", "1234"}}}
	if row := Value(New(), raw).Rows[0]; row[0] != "1" || !pseudonyms.MatchString(row[1]) || raw.Rows[0][1] != "1234" {
		t.Error(row, raw)
	}
}
