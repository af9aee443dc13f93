package explore

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Share is a part of a search, which another machine can play: the schedules that begin in certain ways. It also says how to play them.
type Share struct {
	Number int `json:"number"` // in its search, from 1
	Bound  int `json:"bound"`  // the highest number of preemptions, or schedule.Unbounded
	From   int `json:"from"`   // schedules with fewer preemptions were counted before

	// Without one of these, it is the whole search.
	Path   []*node    `json:"path,omitempty"`   // of a full search: the next schedule
	Fixed  int        `json:"fixed,omitempty"`  // the first moments of the path, at which other shares try the other choices
	Starts *prefixSet `json:"starts,omitempty"` // of a bounded search

	Known     Known         `json:"known"`
	Reduce    bool          `json:"reduce"`
	Symmetry  bool          `json:"symmetry"`
	KeepGoing bool          `json:"keep_going"`
	Shorten   bool          `json:"shorten"` // look for a shorter schedule if one breaks an invariant
	Within    time.Duration `json:"within_ns"`
	Schedules int           `json:"schedules"` // the same as a number; 0 for no limit
	Split     int           `json:"split"`     // into how many shares the rest is split that was not played within the limits
}

// Part is what a worker found in a share.
type Part struct {
	Number  int             `json:"number"`
	Result  schedule.Result `json:"result"`
	Rest    []Share         `json:"rest,omitempty"`
	Beyond  int             `json:"beyond,omitempty"` // schedules that are known to need more preemptions than the bound
	Known   Known           `json:"known"`
	Learned bool            `json:"learned,omitempty"` // Known has grown, so that the share may have left out too much
}

// Known is what requests are known to do. It decides which orders are left out, so all workers must know the same.
type Known struct {
	Touched schedule.Footprint `json:"touched"`
	NoPolls []string           `json:"no_polls,omitempty"` // steps that requests repeat without waiting for others
}

func (k Known) union(more Known) Known {
	return Known{k.Touched.Union(more.Touched), schedule.AddNew(slices.Clone(k.NoPolls), more.NoPolls...)}
}

func (k Known) includes(other Known) bool {
	return k.Touched.Includes(other.Touched) && len(schedule.AddNew(slices.Clone(k.NoPolls), other.NoPolls...)) == len(k.NoPolls)
}

// learner is a System that learns what requests do while it is explored.
type learner interface {
	// learn adds to what is known, and returns all of it.
	learn(Known) Known
}

func (s stageSystem) learn(more Known) Known {
	s.stage.mu.Lock()
	defer s.stage.mu.Unlock()
	all := Known{s.stage.seen, s.stage.noPolls}.union(more)
	s.stage.seen, s.stage.noPolls = all.Touched, all.NoPolls
	return all
}

// PlayShare plays a share on a system. classes are those of the actors.
func PlayShare(ctx context.Context, system System, share Share, classes []string) (part Part, err error) {
	part = Part{Number: share.Number, Known: share.Known}
	knows := func() {
		if l, learns := system.(learner); learns {
			part.Known = l.learn(share.Known)
			part.Learned = !share.Known.includes(part.Known)
		}
	}
	if knows(); part.Learned {
		return part, nil
	}
	s := newSearch(Options{
		Reduce: share.Reduce, Symmetry: share.Symmetry, KeepGoing: share.KeepGoing, Classes: classes, Preemptions: schedule.Unbounded, Schedules: share.Schedules,
	})
	s.system, s.share, s.from = system, true, share.From
	with := s.restore(share)
	done, err := s.all(ctx, with, share.Within)
	if knows(); err != nil || s.learned {
		part.Learned = part.Learned || s.learned
		return part, err
	}
	if s.noteDiverged(); s.found != nil {
		s.show(ctx, share.Shorten)
	}
	s.result.Took = time.Since(s.began)
	if part.Result = s.result; !done {
		part.Rest = with.rest(max(1, share.Split))
	}
	if b, bounds := with.(*bounded); bounds {
		part.Beyond = b.left()
	}
	return part, nil
}

