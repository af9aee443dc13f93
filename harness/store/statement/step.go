package statement

import "github.com/idemstorm/idemstorm/harness/facts/schedule"

// StepForm is a step's text without its values.
func StepForm(s schedule.Step) string {
	if s.Form != "" {
		return s.Form
	}
	return Form(s.SQL)
}
