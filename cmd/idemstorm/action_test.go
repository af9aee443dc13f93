package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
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
