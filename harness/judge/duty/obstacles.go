package duty

import "slices"

// Obstacle is a fact about a service for which no stage can do a duty.
type Obstacle string

// The obstacles.
const (
	Delivered  Obstacle = "delivered"
	Restarts   Obstacle = "restarts"
	Stepless   Obstacle = "stepless"
	OneMessage Obstacle = "one-message"
	OneCopy    Obstacle = "one-copy"
	NoProgram  Obstacle = "no-program"
	NoRival    Obstacle = "no-rival"
	NotDue     Obstacle = "not-due"
)

// obstacles says which duty each one blocks, and why.
var obstacles = []struct {
	is     Obstacle
	blocks Kind
	why    string
}{
	{Delivered, Takeover, "no stage holds a delivery for so long"},
	{Restarts, Pair, "the service remembers requests in its memory, so two orders cannot be compared"},
	{Stepless, Pair, "its statements pass no proxy"},
	{NoRival, Pair, "no second request succeeds on that row; record one, or write {{unique}} in the value that names the operation"},
	{NotDue, DelayedJob, "that job is due in more than a minute; shorten its delay for the test, as with start.env"},
	{OneMessage, Neighbour, "the test has only one message that works; write {{unique}} in the value that names its operation"},
	{OneCopy, Timer, "the service cannot run twice side by side"},
	{NoProgram, Worker, "the program of that worker is missing; install it, and remove the # or absent: true from its line under companions"},
}

// Why is the reason for people.
func (o Obstacle) Why() string {
	for _, row := range obstacles {
		if row.is == o {
			return row.why
		}
	}
	return string(o)
}

// whyOutOfReach returns "" if a stage can do a duty.
func (e Execution) whyOutOfReach(kind Kind) string {
	for _, row := range obstacles {
		if row.blocks == kind && slices.Contains(e.Obstacles, row.is) {
			return row.why
		}
	}
	return ""
}
