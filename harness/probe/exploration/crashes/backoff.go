package crashes

import "time"

// The client of a broker may double its pause after each error, and never shorten it again, as KafkaJS does. Each crash
// point would then wait for the faults of all earlier ones. A new process has the shortest pause.

// backoff has the durations of the last two crash points.
type backoff struct {
	began        time.Time // the current one
	last, before time.Duration
}

// grows reports whether the next crash point would probably take longer than a start of the consumer.
func (b backoff) grows(start time.Duration) bool {
	return b.before > 0 && b.last > start+time.Second/2 && 2*b.last > 3*b.before
}

// endBackoff lets the keeper start a consumer again whose pauses grow. It does so only when all keys are judged. Call
// the result when the next crash point begins.
func (x *crashRun) endBackoff() (begins func()) {
	b := &x.backoff
	if !b.began.IsZero() {
		b.last, b.before = time.Since(b.began), b.last
	}
	judged := x.Observer.Active() && x.parked == 0
	if x.Bed.Target.Consumes() && x.Stage.ActingProcess() == nil && judged && b.grows(x.Bed.StartTook()) {
		x.Keeper.Suspect(1)
	}
	return func() { b.began = time.Now() }
}
