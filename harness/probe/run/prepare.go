package run

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// prepare applies the overrides, so that the saved scenario is the one that is run, and makes an empty run directory.
func (o Options) prepare() (Options, error) {
	if o.Share != nil {
		o.Salt = shareKeySeed(o.Seed)
	}
	s := &o.Scenario
	s.Subject.Strategy = cmp.Or(o.Strategy, s.Subject.Strategy)
	if o.Replicas != 0 {
		s.Subject.Replicas, o.Target.Start.Replicas = o.Replicas, o.Replicas
	}
	s.Workload = s.Workload.WithLoad(o.Duration, o.Rate)
	o.addGates(s)
	if o.Progress == nil {
		o.Progress = noProgress{}
	}
	var err error
	if o.Target, err = o.Target.With(s.Subject, o.Variant); err != nil {
		return o, fmt.Errorf("%w: %w", service.ErrTargetFile, err)
	}
	// Other machines cannot send their requests in turn.
	*s = s.For(o.Target).WithoutSweeps(func(fault.Spec) bool { return o.Send != nil || o.Share != nil })

	if err := os.MkdirAll(o.Dir, 0o755); err != nil {
		return o, fmt.Errorf("make the run directory: %w", err)
	}
	for _, pattern := range []string{"*.gz", "*.partial", "*.json", "*.log", "*.hlog", "*.html", "*.xml", "*.md", "*.jsonl"} {
		old, err := filepath.Glob(filepath.Join(o.Dir, pattern))
		if err != nil {
			return o, fmt.Errorf("look for files of an earlier run: %w", err)
		}
		for _, path := range old {
			if err := os.Remove(path); err != nil {
				return o, fmt.Errorf("remove a file of an earlier run: %w", err)
			}
		}
	}
	return o, nil
}
