package project_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/target/project"
)

var aliasBomb = func() string {
	text := "x-0: &n0 [a, a, a, a, a, a, a, a]\n"
	for n := range 12 {
		text += fmt.Sprintf("x-%d: &n%[1]d [%s]\n", n+1, strings.Repeat(fmt.Sprintf("*n%d, ", n), 8))
	}
	return text
}()

const dialects = "H=cache\nURL=redis://$H:${P:-1}\nPASSWORD=pa$$wo$rd\nNOTE=\"a\nURL=no\\tb\"# mine\nCOLON: yes\n" +
	"not an assignment!\nRAW='$H'\nOPEN=\"\nLAST=1"

func TestAnEnvFileIsReadAsItsToolReadsIt(t *testing.T) {
	p := read(t, map[string]string{".env": dialects + "\nTICKS=`it's`", "api.env": dialects, "compose.yaml": "services: {api: {build: ., env_file: api.env}}"})
	want := map[string]string{"H": "cache", "URL": "redis://cache:1", "PASSWORD": "pa$wo", "NOTE": "a\nURL=no\tb", "COLON": "yes", "RAW": "$H", "LAST": "1"}
	if api, _ := p.Service("api"); cmp.Diff(want, api.Env) != "" {
		t.Error("env_file:", cmp.Diff(want, api.Env))
	}
	want["PASSWORD"], want["TICKS"] = "pa$$wo$rd", "it's"
	if diff := cmp.Diff(want, p.Sources[1].Values); diff != "" {
		t.Error(".env:", diff)
	}
	if len(p.Problems) != 2 || !strings.HasPrefix(p.Problems[0], "Line 7 of .env and 1 more are left out") {
		t.Errorf("%q", p.Problems)
	}
}

func TestReferencesToReferencesDoNotFillTheMemory(t *testing.T) {
	p := read(t, map[string]string{".env": "A=12345678\n" + strings.Repeat("A=${A}${A}\n", 60) + "B=1\n"})
	if values := p.Sources[1].Values; len(values["A"]) > 1<<20 || values["B"] != "1" || len(p.Problems) != 1 {
		t.Errorf("A has %d bytes, B is %q: %q", len(values["A"]), values["B"], p.Problems)
	}
}

func TestTheComposeFilesAreThoseThatComposeReads(t *testing.T) {
	const plain, adds = "services: {api: {build: .}}", "services: {api: {environment: {A: found}}}"
	for name, files := range map[string]map[string]string{
		"an override of another spelling": {"compose.yaml": plain, "docker-compose.override.yml": adds},
		"COMPOSE_FILE":                    {".env": "COMPOSE_FILE=d/a.yml:b.yml", "compose.yaml": "services: [", "d/a.yml": "services: {api: {build: ..}}", "b.yml": adds},
		"a mount of an unset variable":    {"compose.yaml": "services: {api: {build: ., volumes: ['${GOPATH}:/go'], environment: {A: found}}}"},
		"a raw env_file":                  {"compose.yaml": "services: {api: {build: ., env_file: [{path: a, format: raw}]}}", "a": "B=\"\nA=found\nC=\""},
	} {
		p := read(t, files)
		if api, err := p.Service("api"); err != nil || !api.Own || api.Env["A"] != "found" || len(p.Problems) > 0 {
			t.Errorf("%s: %+v, %v, %q", name, api, err, p.Problems)
		}
	}
}

func TestAComposeFileAboveCountsIfItBuildsTheFolder(t *testing.T) {
	root := read(t, map[string]string{"compose.yaml": "services: {api: {build: ./api}}", "api/a": "", "other/a": "", "own/.git/HEAD": ""}).Dir
	for folder, want := range map[string]string{"api": "1 []", "own": "0 []", "other": "0 [../compose.yaml is left out"} {
		p := project.Read(filepath.Join(root, folder), nil)
		if got := fmt.Sprint(len(p.Services), p.Problems); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s", folder, got)
		}
	}
}

func TestWhatAComposeFileLacksIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"services: {api: {build: ., env_file: api.env}}":         "env_file api.env of compose.yaml does not exist",
		"services: {api: {build: ., volumes: ['./data:${TO}']}}": "TO is not set",
		"include: [deep.yaml]":                                   "deep.yaml: line 1 is nested deeper than the limit",
	} {
		p := read(t, map[string]string{"compose.yaml": text, "deep.yaml": "x-a: " + strings.Repeat("[", 99) + strings.Repeat("]", 99)})
		if len(p.Problems) != 1 || !strings.Contains(p.Problems[0], want) {
			t.Errorf("%s: %q", text, p.Problems)
		}
	}
}

// fuzzFile reads a folder with one file. Whatever that holds, each problem is one short line, and a plan can be made.
func fuzzFile(f *testing.F, name string, seeds ...string) {
	for _, seed := range seeds {
		f.Add([]byte(seed))
		for cut := 1; cut < len(seed); cut += 1 + len(seed)/16 {
			f.Add([]byte(seed[:cut]))
			f.Add([]byte(seed[:cut] + seed[cut+1:]))
		}
	}
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, data []byte) {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
			t.Fatal(err)
		}
		p := project.Read(dir, nil)
		p.Addresses()
		p.Plan([]string{"npm", "start"}, 8080)
		p.Gaps(project.Started{Server: project.Process{Command: []string{"npm", "start"}}})
		for _, line := range p.Problems {
			if strings.Contains(line, "\n") || len(line) > 400+len(data) {
				t.Errorf("%q gives %q", data, line)
			}
		}
		for _, s := range p.Sources {
			if _, unnamed := s.Values[""]; unnamed && s.Name == ".env" {
				t.Errorf("%q gives a variable without a name", data)
			}
		}
	})
}

func FuzzAnEnvFileOfTheProjectIsReadOrNamed(f *testing.F) {
	fuzzFile(f, ".env", dialects, "export DB_HOST=db\r\nDB_PORT=${X:-${Y:-5432}}\r\nT=`a\nb`", "\xff\xfeA\x00=\x001\x00")
}

func FuzzAComposeFileIsReadOrNamed(f *testing.F) {
	fuzzFile(f, "compose.yaml", compose, "include: [compose.yaml]\n---\nservices: {a: {extends: {file: compose.yaml, service: a}}}")
}

func FuzzAProcfileIsReadOrNamed(f *testing.F) {
	fuzzFile(f, "Procfile", "web: sh web.sh $PORT\r\nrelease: ./migrate up\nworker: QUEUE=* sh 'work.sh' # jobs\n")
}
