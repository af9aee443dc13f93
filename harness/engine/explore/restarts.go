package explore

import "time"

// This file keeps the time in which Idemstorm starts a process again out of the time limits of the service.

// AwaitRestart calls restart, which holds up the retry that follows some attempts. It notes the delay with the last
// attempt, so that neither Settle nor the judge counts it, and returns the delay.
func AwaitRestart(sent []Attempt, restart func()) time.Duration {
	began := time.Now()
	restart()
	took := time.Since(began)
	if took < retryPause || len(sent) == 0 { // the retry waits that long anyway
		return 0
	}
	sent[len(sent)-1].restart += took
	return took
}

// AskedFor is the time from the first attempt to the last answer, without the restarts in between.
func AskedFor(sent []Attempt) time.Duration {
	last := len(sent) - 1
	asked := time.Duration(sent[last].DoneNS - sent[0].SentNS)
	for _, a := range sent[:last] {
		asked -= a.restart
	}
	return asked
}

// NoteRestart tells a stage how long a process that had exited took to start again.
func NoteRestart(s *Stage, took time.Duration) { s.jobs.restarting.Add(int64(took)) }

// mostSkips ends a wait for a process that exits after each start.
const mostSkips = 5

// SkippingRestarts returns a function that moves some times forward by the restarts since its last call.
func SkippingRestarts(s *Stage, times ...*time.Time) func() { return s.jobs.skippingRestarts(times...) }

func (j *jobs) skippingRestarts(times ...*time.Time) func() {
	skipped, skips := j.restarting.Load(), 0
	return func() {
		took := j.restarting.Load() - skipped
		if took == 0 || skips == mostSkips {
			return
		}
		skipped += took
		skips++
		for _, t := range times {
			*t = t.Add(time.Duration(took))
		}
	}
}
