//go:build live

package main

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/sarif"
)

// actionStep runs one step of action.yml. It returns what the step hands to later ones: outputs, variables and folders for PATH.
func actionStep(t *testing.T, id string, env ...string) []string {
	t.Helper()
	steps := readAction(t).Runs.Steps
	r := runner{dir: t.TempDir(), env: os.Environ()}
	handed := filepath.Join(r.dir, "handed")
	env = append(env, "GITHUB_OUTPUT="+handed, "GITHUB_ENV="+handed, "GITHUB_PATH="+handed)
	code, _ := r.run(t, steps[slices.IndexFunc(steps, func(s step) bool { return s.ID == id })].Run, env...)
	text, err := os.ReadFile(handed)
	if code != 0 || err != nil {
		t.Fatalf("exit code %d, %v", code, err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

func TestTheActionNamesItsArtifactWithoutForbiddenCharacters(t *testing.T) {
	for out, want := range map[string]string{"idemstorm": "idemstorm", `build/a b":<>|*?\c`: "build-a b--------c"} {
		if got := actionStep(t, "job", "OUT="+out); !slices.Contains(got, "artifact="+want) {
			t.Errorf("%s: %q", out, got)
		}
	}
}

func TestTheJobsOfAMatrixHaveArtifactsOfTheirOwn(t *testing.T) {
	for env, want := range map[string]string{
		"OUT=idemstorm JOB=0 JOBS=1": "idemstorm", "OUT=idemstorm JOB=1 JOBS=2": "idemstorm-1", "OUT=shop JOB=1 JOBS=2": "shop",
	} {
		if got := actionStep(t, "job", strings.Fields(env)...); !slices.Contains(got, "artifact="+want) {
			t.Errorf("%s: %q", env, got)
		}
	}
}

func TestTargetsAndJobsHaveCategoriesOfTheirOwn(t *testing.T) {
	steps := readAction(t).Runs.Steps
	script := steps[slices.IndexFunc(steps, func(s step) bool { return s.ID == "category" })].Run
	for env, want := range map[string]string{
		"TARGET=idemstorm.yaml JOB=0 JOBS=1": "", "TARGET=a/b|$c.yaml JOB=0 JOBS=1": "a/b--c.yaml/", "TARGET=idemstorm.yaml JOB=1 JOBS=2": "1/",
	} {
		r := runner{dir: t.TempDir(), env: os.Environ()}
		var theSarif bytes.Buffer
		err := sarif.WriteSARIF(&theSarif, "test", nil)
		if err := errors.Join(err, os.WriteFile(filepath.Join(r.dir, "results.sarif"), theSarif.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
		r.run(t, script, append(strings.Fields(env), "OUT=.")...)
		r.has(t, "results.sarif", `"id": "idemstorm/test/`+want+`"`)
	}
}

func TestTheActionUploadsOnlyFinishedAnalyses(t *testing.T) {
	steps := readAction(t).Runs.Steps
	script := steps[slices.IndexFunc(steps, func(s step) bool { return s.ID == "finished" })].Run
	for outcome, want := range map[string]string{"success": "./explore/results.sarif\n", "failure": ""} {
		r := runner{dir: t.TempDir(), env: os.Environ()}
		explore, temp := filepath.Join(r.dir, "explore"), t.TempDir()
		interrupted := reports.Combined{Stages: []combined.Stage{{Name: "check", NotRun: "interrupted"}}}
		if err := errors.Join(interrupted.Save(r.dir), os.Mkdir(explore, 0o700), reports.SaveSARIF(explore, "explore", nil)); err != nil {
			t.Fatal(err)
		}
		code, _ := r.run(t, script, "OUT=.", "EXPLORE="+outcome, "RUNNER_TEMP="+temp, "GITHUB_OUTPUT=handed")
		_, got := r.run(t, `if [ -f handed ]; then . ./handed; cd "$folder"; find . -type f; fi`)
		if code != 0 || got != want {
			t.Errorf("%s: exit code %d, %q", outcome, code, got)
		}
	}
}

func TestTheActionTestsARecordingOrAcceptedFindingsIfTheJobChoosesNothing(t *testing.T) {
	for _, c := range []struct{ text, env, want string }{
		{"version: 6\n# record: npm test\nrequest:\n  headers:\n    accept: a\n", "SHARD=", "false"},
		{"version: 6\n", "TEST=true", "true"},
		{"version: 6\n", "SHARD=1/2", "true"},
		{"\uFEFFrecord: npm test\r\n", "SCENARIOS=", "true"},
		{"version: 6\nlisten: true # not false\n", "SCENARIOS=", "true"},
		{"version: 6\nlisten: false\ndatabase:\n  listen: 127.0.0.1:6543\n", "SCENARIOS=", "false"},
		{"version: 6\naccept:\n", "SCENARIOS=", "true"},
		{"version: 6\naccept:\n", "SCENARIOS=race", "false"},
	} {
		file := filepath.Join(t.TempDir(), "a b.yaml")
		if err := os.WriteFile(file, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := actionStep(t, "choose", "TEST=false", "TARGET="+file, c.env); !slices.Equal(got, []string{"test=" + c.want}) {
			t.Errorf("%q with %s: %q", c.text, c.env, got)
		}
	}
}

func TestTheActionPassesItsShardAndStrictOn(t *testing.T) {
	mocks := t.TempDir()
	if err := os.WriteFile(filepath.Join(mocks, "idemstorm"), []byte("#!/bin/sh\necho $# \"$@\" >>\"$GITHUB_OUTPUT\""), 0o700); err != nil {
		t.Fatal(err)
	}
	for env, want := range map[string]string{
		"SHARD=": "4 test a --out b", "SHARD=2/4": "6 test a --out b --shard 2/4",
		"STRICT=false": "4 test a --out b", "STRICT=true": "5 test a --out b --strict",
	} {
		if got := actionStep(t, "test", "TARGET=a", "OUT=b", env, "PATH="+mocks); got[0] != want {
			t.Errorf("%s: %q", env, got)
		}
	}
}

func TestTheActionPassesOnOnlyTheLimitsThatAreSet(t *testing.T) {
	mocks := t.TempDir()
	if err := os.WriteFile(filepath.Join(mocks, "idemstorm"), []byte("#!/bin/sh\necho $# \"$@\" >>\"$GITHUB_OUTPUT\""), 0o700); err != nil {
		t.Fatal(err)
	}
	got := actionStep(t, "run", "TARGET=a", "OUT=b", "PATH="+mocks,
		"SUITE=--suite=quick", "P99=--p99=250ms", "MAX_ERRORS=--max-errors=", "BASELINE=--baseline=c d")
	if want := "7 run a --out b --suite=quick --p99=250ms --baseline=c d"; got[0] != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestTheActionRefusesLimitsThatTestWouldIgnore(t *testing.T) {
	steps := readAction(t).Runs.Steps
	script := steps[slices.IndexFunc(steps, func(s step) bool { return s.ID == "choose" })].Run
	r := runner{dir: t.TempDir(), env: os.Environ()}
	for test, want := range map[string]int{"true": 2, "false": 0} {
		code, _ := r.run(t, "echo accept: > a.yaml\n"+script, "TARGET=a.yaml", "TEST="+test, "FOR_RUN=250ms", "GITHUB_OUTPUT=handed")
		if code != want {
			t.Errorf("test: %s gives exit code %d, want %d", test, code, want)
		}
	}
}

func TestTheActionGivesTheJobItsGoBack(t *testing.T) {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	bin := strings.TrimSpace(string(root)) + "/bin"
	if noted := actionStep(t, "job", "GOTOOLCHAIN=auto"); !slices.Contains(noted, "go="+bin) || !slices.Contains(noted, "toolchain=auto") {
		t.Errorf("noted %q", noted)
	}
	got := actionStep(t, "restore", "JOB_GO="+bin, "JOB_TOOLCHAIN=auto", "GOTOOLCHAIN=local")
	if !slices.Equal(got, []string{bin, "GOTOOLCHAIN=auto"}) {
		t.Errorf("restored %q", got)
	}
}

func TestTheActionAllowsNamespacesOnHostedRunnersOnly(t *testing.T) {
	steps := readAction(t).Runs.Steps
	seal := steps[slices.IndexFunc(steps, func(s step) bool { return s.ID == "seal" })]
	if seal.If != "${{ inputs.seal == 'true' }}" {
		t.Errorf("it cannot be declined: if is %q", seal.If)
	}
	const mocks = `sysctl() { echo "$RESTRICTED"; }; sudo() { echo "$@" > changed; return 1; }` + "\n"
	for env, want := range map[string]bool{
		"RUNNER_ENVIRONMENT=github-hosted RESTRICTED=1": true,
		"RUNNER_ENVIRONMENT=github-hosted RESTRICTED=0": false,
		"RUNNER_ENVIRONMENT= RESTRICTED=1":              false,
		"RUNNER_ENVIRONMENT=self-hosted RESTRICTED=1":   false,
	} {
		r := runner{dir: t.TempDir(), env: os.Environ()}
		code, _ := r.run(t, mocks+seal.Run, strings.Fields(env)...)
		if _, err := os.Stat(filepath.Join(r.dir, "changed")); code != 0 || (err == nil) != want {
			t.Errorf("%s: exit code %d, setting changed: %v", env, code, err == nil)
		}
	}
}

func TestTheActionBuildsItsOwnRevisionUnlessItIsCached(t *testing.T) {
	mocks := t.TempDir()
	if err := os.WriteFile(filepath.Join(mocks, "go"), []byte("#!/bin/sh\necho $1 $2 $3 >>\"$GITHUB_OUTPUT\""), 0o700); err != nil {
		t.Fatal(err)
	}
	for env, want := range map[string][]string{
		"VERSION=latest CACHED=":     {"build -C /action", "built=true", "/built"},
		"VERSION=latest CACHED=true": {"/built"},
		"VERSION=a2832979 CACHED=":   {"install github.com/idemstorm/idemstorm/cmd/idemstorm@a2832979", "/built"},
	} {
		all := append(strings.Fields(env), "GITHUB_ACTION_PATH=/action", "BIN=/built", "PATH="+mocks)
		if got := actionStep(t, "install", all...); !slices.Equal(got, want) {
			t.Errorf("%s: %q", env, got)
		}
	}
}

func TestTheKeyOfTheActionsBuildFollowsItsFiles(t *testing.T) {
	source := runner{dir: t.TempDir(), env: os.Environ()}
	keyAfter := func(change string) string {
		source.run(t, change)
		outputs := actionStep(t, "build", "GITHUB_ACTION_PATH="+source.dir)
		return outputs[slices.IndexFunc(outputs, func(line string) bool { return strings.HasPrefix(line, "key=") })]
	}
	first := keyAfter("mkdir cmd docs harness migrations reports scenarios target; touch go.mod go.sum reports/page.css")
	same, changed := keyAfter("touch go.mod README.md"), keyAfter("echo 'p {}' > reports/page.css")
	if same != first || changed == first {
		t.Errorf("at first %s, for the same code %s, and for other code %s", first, same, changed)
	}
}

func TestTheActionRunsTheSuiteOfARecordingAndExploresNothing(t *testing.T) {
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	if err := os.WriteFile(file, []byte("record: npm test\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, env := range []string{"FOR_RUN=quick", "SCENARIOS=race"} {
		if got := actionStep(t, "choose", "TEST=false", "TARGET="+file, env); !slices.Equal(got, []string{"test=false", "recorded=true"}) {
			t.Errorf("with %s: %q", env, got)
		}
	}
}
