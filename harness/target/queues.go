package target

import (
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/aws"
)

// queueVariables lead the queue URLs in all variables to the simulated SQS, as NAME=value. env is what the process gets
// beside the environment, and beside the env files that it loads itself.
func (t Target) queueVariables(a Addresses, env []string) (led []string) {
	endpoint := a.Stores[aws.SQSEndpoint]
	if endpoint == "" || !t.Starts(aws.SQS) {
		return nil
	}
	values := map[string]string{}
	for _, source := range slices.Backward(t.project.Sources) {
		if !source.Other {
			maps.Copy(values, source.Values)
		}
	}
	for _, assignment := range slices.Concat(os.Environ(), env) {
		name, value, _ := strings.Cut(assignment, "=")
		values[name] = value
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		keep := func(u *url.URL) bool {
			return slices.ContainsFunc(t.Allow, func(entry string) bool { return entry == name || entry == u.Host || entry == u.Hostname() })
		}
		_, isOurs := t.Stores[name]
		if _, isCalled := a.Calls[name]; isOurs || isCalled {
			continue
		}
		if value := aws.LeadQueues(name, values[name], endpoint, keep); value != values[name] {
			led = append(led, name+"="+value)
		}
	}
	return led
}
