package recorded

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheEscapesOfFirefoxAreCharacters(t *testing.T) {
	const line = "curl localhost/pay -H Content-Type:text/plain --data-raw "
	for copied, plain := range map[string]string{
		`$'Zo\xeb\041 \u65e5'`: `'Zoë! 日'`,
		`$'Gr\xfc\xdfe'`:       `Grüße`,
		`$'Zo\xc3\xab'`:        `Zoë`,
		`$'\ud83d\ude00'`:      `😀`,
		`$'a\\xeb'`:            `'a\xeb'`,
	} {
		want, _ := draftOf(line + plain)
		got, err := draftOf(line + copied)
		if err != nil || string(got.Text) != string(want.Text) {
			t.Errorf("%s: %v\n%s", copied, err, got.Text)
		}
	}
	if _, err := draftOf(line + `$'\xff\xd8\x10'`); !strings.Contains(fmt.Sprint(err), "not text") {
		t.Errorf("binary data: %v", err)
	}
}

func TestCopyAllTestsTheLastWriteToTheVisitedSite(t *testing.T) {
	const logIn = "curl localhost/log-in -d user=a"
	want, _ := draftOf(logIn + "\n" + typed)
	for _, between := range []string{" ;\n", " ;\r\n", "\r"} {
		got, err := draftOf(strings.Join([]string{
			"curl localhost/app.js -H Sec-Fetch-Dest:script",
			"curl 'data:image/png;base64,AA=='",
			logIn,
			"curl localhost/pay -X OPTIONS -H Access-Control-Request-Method:POST",
			typed,
			"curl https://counter.example/hit -H Origin:http://localhost -d page=1",
			"curl localhost/orders",
		}, between))
		if err != nil || string(got.Text) != string(want.Text) || got.Note != "Chose POST /pay, and left out 5 of the copied requests" {
			t.Errorf("%q: %v: %s\n%s", between, err, got.Note, got.Text)
		}
	}
}
