package run

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/scenarios"
)

// damage is what is wrong with the files that a verdict follows from.
type damage struct {
	found   []string // one sentence for each file
	changed string   // the first of them that makes a violation doubtful too; "" if data is only missing
	unread  error    // why plan or history could not be read to the end
	absent  string   // why there is no evidence, if the run ended before it was written
	ofPlan  bool     // the plan file is damaged
}

// findDamage compares the judged files with the digests that the run has saved. An old or unfinished run has none, and shows no damage here.
func findDamage(dir string, digests map[string]verdict.Digest) (d damage) {
	for _, name := range judgedFiles {
		want, known := digests[name]
		if !known {
			continue
		}
		switch got, err := digestOf(filepath.Join(dir, name)); {
		case errors.Is(err, fs.ErrNotExist):
			d.add(name+" is missing", name == FileContract) // another contract would be used instead
		case err != nil:
			d.add(fmt.Sprintf("%s cannot be read: %v", name, err), false)
		case got.Bytes < want.Bytes:
			d.add(fmt.Sprintf("%s is cut off: %d of its %d bytes are there", name, got.Bytes, want.Bytes), name == FileScenario)
		case got != want:
			d.add(name+" was changed after the run: its SHA-256 differs from that in run.json", true)
		default:
			continue
		}
		d.ofPlan = d.ofPlan || name == FilePlan
	}
	return d
}

func (d *damage) add(sentence string, changed bool) {
	d.found = append(d.found, sentence)
	if changed && d.changed == "" {
		d.changed = sentence
	}
}

// scenario reads the scenario of the run, or takes the built-in one of the same name if the file cannot be read.
func (d *damage) scenario(dir string, run verdict.Run) (scenarios.Scenario, error) {
	s, err := scenarios.Load(filepath.Join(dir, FileScenario))
	if err == nil {
		return s, nil
	}
	if s, unknown := scenarios.Find(run.Scenario); unknown == nil {
		d.add(fmt.Sprintf("%s could not be read, and the built-in %s was taken instead: %v", FileScenario, run.Scenario, err), true)
		return s, nil
	}
	return s, err
}

// evidence says why there is no evidence if reading it has failed; "" if it was read. Without evidence, fewer invariants are judged.
func (d *damage) evidence(err error, run verdict.Run) (missing string) {
	_, written := run.Digests[FileEvidence]
	switch {
	case err == nil:
		return ""
	case !errors.Is(err, fs.ErrNotExist):
		d.add("the evidence could not be read: "+err.Error(), false)
	case !written:
		d.absent = "the run ended before its evidence was read: " + err.Error()
	}
	return "there is no evidence that could be read"
}
