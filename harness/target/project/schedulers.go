package project

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// scheduler matches the libraries that run code at set times.
var scheduler = regexp.MustCompile(`(?i)(^|[/._-])(` +
	`(go|aio)?cron(er|tab|iter)?|(ap)?schedule[r]?|(celery-|red)beat|agenda|bree|clockwork|whenever|quartz|shedlock|hangfire|quantum` +
	`)($|[/._-])`)

// IsScheduler reports whether a library has the name of one.
func IsScheduler(library string) bool { return scheduler.MatchString(library) }

// Scheduler names a library of the project that runs code at set times; "" for none.
func (p Project) Scheduler() string {
	for _, name := range slices.Sorted(slices.Values(p.Libraries())) {
		if IsScheduler(name) {
			return name
		}
	}
	return ""
}

// startsScheduler matches the commands of Celery and Laravel, which need no further library for their schedules.
var startsScheduler = regexp.MustCompile(`\bcelery\b.* (beat|--beat|-B)\b|\bartisan schedule:`)

// RunsScheduler reports whether a command starts one, or names a file in a package that has one, as in node api/main.js.
func RunsScheduler(dir string, command []string) bool {
	return startsScheduler.MatchString(strings.Join(command, " ")) || slices.ContainsFunc(command, func(word string) bool {
		isInstalled := slices.ContainsFunc(strings.Split(word, "/"), func(part string) bool { return slices.Contains(ofOthers, part) })
		return filepath.IsLocal(word) && !isInstalled && firstOf(dir, word) != nil && Project{Dir: filepath.Join(dir, word)}.Scheduler() != ""
	})
}
