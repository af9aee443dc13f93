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
	loaded := map[string]bool{}
	for _, e := range p.entries(0) {
		loaded[e.Site] = loaded[e.Site] || e.word == "loaded"
	}
	all, _ := procfs.AllProcs() // none without /proc
	for _, proc := range all {
		isOfService := func(group int) bool { return process.IsBelow(group, proc.PID) }
		if loaded[strconv.Itoa(proc.PID)] || !slices.ContainsFunc(groups, isOfService) {
			continue
		}
		program, _ := os.Readlink("/proc/" + strconv.Itoa(proc.PID) + "/exe") // it may have ended
		found := scriptRuntime.FindStringSubmatch(filepath.Base(program))
		if found != nil && hasSocket(proc) {
			runtimes = append(runtimes, found[1])
		}
	}
	slices.Sort(runtimes)
	return slices.Compact(runtimes)
}

func hasSocket(proc procfs.Proc) bool {
	files, _ := proc.FileDescriptorTargets() // a process that has ended has none
	return slices.ContainsFunc(files, func(file string) bool { return strings.HasPrefix(file, "socket:") })
}
