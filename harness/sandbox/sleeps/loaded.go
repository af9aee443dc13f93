package sleeps

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// scriptRuntime matches the programs that run JavaScript or Python.
var scriptRuntime = regexp.MustCompile(`^(node|nodejs|bun|deno|python|pypy)[\d.]*(\.exe)?$`)

// Lacking names the runtimes, such as bun, that serve below some commands and have not reported the preload. A process
// without a socket is a launcher or a compiler, and does not count.
func (p *Preloads) Lacking(groups []int) (runtimes []string) {
	if p == nil {
		return nil
	}
	programs, _ := p.unloaded(groups)
	for _, program := range programs {
		if found := scriptRuntime.FindStringSubmatch(program); found != nil {
			runtimes = append(runtimes, found[1])
		}
	}
	slices.Sort(runtimes)
	return slices.Compact(runtimes)
}

// SeesAll reports whether each process that serves below some commands has the preload, whatever its language.
func (p *Preloads) SeesAll(groups []int) bool {
	programs, loaded := p.unloaded(groups)
	return loaded > 0 && len(programs) == 0
}

// unloaded names the programs with a socket and without the preload, and counts the processes that have it.
func (p *Preloads) unloaded(groups []int) (programs []string, loaded int) {
	reported := p.named("loaded")
	all, _ := procfs.AllProcs() // none without /proc
	for _, proc := range all {
		switch {
		case !slices.ContainsFunc(groups, func(group int) bool { return process.IsBelow(group, proc.PID) }):
		case slices.Contains(reported, strconv.Itoa(proc.PID)):
			loaded++
		case hasSocket(proc):
			program, _ := os.Readlink("/proc/" + strconv.Itoa(proc.PID) + "/exe") // it may have ended
			programs = append(programs, filepath.Base(program))
		}
	}
	return programs, loaded
}

func hasSocket(proc procfs.Proc) bool {
	files, _ := proc.FileDescriptorTargets() // a process that has ended has none
	return slices.ContainsFunc(files, func(file string) bool { return strings.HasPrefix(file, "socket:") })
}
