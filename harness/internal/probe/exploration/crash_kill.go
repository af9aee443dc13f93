package exploration

import "context"

// This file has the faults that strike a process.

// struck is the number of the process that a kill strikes: that of the job that fails, or else the first server.
func (x *system) struck() int {
	acting := x.stage.ActingProcess()
	for n, p := range x.gated {
		if p == acting {
			return n
		}
	}
	return 1
}

func (x *system) killStruck(context.Context) error {
	n := x.struck()
	defer x.gated[n].Forget()
	return x.processAt(n).Kill()
}

func (x *system) pauseStruck() error { return x.processAt(x.struck()).Pause() }
