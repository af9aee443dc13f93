//go:build live

package recorded

import (
	"bytes"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
)

// describe leaves out the boundary of a form, and the order of parts with different names.
func describe(t *testing.T, method, path string, header http.Header, body []byte) string {
	t.Helper()
	head := fmt.Sprintf("%s %s %q %q", method, path, header["X-Shop"], header["X-Empty"])
	kind, params, _ := mime.ParseMediaType(header.Get("Content-Type"))
	if kind != "multipart/form-data" {
		return fmt.Sprintf("%s %q %q", head, header["Content-Type"], body)
	}
	var parts [][2]string
	form := multipart.NewReader(bytes.NewReader(body), params["boundary"])
	for part, err := form.NextRawPart(); err != io.EOF; part, err = form.NextRawPart() {
		if err != nil {
			t.Fatal(err)
		}
		content, _ := io.ReadAll(part)
		parts = append(parts, [2]string{part.FormName(), fmt.Sprintf("%q %q %q", part.FileName(), part.Header["Content-Type"], content)})
	}
	slices.SortStableFunc(parts, func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
	return fmt.Sprint(head, parts)
}

func TestARequestIsSentAsCurlSendsIt(t *testing.T) {
	heard := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		heard <- describe(t, r.Method, r.RequestURI, r.Header, body)
	}))
	defer server.Close()
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"a.csv": "1,2\r\n", "b.txt": "hello", "c.png": "\x89PNG", "order.json": `{"item": "book"}` + "\n", "headers.txt": "X-Shop: north\r\n\r\n",
		"big.json": `{"text": "` + strings.Repeat("many words ", 30_000) + `"}`,
	} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, line := range []string{
		`CURL -F 'file=@a.csv;type=text/csv' -F note=hello`,
		`CURL -F file=@a.csv -F text=@b.txt -F image=@c.png`,
		`CURL -F 'file=@a.csv;filename=items.txt' -F 'other=@b.txt;type=text/x-list; charset=utf-8;filename="a b.lst"'`,
		`CURL -F tag=red -F tag=blue -F 'files[]=@b.txt' -F 'files[]=@a.csv'`,
		`CURL -F 'meta={"a":1};type=application/json' -F 'note=<b.txt'`,
		`CURL -H 'Content-Type:' -d a=1`,
		`CURL -H 'X-Empty;' -H @headers.txt -d a=1`,
		`CURL --data-urlencode note@b.txt --data-urlencode 'a/b' --data-urlencode 'c=d/e'`,
		`CURL --json @big.json`,
		`CURL -d "$(cat order.json)"`,
		`cat order.json | CURL --json @-`,
		`echo 'a=1' | CURL -d @-`,
		`time CURL -d a=1 && echo done`,
		`CURL -d a=1; echo`,
	} {
		line = strings.Replace(line, "CURL", "curl -sS --noproxy '*' "+server.URL+"/orders -H Idempotency-Key:1", 1)
		if out, err := exec.CommandContext(t.Context(), "bash", "-c", line).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", line, err, out)
		}
		want := <-heard
		file, err := draftOf(line)
		if err != nil {
			t.Errorf("%s: %v", line, err)
			continue
		}
		parsed, err := target.Parse("idemstorm.yaml", file.Text)
		if err != nil {
			t.Errorf("%s: %v", line, err)
			continue
		}
		e, _ := parsed.Endpoint(contract.ServiceRoute)
		sent, header := parsed.Sent(e, target.Usual, "1", target.Values{Key: "1"}, nil)
		if got := describe(t, e.Method, sent.Path, header, sent.Body); got != want {
			t.Errorf("%s:\n got %.400s\nwant %.400s", line, got, want)
		}
	}
}
