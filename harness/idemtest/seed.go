package idemtest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"

	"al.essio.dev/pkg/shellescape"
)

// SeedVariable is the environment variable that fixes the seed of every run of a test binary: a number from 1.
const SeedVariable = "IDEMTEST_SEED"

// seed returns the seed of the environment, or of the endpoint, or a new one that is short enough to type.
func (e Endpoint) seed() (uint64, error) {
	text, set := os.LookupEnv(SeedVariable)
	if !set {
		return cmp.Or(e.Seed, uint64(rand.Uint32())+1), nil
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil || seed == 0 {
		return 0, fmt.Errorf("%s=%q is no seed; write the number that a failed run named", SeedVariable, text)
	}
	return seed, nil
}

// calls counts the calls of Run by test. A test that calls Run twice, or runs with -count, makes new keys in each call.
var calls = struct {
	sync.Mutex
	made map[string]int
}{made: map[string]int{}}

func countCall(test string) int {
	calls.Lock()
	defer calls.Unlock()
	calls.made[test]++
	return calls.made[test]
}

// again is the command that makes the requests of a test again.
func again(test string, seed uint64) string {
	var patterns []string
	for part := range strings.SplitSeq(test, "/") {
		patterns = append(patterns, "^"+regexp.QuoteMeta(part)+"$")
	}
	pattern := shellescape.Quote(strings.Join(patterns, "/"))
	path := "."
	if info, known := debug.ReadBuildInfo(); known && info.Path != "" {
		path = strings.TrimSuffix(info.Path, ".test")
	}
	return fmt.Sprintf("%s=%d go test -count=1 -run %s %s", SeedVariable, seed, pattern, path)
}
