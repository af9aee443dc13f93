package speed

import (
	"fmt"
	"strings"
	"time"
)

// Sleep is a plain sleep of the project's own code, for which each execution waits once.
type Sleep struct {
	Site      string
	Lasts     time.Duration
	InRequest bool // otherwise it is in a job
}

func (s Sleep) String() string { return fmt.Sprintf("%v at %s", s.Lasts, s.Site) }

// Sleeps are those of one execution, in their order.
type Sleeps []Sleep

func (all Sleeps) String() string {
	var texts []string
	for _, s := range all {
		texts = append(texts, s.String())
	}
	return strings.Join(texts, " and ")
}

// Assumption is what a pass rests on if they were shortened.
func (all Sleeps) Assumption() string {
	return "the length of a sleep matters only in a race. Other trials shortened " + all.String() + "; --thorough does not"
}

// Unconfirmed says that something has failed only while they were short.
func (all Sleeps) Unconfirmed(what string) string {
	return what + " failed once, but not when it ran again with the whole sleep of " + all.String() + ". --thorough shortens no sleep"
}

// Total adds up their lengths.
func (all Sleeps) Total() (d time.Duration) {
	for _, s := range all {
		d += s.Lasts
	}
	return d
}

// Sites lists their source lines, such as pay.js:7.
func (all Sleeps) Sites() (sites []string) {
	for _, s := range all {
		sites = append(sites, s.Site)
	}
	return sites
}
