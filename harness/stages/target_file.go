package stages

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/target"
)

// sourceOf describes the target file of a test for its saved result.
func sourceOf(o Options) combined.Source {
	s, _ := readSource(o.File, result.Fix{}) // a target from memory has no digest
	s.Once, s.NotCompared = o.Target.Once, o.Target.NotCompared
	s.FromFolder, s.FromProject = schedule.RelativePath(o.Out, o.File), schedule.RelativePath(".", o.File)
	return s
}

// readSource reads what a target file declares. It needs none of the variables and files that the file names. It
// leaves out a row of the contract if it is as a fix says.
func readSource(file string, without result.Fix) (s combined.Source, err error) {
	data, err := specfile.Read(file)
	if err != nil {
		return s, err
	}
	var declared struct {
		Once        []string `yaml:"once"`
		NotCompared []string `yaml:"not_compared"`
		MayRepeat   []string `yaml:"may_repeat"`
		MayFailOpen []string `yaml:"may_fail_open"`
		Untested    []string `yaml:"untested"`
	}
	var rest map[string]any
	if err := cmp.Or(specfile.Peek(file, data, &rest), specfile.Peek(file, data, &declared)); err != nil {
		return s, err
	}
	for _, field := range []string{result.FieldOnce, result.FieldNotCompared, result.FieldMayRepeat, result.FieldUntested, "routes"} {
		delete(rest, field)
	}
	if len(declared.MayFailOpen) > 0 { // an empty list asks for trials that have not run
		delete(rest, result.FieldMayFailOpen)
	}
	endpoints, _ := rest["endpoints"].(map[string]any)
	for _, e := range endpoints { // see triedAt
		if fields, isMap := e.(map[string]any); isMap {
			delete(fields, "contract")
		}
	}
	takeContractRow(rest, without)
	takeHarms(rest)
	mayLoseAt := takeMayBeLost(rest)
	s = combined.Source{
		Once: declared.Once, NotCompared: declared.NotCompared, MayLoseAt: mayLoseAt,
		MayRepeat: declared.MayRepeat, MayFailOpen: declared.MayFailOpen, Untested: declared.Untested, Fields: map[string]string{},
	}
	if s.Rest, err = digestOf(rest); err != nil {
		return s, fmt.Errorf("%s: %w", file, err)
	}
	for field, value := range rest {
		s.Fields[field], _ = digestOf(value) // it is a part of rest
	}
	return s, nil
}

// digestOf keeps only the beginning of a hash, so that it confirms no guess of a secret.
func digestOf(value any) (string, error) {
	text, err := json.Marshal(value)
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:3]), err
}

// takeContractRow removes the row of a fix from the contract of a target file.
func takeContractRow(file map[string]any, fix result.Fix) {
	var rows map[string]any
	contract, _ := file[fix.Field].(map[string]any)
	if contract == nil || specfile.Peek("", []byte(fix.Value), &rows) != nil {
		return
	}
	maps.DeleteFunc(contract, func(name string, row any) bool { return reflect.DeepEqual(row, rows[name]) })
	if len(contract) == 0 {
		delete(file, fix.Field)
	}
}

// readSince reads the target file of a saved test. If it has gained the line with which the stages ran, it counts as unchanged.
func readSince(saved combined.Saved, file string) (now combined.Source, tried result.Fix, err error) {
	if now, err = readSource(file, result.Fix{}); err != nil || now.Rest == saved.Source.Rest {
		return now, tried, err
	}
	for _, q := range saved.Result.Judge().Questions {
		if at := slices.IndexFunc(q.Fixes, result.IsTried); at >= 0 {
			if before, err := readSource(file, q.Fixes[at]); err == nil && before.Rest == saved.Source.Rest {
				return before, q.Fixes[at], nil
			}
		}
	}
	return now, tried, nil
}

// triedAt returns the line with which the stages of a route have run, if the target file now has it for that route.
func triedAt(file string, route combined.Route, check combined.Stage) (tried result.Fix) {
	for _, q := range check.Questions {
		if at := slices.IndexFunc(q.Fixes, result.IsTried); at >= 0 && preflight.Declares(file, route.Own(q.Fixes[at])) {
			return q.Fixes[at]
		}
	}
	return tried
}

// takeMayBeLost removes may_be: lost from the calls and the mail of a target file, and lists the services that had it.
func takeMayBeLost(file map[string]any) (services []string) {
	calls, _ := file["calls"].(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		if entry, _ := calls[name].(map[string]any); entry["may_be"] == target.MayBeLost {
			services = append(services, name)
			if delete(entry, "may_be"); len(entry) == 0 {
				delete(calls, name)
			}
		}
	}
	if len(services) > 0 && len(calls) == 0 {
		delete(file, "calls")
	}
	if mail, _ := file["mail"].(map[string]any); mail["may_be"] == target.MayBeLost && (len(mail) == 1 || len(mail) == 2 && mail["login"] != nil) {
		delete(mail, "may_be")
		if len(mail) == 0 {
			delete(file, "mail")
		}
		services = append(services, mailbox.Nameless)
	}
	return services
}

// targetFile is the target file of a saved test, as it is now.
type targetFile struct {
	probe.Answers
	missing string // why it was not read, if it was looked for
	differs bool   // it was not read, because it may describe another service now
	edits   edits
}

// asRun has the answers with which a test has run.
func asRun(saved combined.Saved) targetFile {
	return targetFile{Answers: probe.Answers{Then: saved.Source, Now: saved.Source, File: filepath.FromSlash(saved.Source.FromProject)}}
}

// findTargetFile reads the target file of a saved test. Without a name, it looks where the file was: from the folder of
// the test, and from the working directory. A file there may be another service's, so it may differ
// only in fields that the questions of the test have offered.
func findTargetFile(dir, file string, saved combined.Saved) (f targetFile, err error) {
	if f = asRun(saved); file != "" {
		f.File = file
		f.Now, f.Tried, err = readSince(saved, file)
		f.edits = editsSince(saved, f.Now, file)
		return f, err
	}
	f.missing = f.File + " was not found"
	for _, path := range []string{filepath.Join(dir, filepath.FromSlash(f.Then.FromFolder)), f.File} {
		now, tried, err := readSince(saved, path)
		switch edits := editsSince(saved, now, path); {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			f.missing = err.Error()
		case now.Rest != f.Then.Rest && !edits.areAnswers():
			f.missing, f.differs = fmt.Sprintf("%s has changed%s. That needs a new test: %s", path, edits.where(), probe.TestCommand(path)), true
		default:
			f.Now, f.Tried, f.File, f.missing, f.differs, f.edits = now, tried, path, "", false, edits
			return f, nil
		}
	}
	return f, nil
}

func (f targetFile) notes() (notes []string) {
	if f.differs {
		return []string{"Judged as the test ran: " + f.missing}
	}
	if f.missing != "" {
		return []string{"Judged as the test ran: " + f.missing + ". To take once and not_compared from a file, add --target FILE."}
	}
	if f.Changed() {
		notes = append(notes, fmt.Sprintf("Judged as %s says now: %s.", f.File, strings.Join(f.Differences(), ", ")))
	}
	if f.Now.Rest != f.Then.Rest {
		notes = append(notes, "Judged as the test ran, without "+f.edits.String()+". That needs a new test: "+probe.TestCommand(f.File))
	}
	return notes
}
