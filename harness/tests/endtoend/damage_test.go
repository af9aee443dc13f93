//go:build live

package endtoend

import (
	"bytes"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
)

// briefScenario produces small files, which can be checked some hundred times.
const briefScenario = `name: brief
summary: A small race.
subject: {replicas: 2}
workload:
  fixture: {users: 8, positions: 2, cash: "100000.00"}
  phases:
    - {name: race, shape: race, loop: closed, clients: 4, keys: 8, duplicates: 4, mix: {order: 3, checkout: 1}, deadline: 5s, bound: 5m}
invariants: [at-most-once, order-audit-match, replay-fidelity, legal-transitions, money-conserved, metrics-agree]
`

// damaged lists the files that decide the verdict, each with the number of bytes to change, one at a time. run.json gets most: it has the digests of the
// others, and none of its own.
var damaged = map[string]int{
	run.FileHistory: 100, run.FilePlan: 50, run.FileEvidence: 50, verdict.File: 200, run.FileScenario: 50,
}

// scenarioFile saves a scenario, and returns its path.
func scenarioFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "scenario.yaml")
	err := os.WriteFile(path, []byte(text), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// runBrief runs a variant and returns the run directory. It checks the exit code.
func runBrief(t *testing.T, variant string, want int) (dir string) {
	t.Helper()
	out := t.TempDir()
	args := []string{"run", scenarioFile(t, briefScenario), "--seed", "3", "--out", out, "--quiet"}
	if variant != "" {
		args = append(args, "--variant", variant)
	}
	cmd := exec.Command(program(t), args...)
	said, err := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != want {
		t.Fatalf("exit code %d (%v), want %d: %s", code, err, want, said)
	}
	return filepath.Join(out, "brief")
}

// spoiled checks a run with other content in one file, and then restores the file.
func spoiled(t *testing.T, dir, name string, content []byte) (verdict.Run, error) {
	t.Helper()
	path := filepath.Join(dir, name)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, content, 0o644); err != nil {
		t.Fatal(err)
	}
	run, judged := run.Judge(dir)
	if err := os.WriteFile(path, whole, 0o644); err != nil {
		t.Fatal(err)
	}
	return run, judged
}

// neverClean expects an error, or a partial verdict that is not clean.
func neverClean(t *testing.T, what string, run verdict.Run, err error) {
	t.Helper()
	if err != nil {
		return
	}
	v := run.Verdict
	if v.Exit() == verdict.ExitHeld || v.Exit() == verdict.ExitGate || !v.Partial || len(v.Doubts) == 0 {
		t.Errorf("%s: exit %d, partial %v, doubts %q", what, v.Exit(), v.Partial, v.Doubts)
	}
}

// A damaged file leads to neither a clean verdict nor a false violation.
func TestADamagedRunIsNeverCleanAndAccusesNobody(t *testing.T) {
	t.Parallel()
	damageRun(t, 10)
}

// damageRun damages a run in one of every so many places.
func damageRun(t *testing.T, every int) {
	dir := runBrief(t, "", verdict.ExitHeld)
	t.Run("a byte was changed", func(t *testing.T) { changeBytes(t, dir, every) })
	t.Run("a file is cut off", func(t *testing.T) { cutFiles(t, dir, every) })
	t.Run("its reports are written again", func(t *testing.T) { writeAgain(t, dir) }) // the last: it does not put the file back
}

// changeBytes changes single bytes, as a disk error could.
func changeBytes(t *testing.T, dir string, every int) {
	for name, flips := range damaged {
		whole, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		random := rand.New(rand.NewPCG(7, uint64(flips)))
		for range flips / every {
			at, mask := random.IntN(len(whole)), byte(1+random.IntN(255))
			flipped := bytes.Clone(whole)
			flipped[at] ^= mask
			run, err := spoiled(t, dir, name, flipped)
			neverClean(t, name, run, err)
			if err == nil && run.Verdict.Exit() != verdict.ExitInconclusive {
				t.Errorf("%s: byte %d changed by %#x accuses a right server: %s", name, at, mask, run.Verdict.Sentence())
			}
		}
	}
	if run, err := run.Judge(dir); err != nil || run.Verdict.Exit() != verdict.ExitHeld {
		t.Fatalf("put back, the files say %v, %v", run.Verdict.Sentence(), err)
	}
}

// cutFiles truncates files, as a full disk could.
func cutFiles(t *testing.T, dir string, every int) {
	for name := range damaged {
		whole, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		for _, length := range lengths(len(whole), every) {
			run, err := spoiled(t, dir, name, whole[:length])
			neverClean(t, name, run, err)
			if err == nil && run.Verdict.Exit() == verdict.ExitViolated {
				t.Errorf("%s cut to %d of %d bytes accuses a right server: %s", name, length, len(whole), run.Verdict.Sentence())
			}
		}
	}
}

// lengths returns 0, lengths close to the full size, and some between.
func lengths(n, every int) []int {
	out := []int{0, 1, n - 1, n - 8, n - 30}
	for i := every; i < 20; i += every {
		out = append(out, n*i/20)
	}
	return slices.DeleteFunc(out, func(l int) bool { return l < 0 || l >= n })
}

// A violation in the remaining history is still reported, in a partial verdict.
func TestWhatIsLeftOfAHistoryStillConvicts(t *testing.T) {
	t.Parallel()
	dir := runBrief(t, "select-then-insert", verdict.ExitViolated)
	whole, err := os.ReadFile(filepath.Join(dir, run.FileHistory))
	if err != nil {
		t.Fatal(err)
	}
	run, err := spoiled(t, dir, run.FileHistory, whole[:len(whole)-9])
	if err != nil || run.Verdict.Exit() != verdict.ExitViolated || !run.Verdict.Partial {
		t.Errorf("%v: %s, partial %v", err, run.Verdict.Sentence(), run.Verdict.Partial)
	}
}

// Writing the reports again must not hide a damaged run.json.
func writeAgain(t *testing.T, dir string) {
	path := filepath.Join(dir, verdict.File)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for what, content := range map[string][]byte{
		"changed": bytes.Replace(whole, []byte(`"seed": 3`), []byte(`"seed": 4`), 1), "cut off": whole[:len(whole)/2],
	} {
		if err := os.WriteFile(path, content, 0o644); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command(program(t), "report", dir)
		if said, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", what, err, said)
		}
		run, err := run.Judge(dir)
		if err != nil {
			t.Fatal(err)
		}
		neverClean(t, what, run, nil)
	}
}
