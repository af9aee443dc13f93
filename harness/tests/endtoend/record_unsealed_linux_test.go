//go:build live

package endtoend

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// runningServer starts the server of a developer in a folder. It creates the file "reached" at a connection.
func runningServer(t *testing.T, dir string) (addr string) {
	const server = `require('net').createServer((c) => c.destroy(require('fs').writeFileSync('reached', '')))
		.listen(0, '127.0.0.1', function () { console.log('127.0.0.1:' + this.address().port) })`
	cmd := exec.CommandContext(t.Context(), "node", "-e", server)
	cmd.Dir = dir
	out, err := cmd.StdoutPipe()
	if err := errors.Join(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the context has killed it
	if addr, err = bufio.NewReader(out).ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(addr)
}

func TestARecordingWithoutTheSealLeavesTheDevelopersSystemsAlone(t *testing.T) {
	t.Parallel()
	const noFilter, stopped = "IDEMSTORM_NO_SECCOMP=1", "was not run: a server listens at ADDR"
	dotenv, content := runningStores(t)
	forTests, before := regexp.MustCompile(`(?m)^\w`).ReplaceAllString(dotenv, "TEST_$0"), content()
	suite, err := os.ReadFile("testdata/parts/suite.js")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, env, variable string
		inProject           bool // the developer's server runs there
		exit                int
		says                string
	}{
		{"a variable", "", "BASE_URL=http://ADDR", true, 1, "kept 1"},
		{"a fixed port", "", "", true, 2, "refused a connection to ADDR"},
		{"no filter, no server at the URL", noFilter, "BASE_URL=http://127.0.0.1:1", false, 1, "kept 1"},
		{"no filter, a variable", noFilter, "BASE_URL=http://ADDR", false, 2, stopped},
		{"no filter, a fixed port", noFilter, "", true, 2, stopped},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := partsProject(t, map[string]string{
				".env": dotenv + "MISTAKE=1", "suite.js": string(suite), "schema.sql": dialledTable,
				"package.json": `{"dependencies": {"pg": "8"}}`,
			})
			home := dir
			if !c.inProject {
				home = t.TempDir()
			}
			fill := strings.NewReplacer("ADDR", runningServer(t, home)).Replace
			for name, text := range map[string]string{".env.test": forTests + fill(c.variable), "base.txt": fill("http://ADDR")} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			output, exit := runIn(t, dir, append(strings.Fields(c.env), "TMPDIR="+newBelongings(t).temp),
				"test", "--record", "node suite.js", "--schema", "schema.sql", "--sealed=false", "--downloads=false",
				"--unguarded", "--out", "out", "--", "node", "server.js")
			t.Log(output)
			if exit != c.exit || !strings.Contains(output, fill(c.says)) {
				t.Errorf("got exit code %d, want %d and %q", exit, c.exit, fill(c.says))
			}
			if _, err := os.Stat(filepath.Join(home, "reached")); err == nil {
				t.Error("the developer's server was reached")
			}
			if got := content(); got != before {
				t.Errorf("the developer's stores hold %s", got)
			}
			if err := checkHidden(dir, "out"); err != nil {
				t.Error(err)
			}
		})
	}
}

// checkHidden fails if git would add a file of the results, or another user could read one.
func checkHidden(dir, results string) error {
	cmd := exec.Command("sh", "-c", `git init -q && git add -A && git ls-files "$0" && stat -c %a "$0"`, results)
	cmd.Dir = dir
	out, err := cmd.Output()
	if err == nil && string(out) != "700\n" {
		return fmt.Errorf("the staged results and the mode of their folder are %q", out)
	}
	return err
}
