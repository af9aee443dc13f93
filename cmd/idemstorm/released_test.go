package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
)

// released has a folder for each release, with files that its program wrote for the service in testdata/node. Never update them.
// Reports are left out.
//
//	passed, failed   run pairs.yaml --seed 7, with mended.yaml and with ignores.yaml
//	schedule.json    explore --target orders.yaml
//	init.yaml        target init --openapi, with one of the proposed lines of evidence chosen, if it proposed any
//	bench            bench claim --strategies insert-first --clients 2 --duplicates 2 --runs 1 --duration 60ms --sync-commit off
//	commands.txt     what --help listed; = marks a flag that takes a value
//	inputs.txt       the inputs of action.yml, with their defaults
//
// Since a49147f, the target files are those of version 2, such as mended-2.yaml, and there are also:
//
//	explored         explore --target orders-2.yaml --out
//	test             test mended-2.yaml --only explore,variations,crash-points,answers
//
// Since a2832979, the whole folder of a test can be judged again, and there is a target file of version 3:
//
//	curl.yaml        what test --curl --schema --save wrote, beside its schema.sql
const released = "testdata/released"

var releases = []string{"9764182", "d939adb", "a49147f", "a2832979", "6c1f7eb5", "f01cea7a", "0092f0d3", "a418029b", "d562e7f3"}

func eachRelease(t *testing.T, test func(t *testing.T, dir string)) {
	eachReleaseSince(t, releases[0], test)
}

func eachReleaseSince(t *testing.T, first string, test func(t *testing.T, dir string)) {
	for _, release := range releases[slices.Index(releases, first):] {
		t.Run(release, func(t *testing.T) { test(t, filepath.Join(released, release)) })
	}
}

func hasVersion2(dir string) bool {
	return slices.Index(releases, filepath.Base(dir)) >= slices.Index(releases, "a49147f")
}

func TestReleasedInputsOfTheActionKeepTheirDefaults(t *testing.T) {
	inputs := readAction(t).Inputs
	eachReleaseSince(t, "d939adb", func(t *testing.T, dir string) {
		listed, err := os.ReadFile(filepath.Join(dir, "inputs.txt"))
		if len(listed) == 0 {
			t.Fatal("no inputs:", err)
		}
		for line := range strings.Lines(string(listed)) {
			name, was, _ := strings.Cut(strings.TrimSpace(line), "=")
			if now, exists := inputs[name]; !exists {
				t.Errorf("the input %s is gone", name)
			} else if now.Default != was {
				t.Errorf("the default of %s was %q, and is %q", name, was, now.Default)
			}
		}
	})
}

func TestReleasedCommandsAndFlagsStillExist(t *testing.T) {
	eachRelease(t, func(t *testing.T, dir string) {
		listed, err := os.ReadFile(filepath.Join(dir, "commands.txt"))
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(listed)) {
			name, flags, _ := strings.Cut(line, ":")
			cmd, rest, err := newRootCommand().Find(strings.Fields(name))
			if err != nil || len(rest) > 0 {
				t.Errorf("the command %s is gone", name)
				continue
			}
			for was := range strings.FieldsSeq(flags) {
				short, long, _ := strings.Cut(was, "--")
				long, takesValue := strings.CutSuffix(long, "=")
				switch now := cmd.Flag(long); {
				case now == nil:
					t.Errorf("%s: --%s is gone", name, long)
				case takesValue != (now.NoOptDefVal == ""), short != "" && short != "-"+now.Shorthand+",":
					t.Errorf("%s: %s is written differently now", name, was)
				}
			}
		}
	})
}

func TestReleasedRunsKeepTheirVerdicts(t *testing.T) {
	eachRelease(t, func(t *testing.T, dir string) {
		for name, exit := range map[string]int{"passed": verdict.ExitHeld, "failed": verdict.ExitViolated} {
			before, err := verdict.Load(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			now, err := run.Judge(filepath.Join(dir, name))
			if err != nil || now.Verdict.Exit() != exit || now.Verdict.Partial || now.Counts.Attempts != before.Counts.Attempts {
				t.Errorf("%s: %v; %s; %q", name, err, now.Verdict.Sentence(), now.Verdict.Doubts)
			}
			for _, was := range before.Verdict.Findings {
				same := func(f verdict.Finding) bool { return f.Invariant == was.Invariant && f.Status == was.Status }
				judged := was.Status == result.Held || was.Status == result.Violated
				if judged && !slices.ContainsFunc(now.Verdict.Findings, same) {
					t.Errorf("%s: %s is no longer %v", name, was.Invariant, was.Status)
				}
			}
		}
	})
}

func TestReleasedTargetFilesStillOpen(t *testing.T) {
	eachRelease(t, func(t *testing.T, dir string) {
		got, err := target.Load(filepath.Join(dir, "init.yaml"))
		if err != nil || got.Request.Body.Text != `{"item": "text"}` || got.Contract.Profile != "ietf" {
			t.Fatalf("%v: %+v", err, got)
		}
		if !hasVersion2(dir) && got.Evidence.HTTP.Path == "" {
			t.Errorf("the evidence is lost: %+v", got)
		}
	})
}

func TestReleasedFilesOfCurlLinesStillOpen(t *testing.T) {
	t.Setenv("IDEMSTORM_AUTHORIZATION", "made-up")
	eachReleaseSince(t, "a2832979", func(t *testing.T, dir string) {
		got, err := target.Load(filepath.Join(dir, "curl.yaml"))
		if err != nil || !got.WantsSeal() || got.Start.Port != 27301 || got.Request.Headers["Authorization"] != "Bearer made-up" {
			t.Errorf("%v: %+v", err, got)
		}
	})
}
