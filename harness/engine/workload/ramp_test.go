package workload

import (
	"math"
	"strings"
	"testing"
	"time"
)

func TestARampChangesItsRateEvenly(t *testing.T) {
	for _, c := range []struct {
		from, to  float64
		arrivals  Arrivals
		tolerance float64
	}{{100, 500, Constant, 1}, {500, 100, Constant, 1}, {300, 300, Constant, 1}, {100, 500, Poisson, 70}} {
		ph := Phase{Name: "up", Shape: "traffic", Loop: Open, Rate: c.from, RampTo: c.to, For: Duration(4 * time.Second), Arrivals: c.arrivals, Mix: map[string]int{"order": 1}}
		ops := build(t, input(1, ph))
		var got [4]float64
		for i, o := range ops {
			if i > 0 && o.DueNS < ops[i-1].DueNS {
				t.Fatalf("%+v: operation %d is due before the one before it", c, o.ID)
			}
			got[o.DueNS/int64(time.Second)]++
		}
		for second, n := range got {
			if want := c.from + (c.to-c.from)*(float64(second)+0.5)/4; math.Abs(n-want) > c.tolerance || len(ops) != 1200 {
				t.Errorf("%+v: %v of %d in second %d, want %v of 1200", c, n, len(ops), second, want)
			}
		}
	}
}

func TestAnotherRateIsTheTopOfARamp(t *testing.T) {
	spec := Spec{Phases: []Phase{{Loop: Open, Rate: 10, RampTo: 100}, {Loop: Open, Rate: 100, RampTo: 10}, {Loop: Open, Rate: 10}}}
	for i, want := range [][2]float64{{50, 500}, {500, 50}, {500, 0}} {
		if got := spec.WithLoad(0, 500).Phases[i]; [2]float64{got.Rate, got.RampTo} != want {
			t.Errorf("phase %d goes from %v to %v, want %v", i, got.Rate, got.RampTo, want)
		}
	}
}

func TestARampThatCannotBePlannedIsRefused(t *testing.T) {
	for want, ph := range map[string]Phase{
		"ramp_to: a ramp needs loop: open": {Keys: 3, RampTo: 5},
		"ramp_to: -1":                      {Loop: Open, Rate: 1, RampTo: -1, For: Duration(time.Second)},
		"rate: an open loop needs one":     {Loop: Open, RampTo: 5, For: Duration(time.Second)},
		"operations, more than":            {Loop: Open, Rate: 1, RampTo: 1e6, For: Duration(time.Hour)},
	} {
		ph.Name, ph.Shape = "up", "traffic"
		if err := (Spec{Phases: []Phase{ph}}).Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
