package preflight

import (
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file says what the user can do about a set-up that has failed.

// Failure describes where the best candidate has stopped.
func (s *Setup) Failure() Failure {
	t, r := s.Best.Target, s.Reached
	f := Failure{Step: r.obstacle(), Logs: r.Logs}
	f.LastError = fmt.Sprintf("%.300s", t.Redactor().Text(r.lastError()))
	for _, one := range s.rejected {
		f.Tried = append(f.Tried, one.name+": "+one.why)
	}
	p := t.Project()
	if p.Dir == "" { // the target has declined the seal
		p = project.Read(t.WorkDir(), nil)
	}
	switch {
	case r.Progress == LacksTables || errors.As(r.Err, new(target.SchemaError)):
		s.adviseOnTables(&f, p)
	case errors.As(r.Err, new(testbed.FurtherProcessError)):
		f.LastError, f.Next = "", "If only one process ever runs, write start: {replicas: 1} into "+t.PathArgument()
	case errors.Is(r.Err, process.ErrNotReady):
		f.Next = "If the service needs a variable, add --env NAME=value. If it needs its tables first, add --migrate COMMAND"
	case r.Progress >= Refused && len(r.Untaken) > 0:
		s.adviseOnWorkers(&f, p)
	case r.Progress == Refused && !r.NoGuesses:
		s.adviseOnRows(&f, p)
	}
	return service.Redact(t, f)
}

// untried drops the commands that have not helped or that run already. One key chooses among the rest.
func (s *Setup) untried(commands []string) (left []string) {
	const most = 8
	for _, command := range commands {
		isRejected := slices.ContainsFunc(s.rejected, func(r rejection) bool { return r.name == command })
		if command != "" && !isRejected && !isRunning(s.Best.Target, command) && !slices.Contains(left, command) {
			left = append(left, command)
		}
	}
	return left[:min(len(left), most)]
}
