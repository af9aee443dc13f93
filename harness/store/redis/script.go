package redisstore

import (
	"crypto/sha1"
	"fmt"
	"regexp"
	"slices"
	"strings"

	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// A single Redis server lets a script use keys that it has not declared. So a script counts as using every key, unless its
// text shows that it does not.

var (
	// scriptAccess finds each way from a script to the server. Valkey has a second name for it.
	scriptAccess = regexp.MustCompile(`\b(?:redis|server|_G|loadstring)\b`)
	// declaredCall is a command whose first argument is a declared key. It captures the command, and what follows the key.
	declaredCall = regexp.MustCompile(`^\w+\.p?call\(\s*['"](\w+)['"]\s*,\s*KEYS\[\w+\]\s*([,)])`)
	// changesKeys finds an assignment to the declared keys.
	changesKeys = regexp.MustCompile(`\bKEYS\s*(?:\[[^\]]*\]\s*)?=[^=]|table\.insert\(\s*KEYS`)
)

// isScript takes the name of a command in lower case.
func isScript(name string) bool {
	return strings.HasPrefix(name, "eval") || strings.HasPrefix(name, "fcall")
}

// free tells whether a command runs a script that may use keys which it does not declare. That includes functions, and
// scripts whose text no step has shown.
func (s *Store) free(args []string) bool {
	if len(args) < 2 {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch name := strings.ToLower(args[0]); {
	case name == "script" && len(args) == 3 && strings.EqualFold(args[1], "load"):
		s.learnScript(args[2])
		return false
	case name == "eval", name == "eval_ro":
		return !s.learnScript(args[1])
	default:
		return isScript(name) && !s.scripts[strings.ToLower(args[1])]
	}
}

// learnScript remembers whether a script uses only declared keys, and returns that. The caller holds mu.
func (s *Store) learnScript(text string) bool {
	sum := fmt.Sprintf("%x", sha1.Sum([]byte(text)))
	if _, known := s.scripts[sum]; !known {
		s.scripts[sum] = s.usesDeclaredKeysOnly(text)
	}
	return s.scripts[sum]
}

func (s *Store) usesDeclaredKeysOnly(text string) bool {
	for _, at := range scriptAccess.FindAllStringIndex(text, -1) {
		call := declaredCall.FindStringSubmatch(text[at[0]:])
		if call == nil {
			return false
		}
		info := s.info(strings.ToLower(call[1]))
		if info == nil || info.FirstKeyPos != 1 || slices.Contains(info.Flags, "movablekeys") {
			return false
		}
		if info.LastKeyPos != 1 && call[2] == "," { // further keys may follow
			return false
		}
	}
	return !changesKeys.MatchString(text)
}

// freeArguments are the arguments of the free scripts that a command runs. Each of them may be a key.
func (s *Store) freeArguments(c *rediswire.Command) (arguments []string, free bool) {
	for _, args := range append([][]string{c.Args}, c.Queued...) {
		if len(args) > 2 && s.free(args) {
			arguments, free = append(arguments, args[3:]...), true
		}
	}
	return arguments, free
}
