package timers

import (
	"io/fs"
	"regexp"
	"strconv"
)

// The pairs of one wave. These bound its processes, however many routes a test has.
const (
	usualPairs = 3
	mostPairs  = 12 // while half of the memory is free
)

// takesPair reports whether a wave may open another pair. Otherwise its route waits for the next wave. root is "/".
func takesPair(root fs.FS, open int) bool {
	return open < usualPairs || open < mostPairs && isHalfFree(root)
}

// isHalfFree looks at the memory of the machine, and at the limit of a container. It is false if they are not known.
func isHalfFree(root fs.FS) bool {
	for _, files := range [][2]string{
		{"memory.max", "memory.current"},
		{"memory/memory.limit_in_bytes", "memory/memory.usage_in_bytes"},
	} {
		limit, used := readNumber(root, "sys/fs/cgroup/"+files[0], ""), readNumber(root, "sys/fs/cgroup/"+files[1], "")
		if limit > 0 && 2*used > limit {
			return false
		}
	}
	return 2*readNumber(root, "proc/meminfo", "MemAvailable:") > readNumber(root, "proc/meminfo", "MemTotal:")
}

// readNumber returns the number after a label in a file; 0 for none.
func readNumber(root fs.FS, file, label string) uint64 {
	text, _ := fs.ReadFile(root, file) // a missing file has no number
	found := regexp.MustCompile(label + `\s*(\d+)`).FindSubmatch(text)
	if found == nil {
		return 0
	}
	n, _ := strconv.ParseUint(string(found[1]), 10, 64) // they are digits
	return n
}
