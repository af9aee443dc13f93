package progress

import (
	"math"
	"time"

	"github.com/idemstorm/idemstorm/reports/wording"
)

// Follow shows the answers a second, their p99 and the errors so far beside the phases that begin from now on. left is the
// time that a phase still takes, where its average rate would mislead. A time of 0 is not known. Both functions are called
// from one goroutine at a time, and nil ends that. Follow belongs to the owner of the Progress.
func (p *Progress) Follow(read func() (perSecond float64, p99 time.Duration, errors int64), left func() time.Duration) {
	if read == nil {
		p.figures = nil
		return
	}
	p.figures = new(func() readout {
		perSecond, p99, errors := read()
		slow := wording.Dash
		if p99 > 0 {
			slow = wording.Duration(p99)
		}
		return readout{wording.Count(int64(math.Round(perSecond))) + "/s, p99 " + slow + ", " + wording.Plural(errors, "error", "errors"), left()}
	})
}

// readout is what Follow adds to a phase.
type readout struct {
	text string
	left time.Duration
}

func (l *lines) showFigures(f readout) { l.figures = readout{"; " + f.text, f.left} }

func (b *barDisplay) showFigures(f readout) { b.figures.Store(&f) }

func (*events) showFigures(readout) {}

func (noDisplay) showFigures(readout) {}
