package project

import (
	"regexp"
	"slices"
)

// scheduler matches the libraries that run code at set times.
var scheduler = regexp.MustCompile(`(?i)(^|[/._-])(` +
	`(go|aio)?cron(er|tab|iter)?|(ap)?schedule[r]?|(celery-|red)beat|agenda|bree|clockwork|whenever|quartz|shedlock|hangfire|quantum` +
	`)($|[/._-])`)

// Scheduler names a library of the project that runs code at set times; "" for none.
func (p Project) Scheduler() string {
	for _, name := range slices.Sorted(slices.Values(p.Libraries())) {
		if scheduler.MatchString(name) {
			return name
		}
	}
	return ""
}
