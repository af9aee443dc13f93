package unnamed

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

const notSealed = "it is not sealed"

// WhyNoView says why a service gets no copy-on-write view of the user's files; "" if it gets one.
func WhyNoView(t target.Target) string {
	if whyUnsealed(t) != "" {
		return notSealed
	}
	return whyNoViewOf(t.WorkDir(), t.Allow)
}

// RunsInCopy reports whether a service that cannot have the seal that it asks for runs in a copy of its project.
func RunsInCopy(t target.Target) bool {
	return isClosed(t) && whyUnsealedAnywhere(t) == "" && seal.Available() != nil && !declinesView(t)
}

// declinesView reports whether allow names the working directory, as allow: [.] does.
func declinesView(t target.Target) bool {
	holdsDir := func(path string) bool { return view.Within(view.Resolved(t.WorkDir()), view.Resolved(path)) }
	return slices.ContainsFunc(AllowedFiles(t.WorkDir(), t.Allow), holdsDir)
}

// WhyFilesChange says why a service can change the user's files; "" if a view or Landlock prevents that.
func WhyFilesChange(t target.Target) string {
	switch {
	case RunsInCopy(t) && confine.Files():
		return ""
	case RunsInCopy(t):
		return "this system has neither namespaces nor Landlock. The service runs in a copy of your project, but can write outside it"
	case t.WantsSeal() && outsider(t) != "":
		return outsider(t) + " starts its programs outside the test"
	}
	return WhyNoView(t)
}

// WhyFilesAtRisk is WhyFilesChange, unless the target file accepts that with sealed: false or allow: [.]. Such a
// service must not start before the user has agreed.
func WhyFilesAtRisk(t target.Target) string {
	if !t.WantsSeal() || t.Running() || t.PathArgument() == "" || declinesView(t) || CannotBeCovered(t) {
		return ""
	}
	return WhyFilesChange(t)
}

// CannotBeCovered reports whether a sealed service lies in a folder that can have no view. It does not start at all.
func CannotBeCovered(t target.Target) bool {
	return Network(t).Sealed && errors.As(view.Available(t.WorkDir(), AllowedFiles(t.WorkDir(), t.Allow)), new(view.Uncovered))
}

func whyNoViewOf(dir string, allow []string) string {
	if err := view.Available(dir, AllowedFiles(dir, allow)); err != nil {
		return err.Error()
	}
	return ""
}

// WhyUnprotected says why a command in a folder could reach the user's own stores or change their files, even if the
// target file asks for a seal; "" if it cannot.
func WhyUnprotected(dir string, allow, command []string) string {
	switch {
	case isOutsider(command):
		return filepath.Base(command[0]) + " starts its programs outside the test's network"
	case seal.Available() != nil, whyNoViewOf(dir, allow) != "":
		return "this system cannot keep it from your own files"
	}
	return ""
}

// FoundCommand names the first command of a target file that the user has not stated; "" for none.
func FoundCommand(t target.Target) string {
	if t.Schema.Found && len(t.Schema.Command) > 0 {
		return "schema.command"
	}
	if t.Reset.Found && len(t.Reset.Command) > 0 {
		return "reset.command"
	}
	if at := slices.IndexFunc(t.Companions, func(c target.Companion) bool { return c.Found }); at >= 0 {
		return fmt.Sprint("the companion ", t.Companions[at].Name)
	}
	return ""
}

// AllowedFiles are the absolute paths among the entries of allow. Relative ones begin in dir.
func AllowedFiles(dir string, allow []string) (paths []string) {
	for _, entry := range allow {
		switch inHome, found := strings.CutPrefix(entry, "~/"); {
		case found:
			paths = append(paths, filepath.Join(os.Getenv("HOME"), inHome))
		case filepath.IsAbs(entry):
			paths = append(paths, entry)
		case peer.IsRelativePath(entry):
			paths = append(paths, view.Resolved(filepath.Join(dir, entry)))
		}
	}
	return paths
}

// splitAllowed sorts the entries of allow into addresses and files. A folder with a socket in it is both.
func splitAllowed(allow []string) (addresses, files []string) {
	for _, entry := range allow {
		isFile, hasSocket := peer.IsRelativePath(entry), false
		if info, err := os.Stat(entry); err == nil && filepath.IsAbs(entry) {
			inside, _ := os.ReadDir(entry) // it may be no folder
			isFile = info.Mode().Type() != os.ModeSocket
			hasSocket = slices.ContainsFunc(inside, func(e os.DirEntry) bool { return e.Type() == os.ModeSocket })
		}
		if isFile {
			files = append(files, entry)
		}
		if !isFile || hasSocket {
			addresses = append(addresses, entry)
		}
	}
	return addresses, files
}

// ViewError names an error that the view has caused in the service, and its fix; "" for none.
func (g *Guard) ViewError() string {
	if g == nil {
		return ""
	}
	return g.View.CausedError()
}

// Locate returns where this program reads a file as the service sees it.
func (g *Guard) Locate(path string) string {
	if g == nil {
		return path
	}
	return g.View.Locate(g.Copy.Locate(path))
}

// notes are lines that the testbeds of a test gather for its Network, each once.
type notes struct {
	mu    sync.Mutex
	names map[string]bool
	order []string
}

// gathered are the notes of one test.
type gathered struct{ changed, uses notes }

func changedOf(t target.Target) *notes { return &habit.Own[gathered](t).changed }
func usesOf(t target.Target) *notes    { return &habit.Own[gathered](t).uses }

// NoteChanged adds files of the user to those that Network names, and returns the new ones.
func NoteChanged(t target.Target, names []string) (added []string) { return changedOf(t).add(names...) }

// NoteUse adds a line to Network.Unnamed.
func NoteUse(t target.Target, line string) { usesOf(t).add(t.Redactor().Text(line)) }

func (c *notes) add(names ...string) (added []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.names == nil {
		c.names = map[string]bool{}
	}
	for _, name := range names {
		if !c.names[name] {
			c.names[name], added = true, append(added, name)
		}
	}
	c.order = append(c.order, added...)
	return added
}

func (c *notes) all() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.order)
}
