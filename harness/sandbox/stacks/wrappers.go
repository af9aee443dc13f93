package stacks

import (
	"fmt"
	"maps"
)

// Sent is the stack of a step.
type Sent struct {
	Form   string // equal for steps that differ only in their values
	Frames []Frame
}

// SkipWrappers drops the innermost frames that only pass on the statements of their callers, as the line
// pool.query(sql) in a function query(sql) does. A line that sends the same statements for each caller stays.
func SkipWrappers(steps []Sent) {
	for skipped := true; skipped; {
		skipped = false
		wrappers := findWrappers(steps)
		for i, s := range steps {
			if len(s.Frames) > 1 && wrappers[s.Frames[0]] {
				steps[i].Frames, skipped = s.Frames[1:], true
			}
		}
	}
}

func findWrappers(steps []Sent) map[Frame]bool {
	type use struct {
		line    Frame
		callers string
	}
	forms := map[use]map[string]bool{}
	for _, s := range steps {
		if len(s.Frames) < 2 {
			continue
		}
		u := use{s.Frames[0], fmt.Sprint(s.Frames[1:])}
		if forms[u] == nil {
			forms[u] = map[string]bool{}
		}
		forms[u][s.Form] = true
	}
	wrappers, seen := map[Frame]bool{}, map[Frame]map[string]bool{}
	for u, sent := range forms {
		if other := seen[u.line]; other != nil && !maps.Equal(other, sent) {
			wrappers[u.line] = true
		}
		seen[u.line] = sent
	}
	return wrappers
}
