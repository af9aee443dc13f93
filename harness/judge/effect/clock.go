package effect

import "time"

const day = 24 * 60 * 60 // seconds

// clock is the time from the start of a testbed to the end of a window, in seconds since 1970.
type clock struct{ from, to float64 }

func newClock(from, to time.Time) clock {
	return clock{float64(from.Unix() - 1), float64(to.Unix() + 2)} // stores round times to seconds
}

func seconds(t time.Time) float64 { return float64(t.UnixMicro()) / 1e6 }

// unit is how many seconds 1 stands for, if a value can be a time; otherwise 0. A number can if it counts seconds, or
// their thousandths and so on, from 1970 to between now and a deadline in a good year.
func (c clock) unit(s scalar) float64 {
	switch {
	case s.Time:
		return day
	case s.N == nil:
		return 0
	}
	n := float(s.N)
	for _, unit := range []float64{1, 1e-3, 1e-6, 1e-9} {
		if n*unit >= c.from && n*unit <= c.to+400*day {
			return unit
		}
	}
	return 0
}

// says reports whether a value is a time within the span.
func (c clock) says(s scalar) bool {
	unit := c.unit(s)
	return unit != 0 && float(s.N)*unit >= c.from && float(s.N)*unit <= c.to
}

// explains reports whether a value can have followed the clock: it says now, or it has moved on by no more than the
// time that has passed.
func (c clock) explains(was, is scalar) bool {
	unit := c.unit(is)
	if unit == 0 {
		return false
	}
	if c.says(is) {
		return true
	}
	if was.N == nil || was.N.Sign() == 0 && !is.Time { // a deadline was set
		return true
	}
	const overtaken = 1 // seconds by which a transaction that began earlier may set it back
	by := (float(is.N) - float(was.N)) * unit
	return by >= -overtaken && by <= c.to-c.from
}

// overtakes reports whether a time can have been set back by an attempt that read the clock earlier, and wrote later.
func (c clock) overtakes(was, is scalar) bool {
	unit := c.unit(is)
	back := (float(was.N) - float(is.N)) * unit
	return back > 0 && back <= c.to-c.from
}

// renews reports whether a deadline that had passed got a new one.
func (c clock) renews(was, is scalar) bool {
	unit := c.unit(is)
	return unit != 0 && float(was.N)*unit <= c.to && float(is.N)*unit >= c.from
}

// KeyExpiry is the column of a key whose time to live was made longer, while its value stayed as it was.
const KeyExpiry = "key_expires_at"
