package project

import (
	"cmp"
	"encoding/json"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

var (
	continued   = regexp.MustCompile(`\\[ \t]*\r?\n`)
	instruction = regexp.MustCompile(`(?im)^[ \t]*(FROM|CMD|ENTRYPOINT|WORKDIR|COPY|ADD)[ \t]+(.*\S)`)
)

// stage is what a Dockerfile says about an image. A base image from a registry adds nothing to it.
type stage struct {
	entrypoint, cmd []string
	ignoresCmd      bool // its entrypoint has the shell form
	statesCmd       bool // cmd is not from the base stage
	workdir         string
	copies          []mount
}

// mount is a path of this machine, and its path in a container.
type mount struct{ source, target string }

func dockerfileOf(build *types.BuildConfig) string {
	return below(build.Context, cmp.Or(build.Dockerfile, "Dockerfile"))
}

// readStage reads the stage that a service is built from; zero for a service without a build.
func readStage(build *types.BuildConfig) (s stage) {
	if build == nil {
		return s
	}
	text, _ := variables.ReadText(dockerfileOf(build)) // without it, the user is asked for the command
	earlier, name := map[string]stage{}, ""
	for _, m := range instruction.FindAllStringSubmatch(continued.ReplaceAllString(text, " "), -1) {
		if !strings.EqualFold(m[1], "FROM") {
			s.apply(strings.ToUpper(m[1]), m[2], build.Context)
			continue
		}
		if name != "" && strings.EqualFold(name, build.Target) {
			break
		}
		earlier[name], name = s, ""
		words := operands(strings.ToLower(m[2]))
		if len(words) > 2 {
			name = words[2]
		}
		if s = (stage{}); len(words) > 0 {
			s = earlier[words[0]]
			s.statesCmd, s.copies = false, slices.Clip(s.copies)
		}
	}
	return s
}

// operands are the words of an instruction, without its options.
func operands(text string) []string {
	return slices.DeleteFunc(strings.Fields(text), func(word string) bool { return strings.HasPrefix(word, "--") })
}

func (s *stage) apply(instruction, text, context string) {
	var command []string
	isShell := json.Unmarshal([]byte(text), &command) != nil
	if isShell {
		command = commandOf(text)
	}
	switch instruction {
	case "CMD":
		s.cmd, s.statesCmd = command, true
	case "ENTRYPOINT":
		if s.entrypoint, s.ignoresCmd = command, isShell; !s.statesCmd { // Docker resets an inherited CMD
			s.cmd = nil
		}
	case "WORKDIR":
		s.workdir = s.resolve(text)
	case "COPY", "ADD":
		if words := operands(text); len(words) > 1 && !strings.Contains(text, "--from=") {
			for _, source := range words[:len(words)-1] {
				s.copies = append(s.copies, mount{filepath.Join(context, source), s.resolve(words[len(words)-1])})
			}
		}
	}
}

// resolve makes a path in the image absolute.
func (s stage) resolve(name string) string {
	if name = strings.Trim(name, `"`); path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join("/", s.workdir, name)
}

// command is the one that the image runs; none if that is not known.
func (s stage) command() []string {
	if s.ignoresCmd {
		return s.entrypoint
	}
	return slices.Concat(s.entrypoint, s.cmd)
}
