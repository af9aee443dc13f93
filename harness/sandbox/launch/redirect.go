package launch

import "github.com/idemstorm/idemstorm/harness/sandbox/seal"

// Redirector leads a process without a seal away from the user's stores.
type Redirector interface {
	// Redirect returns the variables that replace those of the project. Their values may have placeholders.
	Redirect(seal.Process, Variables) (map[string]string, error)
}

// Variables are what the target file gives to a process.
type Variables struct {
	Written map[string]string   // plain values
	Set     map[string]bool     // the names of those that lead to the test already
	Fill    func(string) string // replaces placeholders
}
