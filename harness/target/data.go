package target

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

func (t Target) validateData() error {
	if len(t.Data) > 0 && t.Running() {
		return errors.New("data: the service runs already, and keeps its stores; leave it out, or write start instead of url")
	}
	for i, entry := range t.Data {
		if strings.TrimSpace(entry) == "" {
			return fmt.Errorf("data[%d]: it is empty; write dev, the URL of a store, or the path of a dump", i)
		}
	}
	return nil
}

// leaveToLoader takes the URL of the database out of some variables, if the env files disagree about it and the service
// loads them itself. Its log-in then shows which database dev must copy.
func (t Target) leaveToLoader(who seal.Process, a Addresses, env []string) []string {
	name := t.Start.DatabaseEnv
	isOwn := slices.Contains(t.dialledVariables(a), name+"="+t.project.Lookup(name))
	isDisputed := isOwn && slices.Contains(t.Data, "dev") && t.project.Rival(name) != ""
	if !isDisputed || who.Role == seal.Command || t.Record != "" || !t.project.LoadsEnvFiles(t.Start.Command) {
		return env
	}
	return slices.DeleteFunc(env, func(assignment string) bool { return strings.HasPrefix(assignment, name+"=") })
}
