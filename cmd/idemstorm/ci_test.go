//go:build live

package main

import (
	"cmp"
	"encoding/xml"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// ciPage is docs/guides/ci.md. The tests run its commands unchanged.
type ciPage struct{ blocks map[string]string }

var fence = regexp.MustCompile("(?ms)^```[a-z]+\n# (\\S+)\n(.*?)^```$")

func readCIPage(t *testing.T) ciPage {
	t.Helper()
	text, err := os.ReadFile("../../docs/guides/ci.md")
	if err != nil {
		t.Fatal(err)
	}
	p := ciPage{map[string]string{}}
	for _, m := range fence.FindAllStringSubmatch(string(text), -1) {
		p.blocks[m[1]] = m[2]
	}
	return p
}

func (p ciPage) decode(t *testing.T, file string, into any) {
	t.Helper()
	if err := yaml.Load([]byte(p.blocks[file]), into, yaml.WithKnownFields()); err != nil || p.blocks[file] == "" {
		t.Fatalf("%s: %v", file, err)
	}
}

// workflow has the fields of a GitHub workflow that the page uses. Parsing rejects unknown fields.
type workflow struct {
	Name        string            `yaml:"name"`
	On          any               `yaml:"on"`
	Permissions map[string]string `yaml:"permissions"`
	Jobs        map[string]struct {
		RunsOn   string                    `yaml:"runs-on"`
		Timeout  int                       `yaml:"timeout-minutes"`
		Services map[string]map[string]any `yaml:"services"`
		Env      map[string]string         `yaml:"env"`
		Steps    []step                    `yaml:"steps"`
	} `yaml:"jobs"`
}

// pipeline has the fields of a GitLab pipeline that the page uses.
type pipeline map[string]struct {
	Image        string   `yaml:"image"`
	BeforeScript []string `yaml:"before_script"`
	Script       []string `yaml:"script"`
	AllowFailure struct {
		ExitCodes []int `yaml:"exit_codes"`
	} `yaml:"allow_failure"`
	Artifacts struct {
		When    string              `yaml:"when"`
		Paths   []string            `yaml:"paths"`
		Reports map[string][]string `yaml:"reports"`
	} `yaml:"artifacts"`
}

// runner runs the commands of a job in a clean directory with a service.
type runner struct {
	dir, summary string
	env          []string
}

// newRunner adds this program to the PATH.
func newRunner(t *testing.T, env ...string) runner {
	t.Helper()
	r := runner{dir: t.TempDir()}
	r.summary = filepath.Join(r.dir, "step-summary.md")
	bin := filepath.Dir(program(t, t.TempDir()))
	r.env = append(append(os.Environ(), env...), "PATH="+bin+":"+os.Getenv("PATH"), "GITHUB_STEP_SUMMARY="+r.summary, "TMPDIR="+os.TempDir())
	return r
}

// withOrders copies the Node service into the directory. If broken, the service has a race.
func (r runner) withOrders(t *testing.T, broken bool) runner {
	t.Helper()
	target := "mended.yaml"
	if broken {
		target = "orders.yaml"
	}
	for to, from := range map[string]string{"server.js": "server.js", "pg.js": "pg.js", "idemstorm.yaml": target} {
		r.put(t, to, filepath.Join("testdata", "node", from))
	}
	return r
}

func (r runner) put(t *testing.T, to, from string) {
	t.Helper()
	data, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(filepath.Join(r.dir, to), data, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// run runs a command as GitHub and GitLab do, and returns its exit code and output.
func (r runner) run(t *testing.T, command string, env ...string) (code int, output string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", command)
	cmd.Dir, cmd.Env = r.dir, slices.Concat(r.env, env)
	out, err := cmd.CombinedOutput()
	t.Logf("%s\n%s", strings.Join(cmd.Args, " "), out)
	if _, exited := err.(*exec.ExitError); err != nil && !exited {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// has checks that a file exists and contains the words.
func (r runner) has(t *testing.T, file string, words ...string) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(r.dir, file))
	if err != nil {
		t.Error(err)
	}
	for _, word := range words {
		if !strings.Contains(string(data), word) {
			t.Errorf("%s does not say %q:\n%s", file, word, data)
		}
	}
	if strings.HasSuffix(file, ".xml") {
		if err := xml.Unmarshal(data, new(struct{})); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
}

// postgresOf starts the PostgreSQL service of a job.
func postgresOf(t *testing.T) string {
	t.Helper()
	cluster, err := postgres.Start(t.Context(), postgres.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Stop(); err != nil {
			t.Error(err)
		}
	})
	return cluster.DSN("postgres")
}

// steps runs a workflow's job without the installation steps. After a failure it runs only steps with a condition.
func (r runner) steps(t *testing.T, w workflow) (code int) {
	t.Helper()
	for _, job := range w.Jobs {
		for _, step := range job.Steps {
			if step.Run == "" || strings.HasPrefix(step.Name, "Install") || code != 0 && step.If == "" {
				continue
			}
			if c, _ := r.run(t, step.Run); code == 0 {
				code = c
			}
		}
	}
	return code
}

// The steps of the action run with the environment that GitHub gives them, without those that install programs or use other actions.
func TestTheActionOfGitHub(t *testing.T) { // alone, since a run has 25 s to find the line of its finding
	a := readAction(t)
	var w workflow
	readCIPage(t).decode(t, ".github/workflows/gate.yml", &w)
	for _, s := range w.Jobs["idempotency"].Steps {
		for input := range s.With {
			if _, known := a.Inputs[input]; !known && s.Uses == "./.idemstorm-src" {
				t.Errorf("the action has no input %s", input)
			}
		}
	}
	for _, broken := range []bool{false, true} {
		t.Run(map[bool]string{false: "a right service passes", true: "a race fails, and is annotated"}[broken], func(t *testing.T) {
			r, code, output := newRunner(t, "GITHUB_ACTIONS=true").withOrders(t, broken), 0, ""
			for _, s := range a.Runs.Steps {
				for _, value := range s.With {
					a.fill(t, value)
				}
				installs := slices.Contains([]string{"job", "build", "install", "restore", "choose"}, s.ID) // see action_test.go
				if installs || !a.runs(t, s, code != 0) || s.Run == "" {
					continue
				}
				var env []string
				for name, value := range s.Env {
					env = append(env, name+"="+cmp.Or(a.fill(t, value), "race")) // by default, the action runs all scenarios
				}
				c, text := r.run(t, s.Run, env...)
				code, output = cmp.Or(code, c), output+text
			}
			r.has(t, "idemstorm/index.html")
			r.has(t, "idemstorm/explore/report.html")
			r.has(t, "step-summary.md", "# Idemstorm")
			if !broken {
				if passed(t, code); strings.Contains(output, "::error") {
					t.Error("a right service is accused")
				}
				return
			}
			if code != verdict.ExitViolated {
				t.Errorf("exit code %d", code)
			}
			annotation := regexp.MustCompile(`::error file=server.js,line=\d+,title=Idemstorm%3A at-most-once::`)
			if n := len(annotation.FindAllString(output, -1)); n != 2 {
				t.Errorf("at-most-once is annotated %d times in server.js, want once by the run and once by the exploration", n)
			}
			for _, folder := range []string{"idemstorm", "idemstorm/explore"} {
				r.has(t, folder+"/results.sarif", `"ruleId": "at-most-once"`, `"uri": "server.js"`)
			}
		})
	}
}

// One scenario is enough: the rest is as in the action.
func TestTheDocumentedCIOfGitLab(t *testing.T) {
	t.Parallel()
	var p pipeline
	readCIPage(t).decode(t, ".gitlab-ci.yml", &p)
	gitlab := p["idempotency"]
	r := newRunner(t).withOrders(t, false)
	code, _ := r.run(t, gitlab.Script[0]+" --only race")
	passed(t, code)
	r.has(t, gitlab.Artifacts.Reports["junit"][0], "race")
	r.has(t, gitlab.Artifacts.Paths[0]+"report.html")
}

// passed fails unless a correct service has passed. An inconclusive run has not.
func passed(t *testing.T, code int) {
	t.Helper()
	if code != verdict.ExitHeld {
		t.Errorf("exit code %d", code)
	}
}

// consumer is the go.mod of a module that requires this one.
const consumer = `module example.com/orders

go 1.27.0

require github.com/idemstorm/idemstorm v0.0.0

replace github.com/idemstorm/idemstorm => `

func TestTheDocumentedCIOfAGoService(t *testing.T) {
	t.Parallel()
	var w workflow
	readCIPage(t).decode(t, ".github/workflows/test.yml", &w)
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	r := newRunner(t, "IDEMTEST_POSTGRES="+postgresOf(t), "GOFLAGS="+os.Getenv("GOFLAGS")+" -vet=off", "GOWORK=")
	r.put(t, "go.sum", filepath.Join(root, "go.sum"))
	for name, text := range map[string]string{"orders_test.go": serviceWithTest(t, root), "go.mod": consumer + root + "\n"} {
		if err := os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	// The replace line must resolve each import. The build then uses a workspace, which reuses the compiled packages.
	code, shown := r.run(t, "GOWORK=off go list -mod=mod -deps -test . > /dev/null && go work init . '"+root+"'")
	if code != 0 {
		t.Fatalf("exit code %d:\n%s", code, shown)
	}
	if code := r.steps(t, w); code != 0 {
		t.Errorf("exit code %d", code)
	}
	r.has(t, "step-summary.md", "# Idemstorm", "race", "passed")
}

// serviceWithTest returns idemtest's example, with its test renamed so that go test finds it.
func serviceWithTest(t *testing.T, root string) string {
	t.Helper()
	example, err := os.ReadFile(filepath.Join(root, "harness", "idemtest", "example_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	return strings.NewReplacer("package idemtest_test", "package orders_test", "ordersAreSafeToRetry", "TestOrdersAreSafeToRetry").Replace(string(example))
}

// program is this test's own binary under the name that makes it the command. A link of another name would start the tests again, since
// the command starts its servers from its own file.
func program(t *testing.T, dir string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "idemstorm")
	if os.Link(self, path) == nil {
		return path
	}
	data, err := os.ReadFile(self)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, data, 0o755); err != nil {
		t.Fatal(err)
	}
	return path
}
