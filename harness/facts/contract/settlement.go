package contract

import "strconv"

// The statuses under which a history keeps what a consumer has done with a message. HTTP assigns none of them, and
// their classes say what they mean. A delivery that is lost has no status.
const (
	StatusAcknowledged = 291
	StatusDiscarded    = 292 // rejected, and no queue took it: it will not come again either, so its work must be done
	StatusDeadLettered = 491
	StatusReturned     = 591
)

var settlements = map[int]string{
	StatusAcknowledged: "acknowledged", StatusDiscarded: "discarded", StatusDeadLettered: "dead-lettered", StatusReturned: "requeued",
}

// IsSettlement reports whether a status stands for what a consumer has done with a message.
func IsSettlement(status int) bool { return settlements[status] != "" }

// StatusName is a status as people read it: 201, or "acknowledged".
func StatusName(status int) string {
	if IsSettlement(status) {
		return settlements[status]
	}
	return strconv.Itoa(status)
}
