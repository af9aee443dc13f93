package crashes

import "context"

// This file finds the process that a fault strikes, and kills or pauses it.

// struck is the number of the process that a kill strikes: that of the job that fails, or else the first server.
func (x *crashRun) struck() int {
	acting := x.Stage.ActingProcess()
	for n, p := range x.Gated {
		if p == acting {
			return n
		}
	}
	return 1
}

func (x *crashRun) killStruck(context.Context) error {
	n := x.struck()
	defer x.Gated[n].Forget()
	return x.ProcessAt(n).Kill()
}

func (x *crashRun) pauseStruck() error { return x.ProcessAt(x.struck()).Pause() }
