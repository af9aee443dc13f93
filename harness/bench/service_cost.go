package bench

import (
	"cmp"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Routes lists the result of each route of a service, the first one first.
func (r Result) Routes() []Result { return append([]Result{r}, r.Further...) }

// ServiceExit is the exit code of all routes.
func (r Result) ServiceExit() int {
	var codes []int
	for _, route := range r.Routes() {
		codes = append(codes, route.Service.Exit())
	}
	if len(r.Missed) > 0 {
		codes = append(codes, verdict.ExitInconclusive)
	}
	return Worst(codes...)
}

// Worst is the exit code that stands for several.
func Worst(codes ...int) int {
	for _, code := range []int{verdict.ExitViolated, verdict.ExitGate, verdict.ExitInconclusive} {
		if slices.Contains(codes, code) {
			return code
		}
	}
	return verdict.ExitHeld
}

// Median is the p50, or the mean if there are too few samples for that.
func (t Times) Median() time.Duration {
	if median, known := t.Quantile(0.5); known {
		return median
	}
	return t.Mean
}

func (m Measured) statementsOf(kind RequestKind) []Statement {
	if at := slices.IndexFunc(m.Traces, func(t Trace) bool { return t.Kind == kind }); at >= 0 {
		return m.Traces[at].Statements
	}
	return nil
}

// Protection lists the statements that a first request sends for its key. The first inClaim of them come before its work.
// If the service takes no request without a key, they are all statements up to the one that stops a duplicate.
func (m Measured) Protection() (statements []Statement, inClaim int) {
	first, keyless := m.statementsOf(FirstRequest), m.statementsOf(KeylessRequest)
	stops := slices.IndexFunc(first, func(s Statement) bool { return s.Claim })
	works := stops < 0
	for i, s := range first {
		isOwn := !slices.ContainsFunc(keyless, func(k Statement) bool { return k.Text == s.Text })
		works = works || i > stops && (!isOwn || keyless == nil)
		if isOwn && (keyless != nil || !works) || s.Claim {
			if statements = append(statements, s); !works {
				inClaim++
			}
		}
	}
	return statements, inClaim
}

// ClaimTime is the sum of the medians of the statements of the claim; 0 if none is marked.
func (m Measured) ClaimTime() (sum time.Duration) {
	statements, inClaim := m.Protection()
	for _, s := range statements[:inClaim] {
		sum += s.Times.Median()
	}
	return sum
}

// Slowest is that statement of the protection; false if none is known.
func (m Measured) Slowest() (Statement, bool) {
	statements, _ := m.Protection()
	if len(statements) == 0 {
		return Statement{}, false
	}
	return slices.MaxFunc(statements, func(a, b Statement) int { return cmp.Compare(a.Times.Median(), b.Times.Median()) }), true
}
