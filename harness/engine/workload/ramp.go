package workload

import (
	"cmp"
	"math"
)

// Arrived is the number of arrivals of an open loop.
func Arrived(p Phase) float64 {
	return (p.Rate + cmp.Or(p.RampTo, p.Rate)) / 2 * p.For.Std().Seconds()
}

// withHighestRate returns an open loop with another rate. A ramp keeps its shape, and gets that rate at its higher end.
func (p Phase) withHighestRate(rate float64) Phase {
	if p.RampTo > p.Rate {
		p.Rate, p.RampTo = rate*p.Rate/p.RampTo, rate
	} else if p.RampTo > 0 {
		p.Rate, p.RampTo = rate, rate*p.RampTo/p.Rate
	} else {
		p.Rate = rate
	}
	return p
}

// ramp is a rate that changes evenly with time.
type ramp struct{ from, to float64 }

// timeOf is the share of the ramp's time in which a share of its arrivals has come. The square of the rate grows evenly
// with the arrivals, and they are the time multiplied by the mean rate so far.
func (r ramp) timeOf(arrived float64) float64 {
	rate := math.Sqrt(r.from*r.from + arrived*(r.to*r.to-r.from*r.from))
	return arrived * (r.from + r.to) / (r.from + rate)
}
