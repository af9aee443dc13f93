// Package launch starts the processes of a service, or stands for those that run already. Code outside it sees a URL and
// a few things that can be done to a process.
//
// The launchers are Command, Sealed, Running and InProcess. The testbed chooses one; see its list in replicas.go.
package launch

import (
	"context"
	"os/exec"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// Launcher is one way to have the processes of a service.
type Launcher interface {
	// Prepare starts nothing. The process is a *Child if the launcher can end it.
	Prepare(Spec) Process
	// Run is cmd.Run for a command that ends by itself, and that was told to use a port.
	Run(who seal.Process, port int, cmd *exec.Cmd) error
}

// Process is a process of the service, with an address that it keeps.
type Process interface {
	// Start returns when the process is ready. It does nothing if the process runs.
	Start(context.Context) error
	// URL is the base URL, once Start has succeeded.
	URL() string
}

// Spec describes a process.
type Spec struct {
	seal.Process
	Label   string // names it for people
	Field   string // of the target file, for errors
	PortEnv string // the variable for its port, for errors
	Kind    string // the same for processes that may share the work of a launcher, such as npm; "" for none

	Command   func(port int) (process.Spec, error)
	Port      int              // on which it listens whatever it is told; 0 if that is not known
	Found     *atomic.Int64    // keeps the port that a server turns out to use, so that later ones need not be waited for; may be nil
	NamedPort int              // which its project names. If it opens that one, the given one is awaited only briefly
	SidePorts *sync.Map        // keeps the ports that a server opens beside the one for requests; may be nil
	Ready     string           // a path that answers 2xx, or one of the values below
	Readiness func() Readiness // takes the place of Ready, unless it or its result is nil
	Stop      syscall.Signal   // asks it to end
	Database  string           // URL, for InProcess
}

// Readiness tells when a process is ready that need not listen on a port.
type Readiness interface {
	Ready() bool
	// Missing says why it is not ready, and whether more time is unlikely to help.
	Missing() (why string, hopeless bool)
}

// Values of Spec.Ready.
const (
	ReadyByPort   = "tcp"
	ReadyByAnswer = "http"
	ReadyAtOnce   = "none"
)
