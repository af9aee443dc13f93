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
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/specfile"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// sourceOf describes the target file of a test for its saved result.
func sourceOf(o Options) combined.Source {
	s, _ := readSource(o.File) // a target from memory has no digest
	s.Once, s.NotCompared = o.Target.Once, o.Target.NotCompared
	s.FromFolder, s.FromProject = schedule.RelativePath(o.Out, o.File), schedule.RelativePath(".", o.File)
	return s
}

// readSource reads what a target file declares. It needs none of the variables and files that the file names.
func readSource(file string) (s combined.Source, err error) {
	data, err := specfile.Read(file)
	if err != nil {
		return s, err
	}
	var declared struct {
		Once        []string `yaml:"once"`
		NotCompared []string `yaml:"not_compared"`
	}
	var rest map[string]any
	if err := cmp.Or(specfile.Peek(file, data, &rest), specfile.Peek(file, data, &declared)); err != nil {
		return s, err
	}
	delete(rest, verdict.FieldOnce)
	delete(rest, verdict.FieldNotCompared)
	mayLoseAt := takeMayBeLost(rest)
	text, err := json.Marshal(rest)
	if err != nil {
		return s, fmt.Errorf("%s: %w", file, err)
	}
	sum := sha256.Sum256(text) // only its beginning is kept, so that it confirms no guess of a secret
	return combined.Source{Once: declared.Once, NotCompared: declared.NotCompared, MayLoseAt: mayLoseAt, Rest: hex.EncodeToString(sum[:3])}, nil
}

// takeMayBeLost removes may_be: lost from the calls of a target file, and lists the services that had it.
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
	return services
}

// answers are the declarations of a target file when its test ran, and now.
type answers struct {
	then, now combined.Source
	file      string // "" if the file was not read
	missing   string // why it was not, if it was looked for
}

// presentAnswers reads the target file of a saved test. Without a name, it looks where the file was: from the folder of
// the test, and from the working directory. A file there may be another service's, so it must have the same other fields.
func presentAnswers(dir, file string, saved combined.Saved) (a answers, err error) {
	a = answers{then: saved.Source, now: saved.Source}
	if file != "" {
		a.file = file
		a.now, err = readSource(file)
		return a, err
	}
	a.missing = a.path() + " was not found"
	for _, path := range []string{filepath.Join(dir, filepath.FromSlash(a.then.FromFolder)), a.path()} {
		switch now, err := readSource(path); {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			a.missing = err.Error()
		case now.Rest != a.then.Rest:
			a.missing = path + " has changed in more than once and not_compared, which only a new test can judge"
		default:
			return answers{then: a.then, now: now, file: path}, nil
		}
	}
	return a, nil
}

// path is the target file for commands.
func (a answers) path() string { return cmp.Or(a.file, filepath.FromSlash(a.then.FromProject)) }

// added lists the places that only the second list has.
func added(before, after []string) []string {
	return slices.DeleteFunc(slices.Clone(after), func(place string) bool { return slices.Contains(before, place) })
}

// differences says how the declarations have changed.
func (a answers) differences() (lines []string) {
	add := func(how, field string, places []string) {
		if len(places) > 0 {
			lines = append(lines, fmt.Sprintf("%s %s: [%s]", how, field, strings.Join(places, ", ")))
		}
	}
	add("with", verdict.FieldOnce, added(a.then.Once, a.now.Once))
	add("with", verdict.FieldNotCompared, added(a.then.NotCompared, a.now.NotCompared))
	add("with", "may_be: lost at", added(a.then.MayLoseAt, a.now.MayLoseAt))
	add("without", "may_be: lost at", added(a.now.MayLoseAt, a.then.MayLoseAt))
	add("without", verdict.FieldOnce, added(a.now.Once, a.then.Once))
	add("without", verdict.FieldNotCompared, added(a.now.NotCompared, a.then.NotCompared))
	return lines
}

func (a answers) changed() bool { return len(a.differences()) > 0 }

func (a answers) notes() (notes []string) {
	if a.missing != "" {
		return []string{"Judged as the test ran: " + a.missing + ". To take once and not_compared from a file, add --target FILE."}
	}
	if a.changed() {
		notes = append(notes, fmt.Sprintf("Judged as %s says now: %s.", a.file, strings.Join(a.differences(), ", ")))
	}
	if a.now.Rest != a.then.Rest {
		notes = append(notes, fmt.Sprintf("The other changes of %s need a new test: %s", a.file, testCommand(a.file)))
	}
	return notes
}

// declare puts the present declarations into saved facts. What other fields of the file have added to them stays.
func (a answers) declare(d *effect.Declared) {
	d.Once = append(added(added(a.now.Once, a.then.Once), d.Once), added(a.then.Once, a.now.Once)...)
	d.NotCompared = append(
		added(added(a.now.NotCompared, a.then.NotCompared), d.NotCompared), added(a.then.NotCompared, a.now.NotCompared)...,
	)
	d.MayLose = append(added(effect.CallsTo(a.then.MayLoseAt...), d.MayLose), effect.CallsTo(a.now.MayLoseAt...)...)
}

// answered reports whether the target file has a new declaration for the place of a question that one can answer.
func (a answers) answered(q verdict.Question) bool {
	declared := slices.Concat(added(a.then.Once, a.now.Once), added(a.then.NotCompared, a.now.NotCompared))
	mayLose := slices.Contains(added(a.then.MayLoseAt, a.now.MayLoseAt), q.Owner)
	return slices.ContainsFunc(q.Fixes, verdict.Fix.Declares) && (declares(declared, q) || mayLose)
}

func declares(places []string, q verdict.Question) bool {
	return q.Place != "" && evidence.Declares(places, q.Place)
}

// settledIn tells the questions that are answered, and that a new judgement does not raise.
func (a answers) settledIn(raised []verdict.Question) func(verdict.Question) bool {
	return func(q verdict.Question) bool { return a.answered(q) && !slices.ContainsFunc(raised, q.Same) }
}
