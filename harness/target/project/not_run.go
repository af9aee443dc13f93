package project

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Started is what a target file starts.
type Started struct {
	Server     Process
	Port       int        // of the server; may be 0
	Companions []Process  // with the names that the file gives them
	Once       [][]string // commands that prepare the stores
}

// Gaps names each process of the project that a target file does not start, with the line that would add it. The
// lines are for the list of what was not checked. The migration is not among them, since the file says how to get tables.
func (p Project) Gaps(started Started) (lines []string) {
	for _, c := range p.notStarted(started) {
		lines = append(lines, fmt.Sprintf("the work of %s in %s, which is not run. To add it, write %s", c.Name, c.Source, c.line()))
	}
	return lines
}

// Absent names those of these processes that would run as workers, if their programs were on this machine.
func (p Project) Absent(started Started) (names []string) {
	equipped := p
	equipped.hasAllPrograms = true
	server, _ := p.Service(started.Server.Service) // an empty one if the file names none
	for _, c := range p.notStarted(started) {
		wouldRun := func(other Process) bool { return other.Name == c.Name && other.Source == c.Source && other.Doubt == "" }
		isCalled := slices.ContainsFunc(p.CalledBy(server), func(s Service) bool { return s.Name == c.Name })
		if c.Doubt != "" && !isCalled && slices.ContainsFunc(equipped.notStarted(started), wouldRun) {
			names = append(names, logName(c.Name))
		}
	}
	return names
}

func (p Project) notStarted(started Started) (left []Process) {
	service, err := p.Service(started.Server.Service)
	if err != nil {
		service = p.server(started.Server.Command, started.Port)
	}
	plan := p.planFor(service, started.Server.Command, started.Port)
	all := plan.Companions
	if m := plan.Migration; m != nil && !Migrates(*m) {
		all = append(all, *m)
	}
	for _, c := range all {
		isOnce := slices.ContainsFunc(started.Once, func(command []string) bool { return c.Command != nil && slices.Equal(command, c.Command) })
		if !isOnce && !slices.ContainsFunc(started.Companions, func(run Process) bool { return p.standsFor(run, c, all) }) {
			left = append(left, c)
		}
	}
	return left
}

// standsFor says whether a companion is one of all processes. The user may have changed its command, so its name
// counts too, unless it has the command of another one.
func (p Project) standsFor(companion, c Process, all []Process) bool {
	hasCommand := func(c Process) bool { return slices.Equal(c.Command, companion.Command) }
	isNamed := func(c Process) bool {
		return logName(c.Name) == logName(companion.Name) || c.Source == p.ComposeFile && c.Service == companion.Service
	}
	if hasCommand(c) { // several services may share a command, and differ in their variables
		return isNamed(c) || !slices.ContainsFunc(all, func(other Process) bool { return hasCommand(other) && isNamed(other) })
	}
	return isNamed(c) && !slices.ContainsFunc(all, hasCommand)
}

var (
	notInName = regexp.MustCompile(`[^a-z0-9]+`)
	plainWord = regexp.MustCompile(`^[A-Za-z./][\w./-]*$`)
)

// logName is a name that a companion may have.
func logName(name string) string {
	name = strings.Trim(notInName.ReplaceAllString(strings.ToLower(name), "_"), "_")
	if name == "" || name[0] < 'a' || slices.Contains([]string{"server", "redis", "pgbouncer"}, name) { // other logs have these
		return "worker" + name
	}
	return name
}

// line is what a target file needs to run the process. It leaves out a command that may hold a secret.
func (c Process) line() string {
	entry := "name: " + logName(c.Name)
	if c.Service == c.Name {
		entry += ", compose: " + quoteYAML(c.Service)
	}
	if c.Dir != "" {
		entry += ", dir: " + quoteYAML(c.Dir)
	}
	words := c.Command
	if len(words) == 0 || holdsValue.MatchString(strings.Join(words, " ")) {
		words = []string{"..."}
	}
	return fmt.Sprintf("companions: [{%s, command: %s}]", entry, YAMLList(words))
}

// YAMLList writes the words of a command as a target file has them, such as [celery, "-A", shop].
func YAMLList(words []string) string {
	var quoted []string
	for _, word := range words {
		quoted = append(quoted, quoteYAML(word))
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

func quoteYAML(word string) string {
	if plainWord.MatchString(word) && !strings.EqualFold(word, "null") {
		return word
	}
	return strings.ReplaceAll(strconv.Quote(word), "${", "$${")
}
