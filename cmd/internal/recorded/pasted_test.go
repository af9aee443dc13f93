package recorded

import (
	"fmt"
	"strings"
	"testing"
)

func draftOf(line string) (File, error) {
	s := Service{Command: []string{"serve"}, IsCredential: func(string, string) bool { return false }}
	return FromCurl([]string{line}, func(string) string { return "" }, s)
}

const typed = `curl -X POST localhost/pay -H "Idempotency-Key: 1" --data '{"a":1}'`

var pasted = []string{
	"curl.exe -X POST localhost/pay `\r\n  -H \"Idempotency-Key: 1\" `\n  --data '{\"a\":1}'",
	"curl -X POST localhost/pay \\ \n  -H \"Idempotency-Key: 1\" ^\n  --data '{\"a\":1}'",
	"curl\u00a0-X\u2009POST localhost/pay\u200b \\\n\u00a0 -H \"Idempotency-Key: 1\" --data '{\"a\":1}'",
	"# don't edit\ncurl –X POST localhost/pay -H “Idempotency-Key: 1” —data ‘{“a”:1}’",
}

func TestAPastedLineIsReadAsItWasTyped(t *testing.T) {
	want, _ := draftOf(typed)
	for _, line := range pasted {
		if got, err := draftOf(line); err != nil || string(got.Text) != string(want.Text) {
			t.Errorf("%q: %v\n%s", line, err, got.Text)
		}
	}
	for _, line := range []string{"curl -d '“a”\u00a0–b <c> `\n'", `curl -d "it’s \" “a”" -d $'\' “' -d it’s`, "curl -d @- <<E\n“a” \\ \nE"} {
		if got := asTyped(line); got != line {
			t.Errorf("%q became %q", line, got)
		}
	}
}

func TestAPlaceholderOfAManualAndAMistakeInJSONAreNamed(t *testing.T) {
	if _, err := draftOf("curl localhost/orders/<id>/pay -H Idempotency-Key:1 -d a=1"); !strings.Contains(fmt.Sprint(err), "placeholder <id>") {
		t.Error(err)
	}
	if _, err := FromMessage(Message{Body: `{"id": "1",}`, Queue: "q"}, Service{}); !strings.Contains(fmt.Sprint(err), "no valid JSON") {
		t.Error(err)
	}
}

func TestTheOptionsOfAScriptAreSkipped(t *testing.T) {
	want, _ := draftOf(typed)
	if got, err := draftOf("#!/bin/sh\nset -eu\nset -o pipefail\n" + typed); err != nil || string(got.Text) != string(want.Text) {
		t.Errorf("%v\n%s", err, got.Text)
	}
}

func TestAnotherFormatOrCommandIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"POST http://localhost/orders\nIdempotency-Key: {{$guid}}\n\n{}\n":    ".http file",
		"### Order\r\n@host = localhost\r\n\r\nPOST {{host}}/orders HTTP/1.1": ".http file",
		`{"info": {"_postman_id": "1"}}`:                                      "Postman collection",
		"set -e\ncd shop\n" + typed:                                           `begins with "cd"`,
	} {
		if _, err := draftOf(text); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestAVariableOfPostmanThatStaysTextIsNamed(t *testing.T) {
	got, err := draftOf(`curl '{{baseUrl}}/orders' -H 'Idempotency-Key: {{$guid}}' ` +
		`--json '{"customer": "{{customerId}}", "a": "{{unique}}", "b": "{{braces:name}}", "c": "{{customerId}}"}'`)
	if err != nil || !strings.HasPrefix(got.Warning, "it sends {{customerId}} as text") {
		t.Errorf("%v: %q\n%s", err, got.Warning, got.Text)
	}
}

func TestARandomValueOfTheShellIsGeneratedForEachKey(t *testing.T) {
	got, err := draftOf(`curl localhost/pay -H "Idempotency-Key: $(uuidgen)" -H "X-Trace: $(uuidgen)" -d a=1`)
	if err != nil || !strings.Contains(string(got.Text), "X-Trace: '00000000-0002-4000-8000-{{unique}}'") {
		t.Errorf("%v\n%s", err, got.Text)
	}
}

func FuzzACurlLineIsReadOrRefused(f *testing.F) {
	seeds := append([]string{
		typed, "T=$(curl localhost/in -u a:b | jq -r .t)\n$ curl localhost/a?b=$T -G -F c=d -H Idempotency-Key:${K:-1} -d @- <<E\n$((1/0))\nE",
	}, pasted...)
	for _, seed := range seeds {
		for cut := len(seed); cut > 0; cut -= 7 {
			f.Add(seed[:cut])
		}
	}
	f.Fuzz(func(t *testing.T, line string) {
		if strings.Contains(line, "/dev") { // a line may read a file, and a device may never end
			return
		}
		if file, err := draftOf(line); err == nil && !strings.Contains(string(file.Text), "\nrequest:\n") {
			t.Errorf("%q gives %s", line, file.Text)
		}
	})
}

func TestALineForCmdIsRefusedAndAJoinedOneIsRead(t *testing.T) {
	for _, body := range []string{`"^{^\^"item^\^":^\^"book^\^"^}"`, `"{""item"":""book""}"`} {
		if _, err := draftOf(`curl "localhost/orders" -H "Idempotency-Key: 1" --data-raw ` + body); !strings.Contains(fmt.Sprint(err), "cURL (bash)") {
			t.Errorf("%s: %v", body, err)
		}
	}
	joined, err := draftOf(`curl localhost/orders \ -H Idempotency-Key:1 \   -d a=1`)
	plain, _ := draftOf(`curl localhost/orders -H Idempotency-Key:1 -d a=1`)
	if err != nil || string(joined.Text) != string(plain.Text) {
		t.Errorf("%s: %v", joined.Text, err)
	}
}
