package redisstore

import (
	"context"
	"strconv"
	"time"
)

// deadline is when a key expires. It is zero for a key that does not.
type deadline struct {
	at       time.Time
	setAfter time.Time // zero if it is not known when the service has set it, as after a rewind
}

// rounding is that of a time to live in whole seconds.
const rounding = 2 * time.Second

// next takes the milliseconds that a key has left, and a time since which it was written.
func (d deadline) next(left int64, since time.Time) deadline {
	if left < 0 {
		return deadline{}
	}
	now := deadline{time.Now().Add(time.Duration(left) * time.Millisecond), since}
	switch moved := now.at.Sub(d.at); {
	case moved < -rounding:
		now.setAfter = time.Time{}
	case moved < rounding:
		now.setAfter = d.setAfter
	}
	return now
}

// prolongs reports whether a deadline has moved by more than the time since it was set. A renewal does not do that.
func (d deadline) prolongs(before deadline) bool {
	return !before.setAfter.IsZero() && d.at.Sub(before.at) > time.Since(before.setAfter)+rounding
}

func (d deadline) String() string { return d.at.UTC().Format("2006-01-02T15:04:05.000Z") }

// started is zero if the server does not say.
func (s *redisServer) started(ctx context.Context) time.Time {
	seconds, err := strconv.Atoi(s.client.InfoMap(ctx, "server").Item("Server", "uptime_in_seconds"))
	if err != nil {
		return time.Time{}
	}
	return time.Now().Add(-time.Duration(seconds+1) * time.Second)
}