// restore makes the strategy that plays a share.
func (s *search) restore(share Share) strategy {
	if share.Bound == schedule.Unbounded {
		return &fullSearch{opts: s.opts, path: share.Path, fixed: share.Fixed}
	}
	b := newBounded(s.opts)
	if b.limit, b.from = share.Bound, share.From; share.Starts != nil {
		b.begun, b.buckets = true, share.Starts.read()
	}
	return b
}

// prefixSet holds the prefixes of a bounded search as plain data. Most of them begin alike.
type prefixSet struct {
	Texts   []string `json:"texts"`   // of moments and steps
	Choices [][3]int `json:"choices"` // the number of the choice before, or -1, and the texts of moment and step
	Last    [][2]int `json:"last"`    // of each prefix: its last choice, and its preemptions
}

type prefixWriter struct {
	prefixSet
	texts   map[string]int
	choices map[*prefix]int
}

func (w *prefixWriter) text(of string) int {
	n, known := w.texts[of]
	if !known {
		n = len(w.Texts)
		w.Texts, w.texts[of] = append(w.Texts, of), n
	}
	return n
}

func (w *prefixWriter) choice(p *prefix) int {
	if p == nil {
		return -1
	}
	n, known := w.choices[p]
	if !known {
		written := [3]int{w.choice(p.before), w.text(p.choice.moment), w.text(p.choice.step)}
		n = len(w.Choices)
		w.Choices, w.choices[p] = append(w.Choices, written), n
	}
	return n
}

func (s *prefixSet) read() (buckets [][]*prefix) {
	choices := make([]*prefix, len(s.Choices))
	for i, c := range s.Choices {
		choices[i] = &prefix{choice: choice{s.Texts[c[1]], s.Texts[c[2]]}}
		if c[0] >= 0 {
			choices[i].before = choices[c[0]]
		}
	}
	for _, last := range s.Last {
		for len(buckets) <= last[1] {
			buckets = append(buckets, nil)
		}
		buckets[last[1]] = append(buckets[last[1]], choices[last[0]])
	}
	return buckets
}

// size is the number of schedules that are known to be in a share.
func (s Share) size() int {
	if s.Starts == nil {
		return 1
	}
	return len(s.Starts.Last)
}

// rest implements strategy.
func (b *bounded) rest(n int) (out []Share) {
	if !b.begun {
		return []Share{{Bound: b.limit, From: b.from}}
	}
	writers := make([]prefixWriter, n)
	next := 0
	add := func(p *prefix, preemptions int) {
		w := &writers[next%n]
		if next++; w.texts == nil {
			w.texts, w.choices = map[string]int{}, map[*prefix]int{}
		}
		w.Last = append(w.Last, [2]int{w.choice(p), preemptions})
	}
	add(b.at, b.level)
	for level := b.level; level <= b.limit && level < len(b.buckets); level++ {
		for _, p := range b.buckets[level] {
			add(p, level)
		}
		b.buckets[level] = nil
	}
	for i := range min(n, next) {
		out = append(out, Share{Bound: b.limit, From: b.from, Starts: &writers[i].prefixSet})
	}
	return out
}

// rest implements strategy. It splits at the first moment with another choice. There, all choices are tried, because the races that a share finds cannot add
// one to another share.
func (e *fullSearch) rest(n int) (out []Share) {
	for at := e.fixed; len(out) < n-1 && at < len(e.path)-1; at++ {
		node := e.path[at]
		if !node.Forced {
			node.Order = schedule.AddNew(node.Order, e.order(node, -1)...)
		}
		other := *node
		other.Order, other.Sleep = slices.Clone(node.Order), maps.Clone(node.Sleep)
		if other.next() {
			out = append(out, Share{Bound: schedule.Unbounded, Path: append(slices.Clone(e.path[:at]), &other), Fixed: at})
		}
		node.Order = node.Order[:node.At+1]
		e.fixed = at + 1
	}
	return append([]Share{{Bound: schedule.Unbounded, Path: e.path, Fixed: e.fixed}}, out...)
}
