package payment

import (
	"errors"
	"fmt"
)

// Behaviour says how the provider treats calls to POST /v1/charges. With the zero value
// it answers at once, never fails, and deduplicates by key.
type Behaviour struct {
	// DelayMillis is how long a call takes before the charge is made, in milliseconds.
	DelayMillis int64 `json:"delay_ms"`
	// ReplyDelayMillis is how long the reply takes once the charge is made, in milliseconds.
	ReplyDelayMillis int64 `json:"reply_delay_ms"`
	// FailEvery makes every n-th call since the last change of behaviour fail with 500; 0: none.
	FailEvery int `json:"fail_every"`
	// FailRate is the share of calls, 0 to 1, that fail with 500. Seed decides which.
	FailRate float64 `json:"fail_rate"`
	Seed     uint64  `json:"seed"`
	// FailAfterActing makes a failing call charge first, so that the error hides a charge.
	FailAfterActing bool `json:"fail_after_acting"`
	// Reply takes the place of the error 500 that failing calls get.
	Reply Reply `json:"reply"`
	// NoDedup ignores keys: every call makes a charge.
	NoDedup bool `json:"no_dedup"`
}

// Reply is anything that the provider, or a gateway before it, may answer.
type Reply struct {
	Status      int    `json:"status"`
	ContentType string `json:"content_type"`
	Body        string `json:"body"`
}

func (b Behaviour) validate() error {
	switch {
	case b.DelayMillis < 0:
		return fmt.Errorf("delay_ms must not be negative, got %d", b.DelayMillis)
	case b.ReplyDelayMillis < 0:
		return fmt.Errorf("reply_delay_ms must not be negative, got %d", b.ReplyDelayMillis)
	case b.FailEvery < 0:
		return fmt.Errorf("fail_every must not be negative, got %d", b.FailEvery)
	case !(b.FailRate >= 0 && b.FailRate <= 1): // also refuses NaN
		return fmt.Errorf("fail_rate must lie between 0 and 1, got %v", b.FailRate)
	case b.Reply != (Reply{}) && (b.Reply.Status < 200 || b.Reply.Status > 599):
		return fmt.Errorf("reply.status must lie between 200 and 599, got %d", b.Reply.Status)
	case b.FailEvery > 0 && b.FailRate > 0:
		return errors.New("fail_every and fail_rate exclude one another")
	}
	return nil
}
