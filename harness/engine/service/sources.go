package service

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Counter is a source of evidence that the caller of Run reads itself, such as a Go test that counts in memory. Its name is one of the target's
// Evidence.Counted.
type Counter struct {
	Name string
	Read func(context.Context, Names) ([]evidence.Execution, error) // returns the executions of the names that are asked for
}

// Names are the names under which executions of a run may be found, each once.
type Names struct {
	Keys   []string // as they are stored, without the quotation marks that some are sent in
	Tokens []string // the values of {{unique}}
}

// Scope is what evidence rows call an endpoint.
func (r *Client) Scope(id string) string {
	route, _ := r.Contract.Route(id)
	return route.Scope()
}

// sourceCaptured is the source of a target file without evidence.
const sourceCaptured = "captured changes"

// Sources are the names of the sources of executions.
func (r *Client) Sources() []string {
	if r.Captured != nil {
		return []string{sourceCaptured}
	}
	return r.Target.Evidence.Sources()
}

// ReadSource reads one source of executions.
func (r *Client) ReadSource(ctx context.Context, name string, owners Owners) ([]evidence.Execution, error) {
	e := r.Target.Evidence
	switch name {
	case sourceCaptured:
		return r.Captured(ctx, "")
	case target.SourceSQL:
		if e.By == target.ByOperation { // such rows have the key too
			e.By = target.ByKey
		}
		return evidence.FromSQL(ctx, r.Bed.EvidenceDSN(), e.Executions, string(e.By), owners.Names())
	case target.SourceHTTP, target.SourceFile, target.SourceCommand, target.SourceProvider:
		return ReadListed(ctx, r.Bed, name, r.Bed.URLs()[0])
	}
	i := slices.IndexFunc(r.Counters, func(c Counter) bool { return c.Name == name })
	if i < 0 {
		return nil, errors.New("nothing reads it: no Counter of that name was given")
	}
	var asked Names
	for name, list := range owners {
		if slices.ContainsFunc(list, func(w Requester) bool { return w.Key == name }) {
			asked.Keys = append(asked.Keys, name)
		} else {
			asked.Tokens = append(asked.Tokens, name)
		}
	}
	slices.Sort(asked.Keys)
	slices.Sort(asked.Tokens)
	return r.Counters[i].Read(ctx, asked)
}

// ReadListed reads a source that lists the executions of every key. It asks the server at base if the source is one of its endpoints.
func ReadListed(ctx context.Context, bed *testbed.Testbed, name, base string) ([]evidence.Execution, error) {
	switch e := bed.Target.Evidence; name {
	case target.SourceHTTP:
		path := e.HTTP.Path
		if strings.HasPrefix(path, "/") {
			path = strings.TrimSuffix(base, "/") + path
		}
		return evidence.FromHTTP(ctx, path, e.HTTP.Headers, evidence.FieldNames{List: e.HTTP.List, Name: e.HTTP.Key + e.HTTP.Token, ID: e.HTTP.ID})
	case target.SourceFile:
		paths := []string{bed.Guard().Locate(bed.Target.LinesPath())}
		if e.File.Stdout() {
			paths = LogFiles(bed)
		}
		var pattern *regexp.Regexp
		if e.File.Pattern != "" {
			pattern = regexp.MustCompile(e.File.Pattern) // the target file was validated
		}
		return evidence.FromLines(paths, evidence.FieldNames{Name: e.File.Key + e.File.Token, ID: e.File.ID}, pattern)
	case target.SourceCommand:
		output, err := bed.PrintExecutions(ctx)
		if err != nil {
			return nil, err
		}
		return evidence.FromOutput(output, string(e.By))
	default:
		charges, err := evidence.FromProvider(ctx, bed.Provider.URL())
		return evidence.FromLedger(charges), err
	}
}

// LogFiles are the log files of the server processes.
func LogFiles(bed *testbed.Testbed) (paths []string) {
	for _, replica := range slices.Concat(bed.Replicas, bed.Companions) {
		paths = append(paths, replica.Log())
	}
	return paths
}
