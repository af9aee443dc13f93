package scenarios

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
)

// Pace is what the requests of a scenario depend on, beside the seed. The zero value leaves a scenario as it is.
type Pace struct {
	Request time.Duration // of one fresh request that runs alone
	Setup   time.Duration // of all setup requests for one key
	Effects int           // durable effects of one request; 0 if they were not counted
}

// A service within these bounds gets the scenarios as they are written.
const (
	quick      = 30 * time.Millisecond
	fewEffects = 18
)

// Bounds that keep a fitted scenario valid.
const (
	slowest     = 30 * time.Second
	mostEffects = 500
)

// Rounded is a measured pace as a command names it.
func (p Pace) Rounded() Pace {
	if p.Request <= quick && p.Setup <= quick && p.Effects <= fewEffects {
		return Pace{}
	}
	return p.roundedUp()
}

// PaceFor is Rounded for a scenario whose arrivals may be too many even for a quick service.
func (s Scenario) PaceFor(measured Pace) Pace {
	overloads := func(ph workload.Phase) bool { return ph.RampTo == 0 && ph.Rate*measured.Request.Seconds() > 1 }
	if slices.ContainsFunc(s.Workload.Phases, overloads) {
		return measured.roundedUp()
	}
	return measured.Rounded()
}

func (p Pace) roundedUp() Pace {
	const step = 10 * time.Millisecond
	up := func(d time.Duration) time.Duration { return min((d + step - 1).Truncate(step), slowest) }
	return Pace{Request: max(up(p.Request), step), Setup: up(p.Setup), Effects: min(p.Effects, mostEffects)}
}

// String is what ParsePace reads.
func (p Pace) String() string {
	if p == (Pace{}) {
		return "none"
	}
	text := "request=" + p.Request.String()
	if p.Setup > 0 {
		text += ",setup=" + p.Setup.String()
	}
	if p.Effects > 0 {
		text += ",effects=" + strconv.Itoa(p.Effects)
	}
	return text
}

// ParsePace reads "none", or a text such as request=200ms,setup=1s,effects=8.
func ParsePace(text string) (p Pace, err error) {
	if text == "none" {
		return p, nil
	}
	known := true
	for part := range strings.SplitSeq(text, ",") {
		switch name, value, _ := strings.Cut(part, "="); name {
		case "request":
			p.Request, err = time.ParseDuration(value)
		case "setup":
			p.Setup, err = time.ParseDuration(value)
		case "effects":
			p.Effects, err = strconv.Atoi(value)
		default:
			known = false
		}
		known = known && err == nil
	}
	inRange := p.Request > 0 && min(p.Setup, time.Duration(p.Effects)) >= 0 && max(p.Request, p.Setup) <= slowest
	if !known || !inRange || p.Effects > mostEffects {
		return Pace{}, fmt.Errorf("%q is no pace; write none, or one such as request=200ms,setup=1s,effects=8 (at most %v and %d effects)",
			text, slowest, mostEffects)
	}
	return p, nil
}
