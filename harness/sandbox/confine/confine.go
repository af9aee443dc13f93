// Package confine keeps the test's own programs, which are its database servers and their clients, from everything of the
// user. They run the user's SQL and commands, and those can name other servers and files: a foreign table, dblink,
// COPY TO, a shell line of psql, REPLICAOF.
//
// A confined program and its children connect only to each other and to what a Judge lets pass, and write only into
// their own folders. That needs no namespace, so it also holds without the seal. Connections need the filter of package
// netwatch, and files need Landlock. Like the seal, it prevents accidents, and is no sandbox for hostile code.
package confine

import (
	"maps"
	"os/exec"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
)

// Anywhere is the folder for a command whose writes cannot be limited.
const Anywhere = "/"

// Start returns a function that stands for cmd.Start. The command may write below the given folders.
func Start(folders ...string) func(*exec.Cmd) error {
	return func(cmd *exec.Cmd) error { return start(cmd, folders) }
}

// Judge has a say in the connections of confined programs to other addresses.
type Judge struct {
	Passes  func(addr string) bool
	Refused func(addr string) // is told if no judge has let a connection pass; may be nil
}

// Servers are shared by all testbeds, so there is one watch for the whole program, and it is never closed.
var (
	watch = netwatch.New(decide)

	mu     sync.Mutex
	judges = map[*Judge]bool{}
)

// Add lets a judge decide until remove is called.
func Add(j Judge) (remove func()) {
	mu.Lock()
	defer mu.Unlock()
	judges[&j] = true
	return func() {
		mu.Lock()
		defer mu.Unlock()
		delete(judges, &j)
	}
}

// Allow lets confined programs reach host:port, or the path of a socket, until remove is called.
func Allow(addr string) (remove func()) {
	forms := append(netwatch.Resolve(addr), addr)
	return Add(Judge{Passes: func(to string) bool { return slices.Contains(forms, to) }})
}

func decide(p netwatch.Peer) netwatch.Decision {
	mu.Lock()
	all := slices.Collect(maps.Keys(judges))
	mu.Unlock()
	if slices.ContainsFunc(all, func(j *Judge) bool { return j.Passes(p.Addr) }) {
		return netwatch.Pass
	}
	for _, j := range all {
		if j.Refused != nil {
			j.Refused(p.Addr)
		}
	}
	return netwatch.Refuse
}
