package jobs

import (
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
)

// This file says which background work no schedule has ordered.

// UnorderedWork describes the work after the answers whose order was not explored.
func (c *Control) UnorderedWork() (lines []string) {
	switch ordered := c.stage.OrdersJobs(); {
	case c.found.unordered != "":
		return []string{c.found.unordered}
	case ordered && !c.paused() && len(c.stage.Jobs()) == 0 && c.work.Profile().Measured.LateEvidence && !c.ops.Pinned():
		return []string{"the service acts after it has answered, but not through a store that the target file names, so that work was not ordered"}
	case ordered:
		return c.idleConsumers()
	}
	for _, companion := range c.bed.Target.Companions {
		lines = append(lines, "the companion "+companion.Name+" works beside the requests, and the order of its statements was not explored")
	}
	if c.work.Profile().Effects == 0 {
		return lines
	}
	return append(lines, "the service acts after it has answered (effects_within), and not every order of the statements that it sends then was explored.\n"+
		"The rows were read after each schedule, when the stated time was over")
}

// idleConsumers names the consumers whose work was not seen. It may come after the acknowledgement.
func (c *Control) idleConsumers() (lines []string) {
	if c.work.Profile().Effects > 0 || len(c.bed.Attached().Unordered()) > 0 {
		return nil
	}
	for _, job := range c.stage.Jobs() {
		if job.Consumes && job.Works && !job.Saves {
			lines = append(lines, "no work followed a message of "+job.Queue+" within a second of its acknowledgement. "+
				"Write how long it takes, such as effects_within: 5s")
		}
	}
	return lines
}

// UnseenJobs says if the jobs of a library touch nothing that the test follows. A second run of one would not show.
func (c *Control) UnseenJobs() []string {
	if name := c.bed.Attached().Jobs.Names(); name != "" && !c.paused() {
		return []string{"whether a job of " + name + " runs twice, since no job changed a store or called another service"}
	}
	return nil
}

// SerialJobs says if the jobs of requests that ran Together have not raced, or only for some places.
func (c *Control) SerialJobs(raced []string) []string {
	switch {
	case !c.paused():
		return nil
	case len(raced) > 0:
		return []string{"what the jobs of two different requests do at once, apart from their changes to " + strings.Join(raced, " and ")}
	}
	return []string{"the jobs of two different requests at once: the test ran them one after the other"}
}

// MayWork reports whether a job may do the work that requests leave. One whose single step does it all looks idle.
func (c *Control) MayWork(job *explore.Job) bool {
	return job.Works || c.work.Profile().Effects > 0 && !c.paused()
}
