package flow

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// A service may answer an event first, and make its call a second later. That call then lies in a later step, or in no
// step. This file counts such calls, since their time does not tell which event has caused them.

// IsSilent reports whether the step is an event that has shown no work, apart from a claim that expires.
func (s Step) IsSilent() bool {
	return s.Type != "" && !slices.ContainsFunc(s.Changes, func(c effect.Change) bool { return !c.Expires })
}

// leavesNoRow reports whether the step is an event that has made at most claims and calls.
func (s Step) leavesNoRow() bool {
	return s.Type != "" && !slices.ContainsFunc(s.Changes, func(c effect.Change) bool { return !c.Expires && !c.Leaves() })
}

// latePairs lists the events of one route that have two types and no row, and of which at least one is silent.
func latePairs(steps []Step) (pairs [][2]Step) {
	const mostEvents = 100 // the last ones are compared
	events := slices.DeleteFunc(slices.Clone(steps), func(s Step) bool { return !s.leavesNoRow() })
	events = events[max(0, len(events)-mostEvents):]
	for i, first := range events {
		for _, second := range events[i+1:] {
			if first.Route == second.Route && first.Type != second.Type && (first.IsSilent() || second.IsSilent()) {
				pairs = append(pairs, [2]Step{first, second})
			}
		}
	}
	return pairs
}

// AwaitsCall reports whether a further call may still show that two events send the same. Two events without any change
// are taken to be ignored.
func AwaitsCall(steps []Step) bool {
	hasBegun := func(pair [2]Step) bool { return len(pair[0].Changes)+len(pair[1].Changes) > 0 }
	return slices.ContainsFunc(latePairs(steps), hasBegun) && len(findInLateCalls(steps)) == 0
}

// findInLateCalls finds a call that came more often than the events of one type explain. An example is two equal calls
// about t17, after one message and one mention of t17.
func findInLateCalls(steps []Step) (found []Twice) {
	pairs := latePairs(steps)
	counts := map[[2]string]int{}
	var repeated []effect.Change
	for _, step := range steps {
		for _, c := range slices.Concat(step.Changes, step.Late) {
			if !isKeylessCall(c) {
				continue
			}
			call := [2]string{c.TableName(), string(c.New)}
			counts[call]++
			if counts[call] == 2 {
				repeated = append(repeated, c)
			}
		}
	}
	for _, c := range repeated {
		for _, pair := range pairs {
			id := commonID(string(c.New), pair[0], pair[1])
			if id != "" && counts[[2]string{c.TableName(), string(c.New)}] > mostOfOneType(steps, id) {
				found = append(found, sentTwice(c, id, pair[0], pair[1]))
				break
			}
		}
	}
	return found
}

// mostOfOneType is the largest number of steps that have an id, and that share their route and their type.
func mostOfOneType(steps []Step, id string) (most int) {
	counts := map[[2]string]int{}
	for _, s := range steps {
		if slices.Contains(word.FindAllString(s.Request, -1), id) {
			kind := [2]string{s.Route, s.Type}
			counts[kind]++
			most = max(most, counts[kind])
		}
	}
	return most
}
