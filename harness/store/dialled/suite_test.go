package dialled_test

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// suiteWith is the recorded command of a service in a folder of its repository. In the texts, | ends a line.
func suiteWith(t *testing.T, files map[string]string) *dialled.Suite {
	t.Helper()
	dir := filepath.Join(folderWith(t, map[string]string{}), "shop")
	files["a.yaml"] = "version: 6|sealed: false|start: {command: [serve]}|record: curl localhost:81|allow: [KEPT]"
	for name, text := range files {
		path, data := filepath.Join(dir, name), []byte(strings.ReplaceAll(text, "|", "\n"))
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	file, err := target.Load(filepath.Join(dir, "a.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	r := dialled.NewRedirector(file, drivers.All)
	r.Directory = dialled.NewDirectory(project.Read(dir, nil), drivers.All) // without the variables of this shell
	return r.Suite()
}

func TestARecordedCommandGetsTheVariablesOfEveryEnvFile(t *testing.T) {
	const cache, led = "A=redis://h/1", "A=redis://via:1/1"
	utf16 := "\xff\xfe" + strings.Join(strings.Split(cache+"\r\n", ""), "\x00") + "\x00"
	for _, c := range []struct{ dotenv, name, text, want string }{
		{"", ".env.test", "A=postgres://h/a", "A={{database_url}}"},
		{"", ".env.example", cache, led},
		{"", ".env-ci", utf16, led},
		{"", ".envrc", "\ufeffexport A=\"redis://h/1\" # cache\r|use nix\r|", led},
		{"", "test/e2e/.env", cache, led},
		{"", "../.env.test", cache, led},
		{"", "node_modules/a/.env", cache, ""},
		{cache, ".env.test", "A=redis://other/2", led},
		{"A=memory", ".env.test", cache, led},
		{"H=h|P=7", ".env.test", "A=redis://${H}:${P}/1", led},
		{"", ".env.test", "TEST_REDIS_HOST=localhost|TEST_REDIS_PORT=7", "TEST_REDIS_HOST=via|TEST_REDIS_PORT=1"},
		{"", ".env.test", "REDIS_PORT_TEST=7", "REDIS_HOST_TEST=via|REDIS_PORT_TEST=1"},
		{"A=https://localhost:3000/v1", ".env.test", "B=[::1]:3001", "A=http://127.0.0.1:2/v1|B=127.0.0.1:2"},
		{"API_HOST=localhost", ".env.test", "API_PORT=3001", "API_HOST=127.0.0.1|API_PORT=2"},
		{"HOST=localhost|PORT=3000", ".env.test", "A_PORT=3000|BUSY_PORT=7|MOCK_PORT=8", "A_PORT=2|BUSY_PORT=2"},
		{"", ".env.test", "KEPT=http://localhost:7|HTTP_PROXY=http://localhost:8|BANK=https://bank.test", ""},
	} {
		s := suiteWith(t, map[string]string{".env": c.dotenv, c.name: c.text})
		env := s.ToServer(2, func(port int) bool { return port == 7 })
		for _, one := range s.Redirects(nil, nil) {
			if peer.OwnParts(one.Kind) != nil {
				maps.Copy(env, one.ToOwnDatabase())
			} else {
				maps.Copy(env, one.To("via:1"))
			}
		}
		var lines []string
		for _, name := range slices.Sorted(maps.Keys(env)) {
			lines = append(lines, name+"="+env[name])
		}
		if got := strings.Join(lines, "|"); got != c.want {
			t.Errorf("%s with %q\n got %s\nwant %s", c.name, c.text, got, c.want)
		}
	}
}

func TestThePortsOfTheDevelopersServerComeFromAllFiles(t *testing.T) {
	s := suiteWith(t, map[string]string{
		".env": "PORT=82|DB_PORT=7", ".env.test": "PORT=83|BASE=http://localhost:84|A=redis://localhost:8",
		"compose.yaml": "services: {api: {build: ., ports: ['85:80']}, db: {image: postgres, ports: ['9:5432']}}",
	})
	if got := s.ServerPorts(); !slices.Equal(got, []int{81, 82, 83, 84, 85}) || s.UsualPort() != 82 {
		t.Errorf("got %v, and %d as the usual one", got, s.UsualPort())
	}
}
