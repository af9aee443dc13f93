//go:build live

package endtoend

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// careless is a folder with the service of testdata/secrets. Each of its secrets begins with "planted" and names its place.
type careless struct {
	*testing.T
	dir, temp string
	env       []string
}

func newCareless(t *testing.T, mode string) careless {
	c := careless{T: t, dir: t.TempDir(), temp: newBelongings(t).temp}
	c.env = []string{"MODE=" + mode, "TMPDIR=" + c.temp, "GITHUB_ACTIONS=true", "FROM_ENVIRONMENT=planted-environment-1", "INHERITED_API_KEY=planted-inherited-1"}
	if out, err := exec.Command("cp", "-R", "testdata/secrets/.", postgresClient, commandData+"/released/pairs.yaml", c.dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if err := os.Mkdir(filepath.Join(c.dir, "out"), 0o755); err != nil {
		t.Fatal(err)
	}
	return c
}

// run runs a command, and searches what it printed, saved below out, or left in the temporary folder.
func (c careless) run(want int, command string) string {
	c.Helper()
	output, exit := runIn(c.T, c.dir, c.env, strings.Fields(command)...)
	if exit != want || strings.ContainsAny(output, "\x00\x07\x1b\u009b") {
		c.Errorf("%s: want exit code %d and no control characters, got %d: %q", command, want, exit, output)
	}
	if found := findPlanted([]byte(output)); found != nil {
		c.Errorf("%s printed %q", command, found)
	}
	for _, dir := range []string{filepath.Join(c.dir, "out"), c.temp} {
		err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			data, err := os.ReadFile(path)
			if found := findPlanted(data); found != nil {
				c.Errorf("%s: %s has %q", command, path, found)
			}
			return err
		})
		if err != nil {
			c.Fatal(err)
		}
	}
	return output
}

var encodedWord = regexp.MustCompile(`[A-Za-z0-9+/]{12,}`)

// findPlanted returns the first secret with its surroundings, however often it is compressed or encoded.
func findPlanted(data []byte) []byte {
	if zip, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
		data, _ = io.ReadAll(zip)
	}
	for _, spelling := range []string{"planted", hex.EncodeToString([]byte("planted"))} {
		if at := bytes.Index(data, []byte(spelling)); at >= 0 {
			return data[max(0, at-60):min(len(data), at+60)]
		}
	}
	for _, word := range encodedWord.FindAll(data, -1) {
		decoded, _ := base64.RawStdEncoding.AppendDecode(nil, word)
		if found := findPlanted(decoded); found != nil {
			return found
		}
	}
	return nil
}

func TestSecretsStayOutOfRuns(t *testing.T) {
	t.Parallel()
	for mode, exit := range map[string]int{"safe": verdict.ExitHeld, "ignore": verdict.ExitViolated} {
		c := newCareless(t, mode)
		c.run(exit, "run pairs.yaml -v --out out --junit out/all.xml --metrics out/all.prom")
		c.run(exit, "check out/pairs --json")
		c.run(0, "report out/pairs")
		if log, err := os.ReadFile(filepath.Join(c.dir, "out/pairs/server-1.log")); !bytes.Contains(log, []byte("sending redacted-")) {
			t.Errorf("%v: the log has lost more than its secrets: %s", err, log)
		}
	}
}

func TestSecretsStayOutOfTheCheckOfATarget(t *testing.T) {
	t.Parallel()
	newCareless(t, "safe").run(0, "target check")
}

func TestSecretsStayOutOfExplorations(t *testing.T) {
	t.Parallel()
	c := newCareless(t, "race")
	c.run(verdict.ExitViolated, "explore --params --out out/orders --export out/race.json")
	if out := c.run(verdict.ExitViolated, "explore --json --replay out/orders/schedule.json"); strings.Contains(out, `"schedules"`) {
		t.Errorf("the redacted schedule no longer fits its service: %s", out)
	}
	c.run(verdict.ExitViolated, "check out/orders")
	newCareless(t, "safe").run(verdict.ExitHeld, "explore --crash-points --fault cut-after --out out")
}

func TestSecretsAndControlCharactersStayOutOfErrors(t *testing.T) {
	t.Parallel()
	c := newCareless(t, "refuse")
	for command, exit := range map[string]int{"run pairs.yaml --out out": verdict.ExitUsage, "target check": verdict.ExitInconclusive} {
		if out := c.run(exit, command); !strings.Contains(out, `\u001b[2J`) {
			t.Errorf("%s does not quote the answer: %s", command, out)
		}
	}
}

// withRunning describes a correct service that runs already. more is added to its target file.
func (c careless) withRunning(more string) (url string) {
	var mu sync.Mutex
	ids, rows := map[string]int{}, []string{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if r.Method == http.MethodGet {
			fmt.Fprintf(w, "[%s]", strings.Join(rows, ","))
			return
		}
		key, amount := r.Header.Get("Idempotency-Key"), "10.0"
		if ids[key] == 0 {
			rows = append(rows, fmt.Sprintf(`{"key": %q}`, key))
			ids[key], amount = len(rows), "10"
		}
		fmt.Fprintf(w, `{"id": %d, "secret": "planted-answer-%[1]d", "amount": %s}`, ids[key], amount)
	}))
	c.Cleanup(server.Close)
	url = strings.Replace(server.URL, "//", "//shop:planted-url-1@", 1)
	file := "url: ['" + url + `']
request: {path: '/orders?api_key=planted-query-1', body: '{}'}
evidence: {http: {path: /orders, key: key}}
` + more
	if err := os.WriteFile(filepath.Join(c.dir, "idemstorm.yaml"), []byte(file), 0o644); err != nil {
		c.Fatal(err)
	}
	return url
}

func TestSecretsStayOutOfSharesAndConformance(t *testing.T) {
	t.Parallel()
	c := newCareless(t, "")
	url := c.withRunning("")
	c.run(0, "run pairs.yaml --seed 7 --shard 1/2 --out out/1")
	c.run(0, "run pairs.yaml --seed 7 --shard 2/2 --out out/2")
	c.run(verdict.ExitHeld, "merge idemstorm.yaml out/1 out/2 --out out/all")
	c.run(verdict.ExitHeld, "check out/all/pairs")
	c.run(verdict.ExitInconclusive, "conformance "+url+`/orders?token=planted-query-2 --body {"password":"planted-body-1"} --out out/draft`)
}

// 10 and 10.0 are one amount, but their pseudonyms differ.
func TestSecretsThatAVerdictDependsOnDoNotChangeIt(t *testing.T) {
	t.Parallel()
	c := newCareless(t, "")
	c.withRunning("redact: [amount]\ncontract: {profile: ietf}\nkey: {format: uuid4}\n")
	c.run(verdict.ExitHeld, "run pairs.yaml --out out")
	if out := c.run(verdict.ExitInconclusive, "check out/pairs --json"); !strings.Contains(out, "a value that was redacted") {
		t.Errorf("check does not say why: %s", out)
	}
}
