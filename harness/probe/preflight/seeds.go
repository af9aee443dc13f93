package preflight

import (
	"fmt"
	"net/http"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// seedsOf lists those of the project, unless the target file says where the rows come from.
func seedsOf(t target.Target) []project.Seed {
	if t.Running() || isRecordedRoute(t) || !reflect.DeepEqual(t.Reset, target.Reset{}) {
		return nil
	}
	return t.Project().Seeds(t.Start.Command)
}

// seeds are those of the project, if the request may lack a row.
func (r *refusal) seeds() []project.Seed {
	mayLackRow := r.missing.Table != "" || r.storeError != "" || r.answer.Status == http.StatusNotFound
	if !mayLackRow || r.afterSuccess {
		return nil
	}
	return seedsOf(r.target)
}

func loadSeed(r *refusal) []Repair { return seedRepairs(r.target, r.seeds(), "The request needs") }

// seedRepairs has one for each seed that may run. An SQL file runs only in the test's database. why begins their
// sentence.
func seedRepairs(t target.Target, seeds []project.Seed, why string) []Repair {
	var commands, files []Repair
	repair := func(source, value string) Repair {
		r := addLine(why+" the rows of "+source+".", "reset", value)
		r.proof = doesTheSame
		return r
	}
	for _, seed := range seeds {
		switch {
		case seed.File != "" && len(files) < mostWays:
			file := filepath.Join(t.Start.Dir, seed.File)
			files = append(files, repair(file, fmt.Sprintf("{file: %q}", file)))
		case seed.Command != "" && len(commands) < mostWays && mayRunFound(t):
			commands = append(commands, repair("the project's seed", fmt.Sprintf("{command: %q, found: true}", seed.Command)))
		}
	}
	return slices.Concat(commands, files)
}

// findSeed takes the seed with which a recording gets furthest. A single request gets the same seeds from loadSeed, among
// the repairs of its own fields.
func (s *Setup) findSeed() {
	base := s.Best
	if !base.Target.Records() || len(base.Target.Data) > 0 {
		return
	}
	for _, repair := range seedRepairs(base.Target, seedsOf(base.Target), "The recording needs") {
		if s.Reached.Progress == Served || s.Reached.Progress == NotStarted {
			return
		}
		seeded, done := base.with(repair)
		if !done {
			continue
		}
		seeded, reached := s.prove(seeded)
		if reached.beats(s.Reached) {
			s.Best, s.Reached = seeded, reached
		} else {
			s.reject(SeedSource(seeded.Target), seeded, reached)
		}
	}
}

// SeedSource is the file or the command line that adds the rows; "" for none.
func SeedSource(t target.Target) string { return t.Reset.File + CommandLine(t.Reset.Command) }

// adviseOnRows offers the seeds of the project.
func (s *Setup) adviseOnRows(f *Failure, p project.Project) {
	t := s.Best.Target
	if !reflect.DeepEqual(t.Reset, target.Reset{}) || len(t.Data) > 0 {
		return
	}
	var commands []string
	for _, seed := range p.Seeds(t.Start.Command) {
		commands = append(commands, seed.Command)
	}
	for _, command := range s.untried(commands) {
		value := fmt.Sprintf("{command: %q}", command)
		f.Offers = append(f.Offers, result.Fix{If: command + " adds the rows that it needs", Field: "reset", Value: value})
	}
}
