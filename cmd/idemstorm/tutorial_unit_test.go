package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var consoleBlock = regexp.MustCompile("(?s)```console\n(.*?)```")

// excerpt matches the output of the test of boxoffice.
var excerpt = regexp.MustCompile("(?s)```text\n✗ .*?```")

func TestTheFindingInTheREADMEQuotesTheLinesOfItsService(t *testing.T) {
	place := regexp.MustCompile(`(\S+):(\d+) \(step \d+\)\n +(.+)`)
	quoted := place.FindAllStringSubmatch(excerpt.FindString(markdown(t)["README.md"]), -1)
	if len(quoted) == 0 {
		t.Fatal("the README shows no line of code")
	}
	for _, m := range quoted {
		code, err := os.ReadFile(filepath.Join(repository, "target/samples/api/boxoffice", m[1]))
		number, _ := strconv.Atoi(m[2]) // the pattern has only digits
		lines := strings.Split(string(code), "\n")
		if err != nil || number > len(lines) || !strings.Contains(lines[number-1], m[3]) {
			t.Errorf("%s:%s is not %q: %v", m[1], m[2], m[3], err)
		}
	}
}

// Only the commands of console blocks are played. Of the others, two install Idemstorm, the tests of the demo run its
// script and the line with --record, and one runs the tests. The recorded mixtures of target/cases/mixtures run the gate.
// The lines with --data need a user's stores, which data_linux_test.go sets up.
func TestTheREADMEHasNoOtherCommands(t *testing.T) {
	known := regexp.MustCompile(`^$|^# |^(idemstorm test --listen|go install|git clone|make demo|make test|idemstorm test --data dev|idemstorm run --suite quick --p99|idemstorm test --record "npm test" -- npm start)\b`)
	readme := excerpt.ReplaceAllString(consoleBlock.ReplaceAllString(markdown(t)["README.md"], ""), "")
	for _, block := range fenced.FindAllString(readme, -1) {
		lines := strings.Split(block, "\n")
		for _, line := range lines[1 : len(lines)-1] {
			if !known.MatchString(line) {
				t.Errorf("no test runs %q; put it into a console block", line)
			}
		}
	}
}
