// Command recovery is the measuring program of cmd/bench/recovery.sh. It reads finished runs and prints, for each kind of fault, how long keys
// stayed open and errors went on after it had healed.
package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// recovery is the recovery from all faults of one kind.
type recovery struct {
	Kind      string        `json:"kind"`
	Faults    int           `json:"faults"` // how many of the kind struck
	Requests  int64         `json:"requests"`
	Unsettled int64         `json:"unsettled"`        // keys open when one of them had healed
	Settled   time.Duration `json:"settled_ns"`       // median over faults of the time until the last open key settled
	SettledBy time.Duration `json:"settled_worst_ns"` // the longest of them
	Told      int           `json:"told"`             // of Faults, those with a known end of the errors
	Errors    time.Duration `json:"errors_ns"`        // median of that time
	ErrorsBy  time.Duration `json:"errors_worst_ns"`  // the longest
	Harmed    int64         `json:"harmed"`           // executed twice, acknowledged and lost, or stuck
}

// main expects the directories of runs, or directories that hold some.
func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "recovery:", err)
		os.Exit(1)
	}
}

func run(dirs []string) error {
	kinds := map[string][]verdict.Window{}
	for _, dir := range dirs {
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || filepath.Base(path) != verdict.File {
				return err
			}
			r, err := verdict.Load(filepath.Dir(path))
			if err != nil {
				return err
			}
			// A run in doubt says nothing about the server: its generator may have been late.
			if r.Variant != "" || len(r.Verdict.Doubts)+len(r.Late) > 0 || r.Verdict.Interrupted {
				fmt.Fprintln(os.Stderr, "recovery: left out, it is in doubt or of a variant:", path)
				return nil
			}
			for _, w := range r.Windows {
				kinds[w.Kind] = append(kinds[w.Kind], w)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	if len(kinds) == 0 {
		return fmt.Errorf("no run with faults in %q", dirs)
	}
	var list []recovery
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		m := recovery{Kind: kind, Faults: len(kinds[kind])}
		var settled, errors []time.Duration
		for _, w := range kinds[kind] {
			m.Requests += w.Attempts
			m.Unsettled += w.Unsettled
			for _, n := range []*int64{w.Twice, w.Lost, w.Stuck} {
				if n != nil {
					m.Harmed += *n
				}
			}
			settled = append(settled, w.Longest)
			if w.BackWhy == "" {
				errors = append(errors, w.Back)
			}
		}
		m.Told = len(errors)
		m.Settled, m.SettledBy = medianAndMax(settled)
		m.Errors, m.ErrorsBy = medianAndMax(errors)
		list = append(list, m)
	}
	out := json.NewEncoder(os.Stdout)
	out.SetIndent("", "  ")
	return out.Encode(list)
}

func medianAndMax(list []time.Duration) (median, most time.Duration) {
	if len(list) == 0 {
		return 0, 0
	}
	slices.Sort(list)
	return list[(len(list)-1)/2], list[len(list)-1]
}
