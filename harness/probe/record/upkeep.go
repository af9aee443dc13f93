package record

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
	finding "github.com/idemstorm/idemstorm/harness/testbed/sessions"
)

// This file tells the work of a request from what any page may do: renew its session, fill a cache, or note the visit.

// upkeep finds the requests that do nothing else.
type upkeep struct {
	finder     finding.Finder
	ofVisitors map[string]bool // the tables in which a new visitor gets a row
	routes     []string
}

// isSession is valid once the finder has heard the answer.
func (u *upkeep) isSession(c effect.Change) bool {
	return effect.Declared{Sessions: u.finder.Find(c)}.SetsAside(c)
}

// work is what a request must change again. Its session counts only if the request has edited that and nothing else.
func (u *upkeep) work(changes []effect.Change) []effect.Change {
	rest := slices.DeleteFunc(slices.Clone(changes), u.isSession)
	if len(rest) > 0 {
		return rest
	}
	return slices.DeleteFunc(slices.Clone(changes), effect.OnlyRenews)
}

// onlySession reports whether a session has changed, and besides at most the time of a visit. That may be the user's
// first one, as in last_login. The check of the route then shows whether a repetition sets that time too.
func (u *upkeep) onlySession(changes []effect.Change) bool {
	isWork := func(c effect.Change) bool { return !u.isSession(c) && !setsPresent(c) }
	return slices.ContainsFunc(changes, u.isSession) && !slices.ContainsFunc(changes, isWork)
}

// isAll reports whether a GET has done only upkeep, and then notes its route.
func (u *upkeep) isAll(k *Kept, a answer) bool {
	rest := slices.DeleteFunc(slices.Clone(k.Changes), func(c effect.Change) bool {
		return c.Expires && c.New != nil || notesTime(c) || u.isSession(c) || u.finder.Names(c) && effect.OnlyRenews(c)
	})
	// A cookie may be encrypted. But a new visitor who asks for nothing gets one row with it. That may also be a cart,
	// so it only spares the GETs.
	asksNothing := !strings.Contains(k.Path, "?") && !strings.Contains(k.Route, "{") && len(k.credentials()) == 0
	if asksNothing && len(a.cookies()) > 0 && len(k.Changes) == 1 && k.Changes[0].Old == nil && !k.Changes[0].Leaves() {
		u.ofVisitors[k.Changes[0].TableName()] = true
	}
	isWork := func(c effect.Change) bool { return !u.ofVisitors[c.TableName()] || counts(c) }
	if len(k.Changes) == 0 || slices.ContainsFunc(rest, isWork) {
		return false
	}
	if !slices.Contains(u.routes, k.Route) {
		u.routes = append(u.routes, k.Route)
	}
	return true
}

func (u *upkeep) notes() []string {
	const mostNamed = 3
	if len(u.routes) == 0 {
		return nil
	}
	names := strings.Join(u.routes[:min(len(u.routes), mostNamed)], ", ")
	if more := len(u.routes) - mostNamed; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return []string{"Not tested, since only a session, a cache or the time of a visit changed: " + names + "."}
}

// counts reports whether an update has changed a number that is no time. A number inside a document does not count,
// because a session may keep its page views there.
func counts(c effect.Change) bool {
	return c.Store != effect.Files && c.Old != nil && slices.ContainsFunc(delta.Of(c.Old, c.New), func(d delta.Delta) bool {
		return d.Path.Inner == "" && delta.IsDecimal(d.New) && !delta.IsTime(d.New)
	})
}

// notesTime reports whether an update has only moved times to the present. A first time, as in paid_at, is work.
func notesTime(c effect.Change) bool {
	return setsPresent(c) && !slices.ContainsFunc(delta.Of(c.Old, c.New), func(d delta.Delta) bool {
		_, wasTime := delta.Time(d.Old)
		return !wasTime
	})
}

// setsPresent reports whether an update has written nothing but the present time.
func setsPresent(c effect.Change) bool {
	const farthestZone = 15 * time.Hour
	return c.Old != nil && c.New != nil && !slices.ContainsFunc(delta.Of(c.Old, c.New), func(d delta.Delta) bool {
		at, _ := delta.Time(d.New) // the zero time is far away
		ago := time.Since(at).Abs()
		isNow := d.New != at.Format(time.DateOnly) && ago < farthestZone && (ago-ago.Round(15*time.Minute)).Abs() < time.Minute // in some zone
		return !isNow
	})
}

// workOf names the tables, stores and calls that some changes show, without any name that may be drawn.
func workOf(changes []effect.Change) []string {
	names := map[string]bool{}
	for _, c := range changes {
		switch {
		case c.Store == replay.Unread:
		case c.Store == effect.Files, c.Store.HoldsKeys():
			names[string(c.Store)] = true
		case c.Leaves():
			names[withDigit.ReplaceAllString(c.TableName(), "*")] = true
		default:
			names[digits.ReplaceAllString(c.TableName(), "*")] = true // a partition may have its month
		}
	}
	return slices.Sorted(maps.Keys(names))
}

var digits = regexp.MustCompile(`\d{2,}`)

// mainWorkOf leaves out what a request may do only now and then, unless it has done nothing else.
func mainWorkOf(changes []effect.Change) []string {
	main := slices.DeleteFunc(slices.Clone(changes), func(c effect.Change) bool {
		return c.Expires || c.Store == effect.Files || notesTime(c)
	})
	if len(main) == 0 {
		return workOf(changes)
	}
	return workOf(main)
}
