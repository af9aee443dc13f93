package shortcut

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/prometheus/procfs"

	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
)

// observe returns the program below the launcher; nil if there is none, or if it may behave differently by itself.
func (s *Start) observe() *program {
	serving := s.trace.Serving()
	if len(serving) != 1 { // a migration, a cluster, or a worker beside the server
		return nil
	}
	actor, leader := serving[0], int(s.leader.Load())
	args := strings.Split(strings.TrimSuffix(actor.Command, "\x00"), "\x00")
	above, isChain := chainAbove(actor.PID, leader, s.space.Processes())
	hasLauncher := len(above) > 0 || hasHadChildren(leader) && !s.given.endsLike(args)
	if !isChain || !hasLauncher || !s.hasOwnStreams(actor.PID) || isTiedTo(actor.PID, above) {
		return nil
	}
	env, err := os.ReadFile(inProc(actor.PID, "environ"))
	if err != nil {
		return nil
	}
	p := &program{actor: actor, trace: s.trace, given: s.given}
	p.got = invocation{args: args, env: variablesOf(strings.Split(string(env), "\x00")), port: s.port}
	p.dir, _ = os.Readlink(inProc(actor.PID, "cwd")) // "" if it has ended
	p.path = s.pathOf(p)
	hasTitle := p.path == "" || slices.Contains(args, "") // it has written over its arguments
	if p.dir == "" || hasTitle || p.hasInventedValue(sleeps.StartTexts(s.spec)) || !p.readFiles(s.view, above) {
		return nil
	}
	return p
}

func inProc(pid int, name string) string { return fmt.Sprintf("/proc/%d/%s", pid, name) }

// statOf is zero for a process that has ended.
func statOf(pid int) (stat procfs.ProcStat) {
	if p, err := procfs.NewProc(pid); err == nil {
		stat, _ = p.Stat()
	}
	return stat
}

func hasHadChildren(pid int) bool { return statOf(pid).CMinFlt > 0 }

// chainAbove lists the processes that have led to one. isChain is false if another one runs beside them.
func chainAbove(pid, leader int, all []int) (above []int, isChain bool) {
	ancestors := func(pid int) (line []int) {
		for pid = statOf(pid).PPID; slices.Contains(all, pid); pid = statOf(pid).PPID {
			line = append(line, pid)
		}
		return line
	}
	above = ancestors(pid)
	isSibling := func(other int) bool {
		return other != pid && !slices.Contains(above, other) && !slices.Contains(ancestors(other), pid)
	}
	return above, (pid == leader || slices.Contains(above, leader)) && !slices.ContainsFunc(all, isSibling)
}

// hasOwnStreams reports whether a process has the input and the output that the test gave to the command.
func (s *Start) hasOwnStreams(pid int) bool {
	return isSameFile(inProc(pid, "fd/0"), os.DevNull) &&
		isSameFile(inProc(pid, "fd/1"), s.spec.Log) && isSameFile(inProc(pid, "fd/2"), s.spec.Log)
}

func isSameFile(a, b string) bool {
	one, _ := os.Stat(a) // nil is the same as nothing
	other, _ := os.Stat(b)
	return os.SameFile(one, other)
}

// openIn says what the descriptors of some processes lead to.
func openIn(pids ...int) (targets []string) {
	for _, pid := range pids {
		if p, err := procfs.NewProc(pid); err == nil {
			own, _ := p.FileDescriptorTargets() // a process that has ended has none
			targets = append(targets, own...)
		}
	}
	return targets
}

// pathOf finds the file that the first word of a program names, as its launcher did; "" if it runs another one. The
// path keeps its links, by which an interpreter may find its libraries.
func (s *Start) pathOf(p *program) string {
	name, folders := p.got.args[0], []string{""}
	if filepath.Base(name) == name {
		folders = filepath.SplitList(p.got.env["PATH"])
	}
	for _, folder := range folders {
		path := filepath.Join(folder, name)
		if !filepath.IsAbs(path) {
			path = filepath.Join(p.dir, path)
		}
		if isSameFile(s.view.Locate(path), inProc(p.actor.PID, "exe")) {
			return path
		}
	}
	return ""
}
