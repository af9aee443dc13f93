package timers

import (
	"testing"
	"testing/fstest"
)

func TestAWaveHasMorePairsOnlyWhileHalfOfTheMemoryIsFree(t *testing.T) {
	const free, full = "MemTotal:  800 kB\nMemAvailable:  600 kB\n", "MemTotal:  800 kB\nMemAvailable:  300 kB\n"
	for name, c := range map[string]struct {
		machine, limit string
		want           int
	}{
		"free":              {free, "max\n", mostPairs},
		"full":              {full, "max\n", usualPairs},
		"a large container": {free, "500\n", mostPairs},
		"a small container": {free, "150\n", usualPairs},
		"unknown":           {"", "", usualPairs},
	} {
		root := fstest.MapFS{
			"proc/meminfo":                 {Data: []byte(c.machine)},
			"sys/fs/cgroup/memory.max":     {Data: []byte(c.limit)},
			"sys/fs/cgroup/memory.current": {Data: []byte("100\n")},
		}
		if !takesPair(root, c.want-1) || takesPair(root, c.want) {
			t.Errorf("%s: a wave does not end at %d pairs", name, c.want)
		}
	}
}
