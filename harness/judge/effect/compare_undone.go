package effect

import "math"

// noteUndone adds to a loss how many operations it takes to explain it.
func (c *comparer) noteUndone(a aspect, found *mismatch) {
	for i, d := range c.result.Differences {
		if d.Place == a.Place && !d.More {
			c.result.Differences[i].Undone = max(d.Undone, c.leastUndone(a, found))
		}
	}
}

// leastUndone is 0 if the controls do not show how much one operation does.
func (c *comparer) leastUndone(a aspect, found *mismatch) int {
	if c.got.Mixed || c.got.Done == 0 || found.suspected || found.isMore() {
		return 0
	}
	fresh := talliesOf(c.controls.fresh, a)
	var lack, step float64
	switch {
	case !found.writes && fresh.constant() && fresh[0].nonzero():
		lack = math.Abs(float(found.want) - float(found.got))
		step = max(math.Abs(float(&fresh[0].net)), math.Abs(float(found.want))/float64(c.got.Done))
	case c.tables.showsWrites[a.Table] && fresh.sameWrites():
		step = float64(fresh[0].writes())
		lack = step*float64(c.got.Done) - float64(c.got.of(a).writes())
	default:
		return 0
	}
	return max(0, int(math.Round(lack/step)))
}
