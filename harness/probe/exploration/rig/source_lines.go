package rig

import (
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/sandbox/stacks"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// offerSourceLines tells the stage how to read the stacks of the service.
func (x *system) offerSourceLines() {
	if preloads := testbed.Stacks(x.Bed); preloads != nil {
		project := stacks.NewProject(x.Bed.Target.WorkDir(), filepath.Dir(x.Bed.Target.File()))
		explore.FindSourceLines(x.Stage, explore.SourceLines{
			Preloads: preloads, Project: project, Groups: x.processGroups, Announce: x.tellBeforeLines,
		})
	}
}

func (x *system) processGroups() map[*explore.Process]int {
	groups := map[*explore.Process]int{}
	for number, group := range testbed.ProcessGroups(x.Bed) {
		if p := x.Gated[number]; p != nil {
			groups[p] = group
		}
	}
	return groups
}
