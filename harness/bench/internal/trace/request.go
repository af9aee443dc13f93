package trace

import (
	"slices"
	"strings"
	"time"
)

// Request is one request, or one group of duplicates, with its steps in the order of their start.
type Request struct {
	Sent, Done time.Time
	Steps      []Step
}

// During returns the request that was under way for some time. steps are in the order of their start.
func During(steps []Step, sent, done time.Time) Request {
	from := func(t time.Time) int {
		i, _ := slices.BinarySearchFunc(steps, t, func(s Step, t time.Time) int { return s.Start.Compare(t) })
		return i
	}
	return Request{sent, done, steps[from(sent):from(done)]}
}

// transactions groups the places of steps by their transaction. A step outside of one stands alone.
func transactions(steps []Step) (all [][]int) {
	open := map[Conn]int{}
	for i, s := range steps {
		at, found := open[s.Conn]
		if !found {
			at, all = len(all), append(all, nil)
		}
		all[at] = append(all[at], i)
		if open[s.Conn] = at; !s.InTx {
			delete(open, s.Conn)
		}
	}
	return all
}

func signature(steps []Step, transaction []int) string {
	var b strings.Builder
	for _, i := range transaction {
		b.WriteString(steps[i].Store + " " + steps[i].Text + "\n")
	}
	return b.String()
}

// WithoutBackground removes the transactions that begin like one that the service sends while it is idle. A worker that finds a job goes on
// where the idle one ends.
func WithoutBackground(steps, idle []Step) (own []Step) {
	var background []string
	for _, t := range transactions(idle) {
		if len(t) > 2 { // it is more than its beginning and its end
			t = t[:len(t)-1]
		}
		if s := signature(idle, t); !slices.Contains(background, s) {
			background = append(background, s)
		}
	}
	drop := make([]bool, len(steps))
	for _, t := range transactions(steps) {
		whole := signature(steps, t)
		if slices.ContainsFunc(background, func(begin string) bool { return strings.HasPrefix(whole, begin) }) {
			for _, i := range t {
				drop[i] = true
			}
		}
	}
	for i, s := range steps {
		if !drop[i] {
			own = append(own, s)
		}
	}
	return own
}

// roundTrips counts the steps that were not sent behind another one in a pipeline.
func (r Request) roundTrips() (n int) {
	busy := map[Conn]time.Time{}
	for _, s := range r.Steps {
		if !s.Start.Before(busy[s.Conn]) {
			n++
		}
		busy[s.Conn] = s.End
	}
	return n
}

// commits counts the SQL transactions that changed rows and were committed.
func (r Request) commits() (n int) {
	for _, t := range transactions(r.Steps) {
		last := r.Steps[t[len(t)-1]]
		wrote := slices.ContainsFunc(t, func(i int) bool { return r.Steps[i].writes() })
		if last.isSQL() && wrote && !last.InTx && !last.Undone {
			n++
		}
	}
	return n
}

// outside is the time in which no step ran.
func (r Request) outside() (idle time.Duration) {
	until := r.Sent
	for _, s := range r.Steps {
		idle += max(0, s.Start.Sub(until))
		if s.End.After(until) {
			until = s.End
		}
	}
	return idle + max(0, r.Done.Sub(until))
}

// identified returns the steps by their IDs.
func (r Request) identified() map[ID]Step {
	seen, steps := identifier{}, make(map[ID]Step, len(r.Steps))
	for _, s := range r.Steps {
		steps[seen.next(s)] = s
	}
	return steps
}
