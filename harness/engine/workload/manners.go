package workload

import (
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Manners are how clients misbehave while they send. The numbers are shares, 0 to 1, of the phase's operations that have a key and do not give up
// (see GiveUp); an operation has one of the manners at most. Its first attempt shows them, the later ones are sent in order.
type Manners struct {
	CutBody  float64  `yaml:"cut_body"`  // the client closes its connection in the middle of the body
	SlowBody SlowBody `yaml:"slow_body"` // the client sends its body in pieces
	Twin     float64  `yaml:"twin"`      // the client sends the request through two connections, the last byte of both at one instant
}

// SlowBody is a share of operations, and how long their bodies take.
type SlowBody struct {
	Share float64  `yaml:"share"`
	Over  Duration `yaml:"over"`
}

func (m Manners) sum() float64 { return m.CutBody + m.SlowBody.Share + m.Twin }

func (m Manners) validate(deadline Duration) error {
	err := first(
		within("manners.cut_body", m.CutBody, 0, 1),
		within("manners.slow_body.share", m.SlowBody.Share, 0, 1),
		within("manners.slow_body.over", m.SlowBody.Over, 0, deadline),
		within("manners.twin", m.Twin, 0, 1),
		must(m.SlowBody.Share == 0 || m.SlowBody.Over > 0, "manners.slow_body.over: it is missing, and slow_body.share is not 0"),
	)
	if err == nil && m.sum() > 1+1e-9 {
		err = errors.New("manners.twin: it and the other shares come to more than 1")
	}
	return err
}

// chooseManners decides how the client of an operation behaves: it may give up, or have one of the manners. It draws no random number that the phase does
// not need, so that older plans stay as they are.
func (b *builder) chooseManners(o *history.Operation) {
	if b.Impatient > 0 && b.rnd.Float64() < b.Impatient {
		o.GiveUpNS = 1 + b.rnd.Int64N(int64(b.GiveUp))
	}
	m := b.Manners
	if m.sum() == 0 || o.Key == "" || o.GiveUpNS > 0 {
		return
	}
	switch n := b.rnd.Float64(); {
	case n < m.CutBody:
		// Half of the bodies that end in a line break lack only that: the server gets complete JSON, and only Content-Length shows the cut.
		if size := len(o.Body); size > 0 && o.Body[size-1] == '\n' && b.rnd.IntN(2) == 0 {
			o.CutBody = 1
		} else if size > 0 {
			o.CutBody = 1 + b.rnd.Int64N(int64(size))
		}
	case n < m.CutBody+m.SlowBody.Share:
		o.SlowNS = int64(m.SlowBody.Over)
	case n < m.sum():
		o.Twin = true
	}
}

// ended adds a line break to a body, as many encoders do, if the phase cuts bodies.
func (b *builder) ended(body []byte) []byte {
	if b.Manners.CutBody == 0 {
		return body
	}
	return append(slices.Clip(body), '\n')
}
