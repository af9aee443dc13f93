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
		t := x.Bed.Target
		project := stacks.NewProject(testbed.InCopy(x.Bed, t.WorkDir()), testbed.InCopy(x.Bed, filepath.Dir(t.File())))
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
