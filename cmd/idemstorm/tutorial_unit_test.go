package main

import (
	"regexp"
	"strings"
	"testing"
)

var console = regexp.MustCompile("(?s)```console\n(.*?)```")

// Only the commands of console blocks are played. Of the others, two install Idemstorm, the tests of the demo run its
// script and the line with --record, and one runs the tests. The lines with --data need a user's stores, which data_linux_test.go sets up.
func TestTheREADMEHasNoOtherCommands(t *testing.T) {
	known := regexp.MustCompile(`^$|^# |^(idemstorm test --listen|go install|git clone|make demo|make test|idemstorm test --data dev|idemstorm test --record "npm test" -- npm start)\b`)
	for _, block := range fenced.FindAllString(console.ReplaceAllString(markdown(t)["README.md"], ""), -1) {
		lines := strings.Split(block, "\n")
		for _, line := range lines[1 : len(lines)-1] {
			if !known.MatchString(line) {
				t.Errorf("no test runs %q; put it into a console block", line)
			}
		}
	}
}
