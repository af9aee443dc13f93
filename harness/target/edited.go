package target

import "github.com/idemstorm/idemstorm/harness/target/habit"

// ParseEdited reads another text of the file of a target. It keeps what a flag or an earlier start has added.
func ParseEdited(t Target, text []byte) (Target, error) {
	edited, err := Parse(t.File(), text)
	if err != nil {
		return edited, err
	}
	edited.Start.Downloads = t.Start.Downloads
	habit.PassPort(t, edited)
	return edited, nil
}
