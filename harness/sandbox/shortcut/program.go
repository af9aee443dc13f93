package shortcut

import (
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// invocation is what a process is started with.
type invocation struct {
	args []string
	env  map[string]string
	port int
}

func variablesOf(assignments []string) map[string]string {
	env := map[string]string{}
	for _, assignment := range assignments {
		if name, value, found := strings.Cut(assignment, "="); found {
			env[name] = value
		}
	}
	return env
}

func (i invocation) text() string {
	return strings.Join(slices.AppendSeq(slices.Clone(i.args), maps.Values(i.env)), "\n")
}

// endsLike reports whether some words are this command, apart from a program before it that only passes it on.
func (i invocation) endsLike(args []string) bool {
	n := min(len(i.args), len(args))
	sameName := func(a, b string) bool { return filepath.Base(a) == filepath.Base(b) }
	return slices.EqualFunc(i.args[len(i.args)-n:], args[len(args)-n:], sameName)
}

// program is what a launcher has started.
type program struct {
	actor      seal.Actor
	trace      *seal.Trace // goes on while that process runs
	given, got invocation  // of the launcher, and of the program
	path, dir  string
	files      files
	inFiles    []string // the marks of given that those have

	mu     sync.Mutex
	direct []*seal.Trace // of the last starts without the launcher
}

var (
	word   = regexp.MustCompile(`[[:alnum:]]+`)
	isMark = regexp.MustCompile(`\d.*\d.*\d|.{16}`).MatchString
)

// marksOf lists the words that may be different for each process: ports, times, ids and passwords.
func marksOf(text string) []string {
	words := slices.DeleteFunc(word.FindAllString(text, -1), func(w string) bool { return !isMark(w) })
	slices.Sort(words)
	return slices.Compact(words)
}

// changes reports whether the launcher has set, changed or removed a variable.
func (p *program) changes(name string) bool { return differs(p.given, p.got, name) }

func differs(a, b invocation, name string) bool {
	one, inA := a.env[name]
	other, inB := b.env[name]
	return one != other || inA != inB
}

// made is the text that the launcher has made, apart from the name of the program.
func (p *program) made() string {
	own := invocation{args: append([]string{p.dir}, p.got.args[1:]...), env: maps.Clone(p.got.env)}
	maps.DeleteFunc(own.env, func(name, _ string) bool { return !p.changes(name) })
	return own.text()
}

// hasInventedValue reports whether the launcher has passed on a mark that it was neither given nor has read in the
// project. It may make another one each time.
func (p *program) hasInventedValue(project string) bool {
	known := marksOf(strings.Join([]string{p.given.text(), project, p.dir, p.path}, "\n"))
	return slices.ContainsFunc(marksOf(p.made()), func(mark string) bool { return !slices.Contains(known, mark) })
}

// fits reports whether the launcher would make the same of another invocation, apart from its port.
func (p *program) fits(next invocation) bool {
	for _, env := range []map[string]string{p.given.env, next.env} {
		for name := range env {
			if p.changes(name) && differs(p.given, next, name) {
				return false
			}
		}
	}
	then, now := marksOf(p.given.text()), marksOf(next.text())
	used := slices.Concat(marksOf(p.withPort(p.made(), next)), marksOf(p.dir), p.inFiles)
	return !slices.ContainsFunc(used, func(mark string) bool { return slices.Contains(then, mark) && !slices.Contains(now, mark) })
}

func (p *program) withPort(text string, next invocation) string {
	return word.ReplaceAllStringFunc(text, func(w string) string {
		if w == strconv.Itoa(p.given.port) {
			return strconv.Itoa(next.port)
		}
		return w
	})
}

// replace makes a command run the program.
func (p *program) replace(cmd *exec.Cmd, next invocation) {
	cmd.Path, cmd.Dir, cmd.Args, cmd.Env = p.path, p.dir, nil, []string{}
	for _, arg := range p.got.args {
		cmd.Args = append(cmd.Args, p.withPort(arg, next))
	}
	for name, value := range next.env {
		if !p.changes(name) {
			cmd.Env = append(cmd.Env, name+"="+value)
		}
	}
	for name, value := range p.got.env {
		if p.changes(name) {
			cmd.Env = append(cmd.Env, name+"="+p.withPort(value, next))
		}
	}
}

// follow keeps the trace of a start without the launcher.
func (p *program) follow(t *seal.Trace) {
	const kept = 8
	p.mu.Lock()
	defer p.mu.Unlock()
	p.direct = append(p.direct[max(0, len(p.direct)-kept):], t)
}

// needsLauncher reports whether it has turned out that the launcher uses a store, or prepares files that the program
// changes. Each start may then do something to the data.
func (p *program) needsLauncher() bool {
	writes, complete := p.trace.Writes()
	writes = slices.DeleteFunc(writes, func(w seal.Write) bool { return w.By != p.actor })
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, t := range p.direct {
		more, _ := t.Writes() // so many show where it writes
		writes = append(writes, more...)
	}
	return !complete || len(p.trace.Serving()) > 1 || slices.ContainsFunc(writes, p.files.cover)
}
