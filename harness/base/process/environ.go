package process

import "os"

// ofChildren are the variables that LeaveToChildren has taken.
var ofChildren []string

// LeaveToChildren hides a variable from this program and its tools. The user's commands still get it. Call it before
// any process starts.
func LeaveToChildren(name string) error {
	if value, isSet := os.LookupEnv(name); isSet {
		ofChildren = append(ofChildren, name+"="+value)
	}
	return os.Unsetenv(name)
}

// Environ is the environment of the user's commands.
func Environ() []string { return append(os.Environ(), ofChildren...) }
