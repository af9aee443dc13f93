package result

// Status is the result for one invariant or gate. The zero value is NotJudged, never a pass.
type Status int

// The statuses. Their order has no meaning.
const (
	NotJudged    Status = iota // the scenario does not claim to exercise it
	Held                       // checked, and no violation found
	Violated                   // at least one counterexample
	Inconclusive               // claimed, but there was too little data, or a limit was hit
)

var statusNames = [...]string{"not judged", "held", "violated", "inconclusive"}

// String is the word that reports show.
func (s Status) String() string { return statusNames[s] }

// MarshalText writes the status as its word.
func (s Status) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads a status word. An unknown word is NotJudged, never Held.
func (s *Status) UnmarshalText(b []byte) error {
	*s = NotJudged
	for i, n := range statusNames {
		if n == string(b) {
			*s = Status(i)
		}
	}
	return nil
}
