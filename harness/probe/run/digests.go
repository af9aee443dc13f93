package run

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// judgedFiles are the files that a verdict follows from.
var judgedFiles = []string{FileScenario, FileContract, FilePlan, FileHistory, FileEvidence, fileEffects, fileChanges}

// digestFiles returns the digests of all files in a run directory except run.json. Reports are written later, and may be written again at any time.
func digestFiles(dir string) (map[string]verdict.Digest, error) {
	names, err := listFiles(dir)
	if err != nil {
		return nil, err
	}
	out := map[string]verdict.Digest{}
	for _, name := range names {
		if out[name], err = digestOf(filepath.Join(dir, name)); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func digestOf(path string) (d verdict.Digest, err error) {
	f, err := os.Open(path)
	if err != nil {
		return d, fmt.Errorf("read %s: %w", filepath.Base(path), err)
	}
	defer f.Close()
	sum := sha256.New()
	if d.Bytes, err = io.Copy(sum, f); err != nil {
		return d, fmt.Errorf("read %s: %w", path, err)
	}
	d.SHA256 = hex.EncodeToString(sum.Sum(nil))
	return d, nil
}

// Intact reports whether a file is as the run left it. Runs of older versions have no digests, and their files count as intact.
func Intact(dir string, run verdict.Run, name string) bool {
	want, known := run.Digests[name]
	if !known {
		return len(run.Digests) == 0
	}
	got, err := digestOf(filepath.Join(dir, name))
	return err == nil && got == want
}

// listFiles lists the files of a run directory except run.json, in order.
func listFiles(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list the run directory: %w", err)
	}
	var names []string
	for _, e := range entries {
		if !e.IsDir() && e.Name() != verdict.File && filepath.Ext(e.Name()) != ".addr" {
			names = append(names, e.Name())
		}
	}
	return slices.Sorted(slices.Values(names)), nil
}
