// Package seal runs each process of a service in a network of its own, from which no packet leaves. Whatever address
// the process dials, the testbed is asked who answers.
//
// A Space is a user, network and mount namespace. Its resolver gives each name an address of its own. The filter of
// package netwatch holds each connect call, and the call becomes a Dial. To accept it, this program connects the
// process's socket to a listener of its own, so it takes no port that the service may want.
//
// It works on Linux 5.7 and later, without root. It prevents accidents, and is no sandbox for hostile code.
package seal

import (
	"context"
	"errors"
	"maps"
	"os"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
)

// Role is what a process does for the service.
type Role int

// The roles.
const (
	Server    Role = iota
	Companion      // runs beside the servers
	Command        // ends by itself, as a migration does
	Store          // belongs to the test, and is never sealed
)

// Process names a process of the service.
type Process struct {
	Role   Role
	Name   string // of a companion or a command
	Number int    // from 1; 0 for a command
}

// Recorded is the command whose requests the test listens to. The testbed answers all its dials to its own machine.
var Recorded = Process{Role: Command, Name: "record"}

// Network holds the spaces of one testbed. A nil network means that the service is not sealed: Cover, Setenv and Close
// do nothing.
type Network struct {
	// Shared says whether the testbed answers at a local address even if a process of the service listens there: each
	// replica would start a store of its own. It may be nil, and must be set before a process starts.
	Shared func(addr string) bool
	// View has the files that the processes see, unless SetView gives them others. It may be nil, and must be set before a process starts.
	View *view.View

	watch  *netwatch.Watch
	answer func(*Dial)
	names  names
	files  files
	ready  atomic.Bool
	visits atomic.Int64

	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	tasks  sync.WaitGroup

	mu      sync.Mutex
	covers  map[string]cover
	env     []string
	spaces  []*Space
	sockets []os.FileInfo // the Unix sockets on which the service has listened
}

// New returns a network in which the addresses that the watch owns keep working. answer gets each other dial that no
// server or command takes, in a goroutine of its own. If it returns without Accept or Forward, the dial is refused.
// The caller must Close the network, and then the watch.
func New(watch *netwatch.Watch, answer func(*Dial)) *Network {
	n := &Network{watch: watch, answer: answer, covers: map[string]cover{}}
	n.files.own, n.files.written = map[Process]*view.View{}, map[string]Written{}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	return n
}

// Available says why this machine cannot seal a process; nil if it can.
func Available() error { return available() }

var available = sync.OnceValue(func() error {
	watch := netwatch.New(nil)
	defer watch.Close()
	n := New(watch, func(*Dial) {})
	defer n.Close()
	s, err := n.Open(Process{Role: Command}, 0)
	if err != nil {
		return err
	}
	cmd := exec.Command("/bin/sh", "-c", ":")
	cmd.Dir = "/"
	if err := s.Start(cmd); err != nil {
		return err
	}
	if cmd.Wait() != nil {
		return errors.New("nsenter cannot enter a user namespace")
	}
	return nil
})

// Cover shows other content in place of a file, to the processes of spaces that are opened later. The file stays as it
// is. A path that does not exist is left out.
func (n *Network) Cover(path string, content []byte) { n.setCover(path, cover{Content: content}) }

// Redirect is Cover with a symbolic link to another file, which all processes share and may write.
func (n *Network) Redirect(path, to string) { n.setCover(path, cover{Link: to}) }

// cover is what stands in place of a file.
type cover struct {
	Content []byte
	Link    string
}

func (n *Network) setCover(path string, c cover) {
	if n != nil {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.covers[path] = c
	}
}

// Setenv gives a variable to the processes that start later. It overrides all other values.
func (n *Network) Setenv(name, value string) {
	if n != nil {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.env = append(n.env, name+"="+value)
	}
}

// SetReady says that the service has started. From now on, no dial waits for a server that the service may be starting.
func (n *Network) SetReady() {
	if n != nil {
		n.ready.Store(true)
	}
}

// Open makes the space of a process that is told to listen on a port. It lasts until it or the network is closed.
func (n *Network) Open(who Process, port int) (*Space, error) {
	files := map[string]cover{}
	for path, content := range resolverFiles() {
		files[path] = cover{Content: content}
	}
	n.mu.Lock()
	maps.Copy(files, n.covers)
	n.mu.Unlock()
	v := n.viewOf(who)
	ns, err := openNamespace(v, files)
	if err != nil {
		return nil, err
	}
	s := newSpace(n, who, ns, port)
	s.view = v
	n.mu.Lock()
	n.spaces = append(n.spaces, s)
	n.mu.Unlock()
	if !n.spawn(func() { n.names.serve(ns.resolver) }) {
		s.Close()
		return nil, errors.New("the testbed is closed")
	}
	return s, nil
}

// spawn runs a function that Close waits for, unless the network is closed.
func (n *Network) spawn(task func()) (started bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if started = n.ctx.Err() == nil; started {
		n.tasks.Go(task)
	}
	return started
}

func (n *Network) openSpaces() []*Space {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.spaces)
}

// noteSocket notes a Unix socket of the service, at its path in a view.
func (n *Network) noteSocket(v *view.View, path string) {
	if file, err := os.Stat(v.Locate(path)); err == nil && !n.hasSocket(v, path) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.sockets = append(n.sockets, file)
	}
	n.watch.Forget(path)
}

func (n *Network) hasSocket(v *view.View, path string) bool {
	file, err := os.Stat(v.Locate(path))
	n.mu.Lock()
	defer n.mu.Unlock()
	return err == nil && slices.ContainsFunc(n.sockets, func(own os.FileInfo) bool { return os.SameFile(own, file) })
}

// Close ends all spaces, and waits for the answers to their dials. Call it when the processes have ended.
func (n *Network) Close() {
	if n == nil {
		return
	}
	n.mu.Lock()
	n.cancel()
	n.mu.Unlock()
	for _, s := range n.openSpaces() {
		s.Close()
	}
	n.tasks.Wait()
}
