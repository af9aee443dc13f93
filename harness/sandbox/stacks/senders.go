package stacks

import (
	"fmt"
	"slices"
)

// Step is a statement, a command or a call that has ended.
type Step struct {
	Name        string // unique in its schedule
	Actor, Conn int
}

// senders matches the steps of one process group with its calls.
type senders struct {
	idle    map[string][]Frame     // the stacks before the first request, by call.ID
	look    int                    // counts the looks
	waiting map[string]waitingCall // at the last look, by ID and frames
	open    map[Step]int           // the steps after which no call has returned, with the look that saw their end
	found   map[string][]Frame     // by Step.Name
}

type waitingCall struct {
	frames []Frame
	since  int // the first look that saw the call
}

func newSenders(idle []call) *senders {
	s := &senders{idle: map[string][]Frame{}, open: map[Step]int{}, found: map[string][]Frame{}}
	for _, c := range idle {
		s.idle[c.ID] = c.Frames
	}
	return s
}

// observe takes two readings of one moment, and the steps that have ended since the moment before.
func (s *senders) observe(first, second []call, ended []Step) {
	returned := s.advance(s.index(first), s.index(second))
	if len(ended) != 1 {
		return
	}
	step := ended[0]
	if len(returned) == 0 {
		s.open[step] = s.look
		return
	}
	// An older call has waited for the sender, as a handler does for its goroutine.
	slices.SortFunc(returned, func(a, b waitingCall) int { return b.since - a.since })
	sender := returned[0]
	isClear := len(returned) == 1 || returned[1].since < sender.since
	if isClear {
		s.found[step.Name] = sender.frames
	}
	// One line may send several steps: order.save() sends BEGIN, INSERT and COMMIT.
	for earlier, look := range s.open {
		if earlier.Actor != step.Actor || earlier.Conn != step.Conn {
			continue
		}
		if isClear && sender.since < look {
			s.found[earlier.Name] = sender.frames
		}
		delete(s.open, earlier)
	}
}

// leavesBetween reports whether a call that has waited is only in the first of two readings.
func (s *senders) leavesBetween(first, second []call) bool {
	before, after := s.index(first), s.index(second)
	for key := range s.waiting {
		if before[key] != nil && after[key] == nil {
			return true
		}
	}
	return false
}

// advance returns the calls that have waited, and are in neither reading. A call begins to wait when both readings have
// it, so a busy thread in the background is no sender.
func (s *senders) advance(first, second map[string][]Frame) (returned []waitingCall) {
	s.look++
	waiting := map[string]waitingCall{}
	for key, frames := range second {
		if first[key] != nil {
			waiting[key] = waitingCall{frames, s.look}
		}
	}
	for key, c := range s.waiting {
		switch {
		case second[key] != nil:
			waiting[key] = c
		case first[key] == nil:
			returned = append(returned, c)
		}
	}
	s.waiting = waiting
	return returned
}

// index drops the outer frames that a thread had while it was idle, such as the line app.run().
func (s *senders) index(calls []call) map[string][]Frame {
	byKey := map[string][]Frame{}
	for _, c := range calls {
		frames, idle := c.Frames, s.idle[c.ID]
		for len(frames) > 0 && len(idle) > 0 && frames[len(frames)-1] == idle[len(idle)-1] {
			frames, idle = frames[:len(frames)-1], idle[:len(idle)-1]
		}
		if len(frames) > 0 {
			byKey[fmt.Sprint(c.ID, frames)] = frames
		}
	}
	return byKey
}
