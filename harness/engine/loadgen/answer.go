package loadgen

import (
	"net/http"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/testbed/trigger/http1"
)

// answer is the part of an HTTP answer that an attempt records. body is valid until the next answer is read.
type answer struct {
	status     int
	marked     bool
	retryAfter string
	headers    []string // of a success: the lines that a replay must have too; of an error: Link
	body       []byte
}

// record copies the answer into an attempt.
func (got *answer) record(a *history.Attempt) {
	a.Status, a.Marked, a.RetryAfter, a.Headers, a.Body = got.status, got.marked, got.retryAfter, got.headers, got.body
}

// answerFilter takes from answers what the history keeps.
type answerFilter struct {
	kept  string                         // a header that is wanted in any case
	roles map[string]contract.HeaderRole // of the headers so far

	headText string // of the last answer; most have the head of the one before, and differ only in their bodies
	ofHead   answer // what follows from that head alone
}

func newAnswerFilter(kept string) *answerFilter {
	return &answerFilter{kept: kept, roles: map[string]contract.HeaderRole{}}
}

func (a *answerFilter) take(whole http1.Answer, c *contract.Contract) answer {
	if whole.HeadText == "" || whole.HeadText != a.headText {
		a.headText, a.ofHead = whole.HeadText, a.takeHead(whole.Head.StatusCode, whole.Head.Header, c)
	}
	got := a.ofHead
	got.body, got.marked = whole.Body, got.marked || contract.IsMarkedInBody(c, whole.Body)
	return got
}

func (a *answerFilter) takeHead(status int, header http.Header, c *contract.Contract) answer {
	lines := contract.HeaderLines(header, func(name string) bool { return a.records(c, status, name) })
	return answer{
		status: status, marked: c.HasReplayMarker(header.Get), retryAfter: header.Get("Retry-After"),
		headers: contract.NoteCookie(&c.Meanings, lines, status, header),
	}
}

// records reports whether the judge needs a header: it may tell what the answer means, or a replay must have it too.
func (a *answerFilter) records(c *contract.Contract, status int, name string) bool {
	if name == a.kept || c.Meanings.Reads(status, name) {
		return true
	}
	if !contract.Success(status) {
		return name == "Link"
	}
	role, known := a.roles[name]
	if !known {
		role = c.RoleOf(name)
		a.roles[name] = role
	}
	return role == contract.HeaderUnknown || role == contract.HeaderReplayed
}
