package launch

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/cost"
	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
)

// site is the network in which a child runs, each time that it is started.
type site interface {
	port() int // that the child is told
	start(*exec.Cmd) error
	plan(context.Context, process.Spec) *shortcut.Start
	// findPort is called after each patience in which the child has not become ready. Its error ends the wait.
	findPort(context.Context, *process.Process) error
	patience() time.Duration
	noteReady()
	isOld() bool // the child has got another view of the files
	close()
}

// Child is a process that this program starts. It may be ended, and started again at the same URL.
type Child struct {
	spec Spec
	open func(port int) (site, error) // makes a port of this machine lead to the child

	starting sync.Mutex // held while the process is started
	site     site
	port     int // of this machine, which leads to the site

	mu     sync.Mutex // guards what follows
	proc   *process.Process
	addr   string // host:port, fixed by the first start
	starts int
	way    *shortcut.Start // of proc; may be nil
}

func newChild(s Spec, open func(port int) (site, error)) *Child { return &Child{spec: s, open: open} }

// portAttempts is the number of ports that a first start tries, because another process may take a free port first.
const portAttempts = 3

// Start implements Process.
func (c *Child) Start(ctx context.Context) (err error) {
	c.starting.Lock()
	defer c.starting.Unlock()
	if c.Running() {
		return nil
	}
	if err := linger.Overdue(ctx); err != nil {
		return err
	}
	ctx, end := linger.Limited(ctx)
	defer end()
	if c.site != nil {
		if err := c.renewSite(); err != nil {
			return err
		}
		return c.startProcess(ctx)
	}
	for range portAttempts {
		if err = c.openSite(); err == nil {
			err = c.startProcess(ctx)
		}
		if err == nil || !strings.Contains(strings.ToLower(err.Error()), "address already in use") {
			return err
		}
	}
	return fmt.Errorf("%w; if the command names a port, write {{port}} instead; %w", err, ErrFixedPort)
}

// renewSite replaces a site that is old, and keeps the URL.
func (c *Child) renewSite() (err error) {
	if c.site.isOld() {
		c.site.close()
		c.site, err = c.open(c.port)
	}
	return err
}

func (c *Child) openSite() error {
	port, err := loopback.FreePort()
	if err != nil {
		return fmt.Errorf("replica %d: %w", c.spec.Number, err)
	}
	if c.site != nil {
		c.site.close()
	}
	c.port = port
	c.site, err = c.open(port)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addr = loopback.Addr(port)
	return err
}

func (c *Child) startProcess(ctx context.Context) error {
	program, err := c.spec.Command(c.site.port())
	if err != nil {
		return err
	}
	way := c.site.plan(ctx, program)
	if c.spec.Ready != ReadyAtOnce {
		way.AwaitFirst(ctx, c.spec.Number)
	}
	err = c.run(ctx, program, way)
	if err != nil && way.Fail(ctx) {
		return c.run(ctx, program, nil)
	}
	return err
}

func (c *Child) run(ctx context.Context, program process.Spec, way *shortcut.Start) error {
	program.Start = c.site.start
	if way != nil {
		program.Start = way.Run
	}
	lastLine := process.LastLineOf(program.Log)
	watch := watchStart(ctx, program.Log)
	proc, err := process.Start(program)
	if err != nil {
		return fmt.Errorf("%s.command: %w; check the program's name and start.dir", c.spec.Field, err)
	}
	c.mu.Lock()
	c.proc, c.way = proc, way
	c.starts++
	c.mu.Unlock()
	cost.Add(ctx, cost.Cost{Starts: 1})
	if c.spec.Ready == ReadyAtOnce {
		return nil
	}
	defer process.Wait{For: "the start of " + c.spec.Label, LastLine: lastLine}.Begin(ctx)()
	err = process.Within(ctx, readyWithin, func(ctx context.Context) error { return c.awaitReady(ctx, proc, watch) })
	if err != nil {
		_ = proc.Kill() // the first error says more
		return fmt.Errorf("%s.command: %w", c.spec.Field, err)
	}
	way.Learn()
	if c.spec.Role == seal.Server {
		process.EndWithServer(proc, c.serves)
	}
	return nil
}

// URL implements Process.
func (c *Child) URL() string { return "http://" + c.address() }

func (c *Child) address() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.addr
}

// Current is the operating system's process of the last start; nil before the first.
func (c *Child) Current() *process.Process {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.proc
}

func (c *Child) lastWay() *shortcut.Start {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.way
}

// SkipsLauncher says whether the last start has left out the launcher of the command.
func (c *Child) SkipsLauncher() bool { return c.lastWay().Direct() }

// Restarted says whether the process was started more than once.
func (c *Child) Restarted() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.starts > 1
}

// Running says whether the process was started and has not ended.
func (c *Child) Running() bool {
	p := c.Current()
	if p == nil {
		return false
	}
	_, ended := p.ExitStatus()
	return !ended
}

// stopWithin is the grace of the stop signal before SIGKILL.
const stopWithin = 5 * time.Second

// Stop asks the process to end, and kills it if it does not. It does nothing if the process does not run.
func (c *Child) Stop(ctx context.Context) error {
	p := c.Current()
	if p == nil {
		return nil
	}
	return p.StopBy(ctx, c.spec.Stop, stopWithin)
}

// Kill ends the process at once, and waits for that. It does nothing if the process does not run.
func (c *Child) Kill() error {
	if c.Running() && c.spec.Ready == ReadyAtOnce { // a worker does not say when it is ready, but it is killed at work
		c.lastWay().Learn()
	}
	return c.signal((*process.Process).Kill)
}

// Pause suspends the process, and returns when it stands still.
func (c *Child) Pause() error { return c.signal((*process.Process).Pause) }

// Resume continues a paused process.
func (c *Child) Resume() error { return c.signal((*process.Process).Resume) }

func (c *Child) signal(send func(*process.Process) error) error {
	if p := c.Current(); p != nil {
		return send(p)
	}
	return nil
}
