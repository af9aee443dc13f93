package shortcut

import (
	"context"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// mostPrograms are kept for one command. It has several if its launcher gives each process something of its own.
const mostPrograms = 4

// command is what a book knows about the processes that a target file describes in the same way.
type command struct {
	first   atomic.Pointer[Start] // of those that others may wait for
	refused atomic.Bool           // it has no launcher, or needs it

	mu       sync.Mutex
	programs []*program // the newest first
}

func (c *command) known() []*program {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.programs
}

func (c *command) add(p *program) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.programs = slices.Concat([]*program{p}, c.programs[:min(len(c.programs), mostPrograms-1)])
}

// Start is one start of a process. A nil Start runs the whole command, and learns nothing.
type Start struct {
	use   *Use
	of    *command
	space *seal.Space
	view  *view.View
	spec  process.Spec
	port  int

	trace    *seal.Trace
	given    invocation
	leader   atomic.Int64 // its process id
	direct   bool
	learning sync.Once
	ended    chan struct{} // closed when it has nothing more to learn
}

// Plan prepares the start of a process that is told to use a port. Processes of one name differ only in the addresses
// and the paths that the test gives them. Without a name or a view, the result is nil.
func (u *Use) Plan(name string, space *seal.Space, v *view.View, spec process.Spec, port int) *Start {
	if !u.Allows() || name == "" || v == nil {
		return nil
	}
	kept, _ := u.book.commands.LoadOrStore(name, new(command))
	of := kept.(*command)
	if of.refused.Load() {
		return nil
	}
	return &Start{use: u, of: of, space: space, view: v, spec: spec, port: port, trace: seal.NewTrace(), ended: make(chan struct{})}
}

// Run takes the place of cmd.Start.
func (s *Start) Run(cmd *exec.Cmd) error {
	err := s.space.StartEdited(cmd, func() *seal.Trace {
		s.given = invocation{args: cmd.Args, env: variablesOf(cmd.Env), port: s.port}
		s.direct = s.shorten(cmd)
		return s.trace
	})
	if err == nil {
		s.leader.Store(int64(cmd.Process.Pid))
	}
	return err
}

func (s *Start) shorten(cmd *exec.Cmd) (done bool) {
	programs := s.of.known()
	if slices.ContainsFunc(programs, (*program).needsLauncher) {
		s.of.refused.Store(true)
	}
	for _, p := range programs {
		if !s.of.refused.Load() && p.fits(s.given) && p.files.areIn(s.view) && s.use.takes() {
			p.replace(cmd, s.given)
			p.follow(s.trace)
			return true
		}
	}
	return false
}

// Direct reports whether the launcher was left out.
func (s *Start) Direct() bool { return s != nil && s.direct }

// Learn looks at a process that does its work. Only the first call does.
func (s *Start) Learn() {
	if s == nil {
		return
	}
	s.learning.Do(func() {
		defer close(s.ended)
		if s.direct {
			return
		}
		if p := s.observe(); p != nil {
			s.of.add(p)
			return
		}
		s.of.refused.Store(true)
		s.space.EndTrace()
	})
}

// Fail follows a start that has not become ready. It reports whether the whole command must be tried.
func (s *Start) Fail(ctx context.Context) (again bool) {
	if s == nil {
		return false
	}
	s.of.first.CompareAndSwap(s, nil)
	s.learning.Do(func() { close(s.ended) })
	if !s.direct || ctx.Err() != nil {
		return false
	}
	s.of.refused.Store(true)
	return true
}
