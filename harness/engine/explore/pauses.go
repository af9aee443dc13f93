package explore

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

// pauses says how long a request has paused after each of its steps, by form, if it works on after its answer. Silence
// after a step means the end of the request only if it is much longer than that pause. "" stands for no step yet.
type pauses map[string]time.Duration

// pausedRequest is a request whose step is usually followed by a pause, and then by another step.
type pausedRequest struct {
	process *Process
	next    string    // form of that step
	stated  time.Time // until which the target file lets it work
	latest  time.Time // until which that step may come on a busy machine
}

// notePause notes the end of a step of a request, and learns from those of FindJobs. The caller holds mu.
func (j *jobs) notePause(p *Process, s sighting, e step.Ending, now time.Time) {
	switch {
	case !j.finding:
		j.followPause(p, s.form, e.Failed || s.neutral, now)
	case p == j.probed && !s.neutral && !j.idleForms[s.form]:
		if j.answered {
			j.pauses[j.lastForm] = max(j.pauses[j.lastForm], now.Sub(j.lastRequest))
			j.afterPause[j.lastForm] = s.form
		}
		if _, known := j.pauses[s.form]; !known {
			j.pauses[s.form] = 0
		}
		j.lastForm = s.form
	}
}

// followPause notes until when a request may go on after a step. The margin for a busy machine ends when the step that
// usually follows has come. Steps do not show their request, so each ends the pause that began first.
func (j *jobs) followPause(p *Process, form string, unusual bool, now time.Time) {
	j.resting = slices.DeleteFunc(j.resting, func(r pausedRequest) bool { return now.After(r.latest) })
	ended := slices.IndexFunc(j.resting, func(r pausedRequest) bool { return r.process == p && r.next == form })
	if ended >= 0 && !unusual {
		j.keepBusy(j.resting[ended].stated)
		j.resting = slices.Delete(j.resting, ended, ended+1)
	}
	silence := j.silenceAfter(form, unusual)
	if next, known := j.afterPause[form]; known && !unusual && silence > j.within {
		j.resting = append(j.resting, pausedRequest{p, next, now.Add(j.within), now.Add(silence)})
		return
	}
	j.keepBusy(now.Add(silence))
}

func (j *jobs) keepBusy(until time.Time) {
	if until.After(j.busyUntil) {
		j.busyUntil = until
	}
}

// silenceAfter is how long no step must follow one for its request to be over. unusual steps may lead anywhere. It reads
// only findings, so it needs no lock after FindJobs.
func (j *jobs) silenceAfter(form string, unusual bool) time.Duration {
	longest := 2*j.tail + actsWithin
	pause, known := j.pauses[form]
	if _, pausesFirst := j.pauses[""]; unusual || !known || pausesFirst {
		return longest
	}
	return min(longest, max(afterInner, 2*pause+actsWithin))
}

// requestsAreOver reports whether no request works on after its answer. The caller holds mu.
func (j *jobs) requestsAreOver() bool {
	if _, pausesFirst := j.pauses[""]; pausesFirst { // no step shows that such a request has begun
		return j.tail == 0 || time.Since(j.lastRequest) > 2*j.tail+actsWithin
	}
	now := time.Now()
	busy := now.Before(j.busyUntil) || slices.ContainsFunc(j.resting, func(r pausedRequest) bool { return now.Before(r.latest) })
	return j.tail == 0 || !busy && time.Since(j.lastRequest) > min(afterInner, 2*j.tail+actsWithin)
}

// silenceAfter is how long an actor that has its answer must send no step to be done.
func (s *Stage) silenceAfter(a *actorState) time.Duration {
	if s.jobs.tail == 0 {
		return s.after
	}
	return min(s.after, s.jobs.silenceAfter(a.endedForm, a.endedForm == ""))
}
