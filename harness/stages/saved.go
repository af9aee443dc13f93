package stages

import (
	"errors"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/reports"
)

// Rejudged is a saved test, judged again from the facts of its stages.
type Rejudged struct {
	combined.Result
	Notes  []string // what was taken from the target file, and what was not
	Unread string   // why that file was not read; "" if it was

	dir   string
	saved combined.Saved
}

// Rejudge judges the folder of a test again, with the answers that its target file has now. file names that file; ""
// looks for it. Nothing is started, and nothing is written.
func Rejudge(dir, file string) (Rejudged, error) {
	saved, err := combined.Load(dir)
	if err != nil {
		return Rejudged{}, err
	}
	now, err := findTargetFile(dir, file, saved)
	if err != nil {
		return Rejudged{}, err
	}
	r := rejudge(dir, saved, now)
	if now.missing == "" {
		err = r.acceptAs(now.File)
	}
	return r, err
}

// RejudgeAsRun is Rejudge with what the target file said when the test ran.
func RejudgeAsRun(dir string) (Rejudged, error) {
	saved, err := combined.Load(dir)
	if err != nil {
		return Rejudged{}, err
	}
	return rejudge(dir, saved, asRun(saved)), nil
}

func rejudge(dir string, saved combined.Saved, f targetFile) Rejudged {
	r := Rejudged{Result: saved.Result, Notes: f.notes(), Unread: f.missing, dir: dir, saved: saved}
	r.Target, r.Stages = f.File, slices.Clone(saved.Stages)
	r.MayRepeat, r.Declined = f.Now.MayRepeat, f.Now.Untested
	r.Pending, f.Answers.Guesses = f.edits.pending(), invariant.SavedGuesses(saved.Verdict.Assumed)
	for i := range r.Stages {
		s, answers := &r.Stages[i], f.Answers
		if s.NotRun != "" {
			continue
		}
		if route, found := r.routeOf(*s); found && f.missing == "" {
			answers.Tried = triedAt(f.File, route, saved.Of(route).Stages[0])
		}
		if err := probe.Judge(saved.Verdict.Stages[i].Kind, s, r.folderOf(*s), answers); err != nil {
			s.Ask(result.Question{Kind: result.Unfinished, Text: "its saved result could not be read: " + err.Error()})
		}
	}
	return r
}

func (r Rejudged) routeOf(s combined.Stage) (route combined.Route, found bool) {
	for _, route := range r.Routes {
		if route.Name == s.Route {
			return route, true
		}
	}
	return route, false
}

func (r Rejudged) folderOf(s combined.Stage) string {
	route, _ := r.routeOf(s)
	return filepath.Join(r.dir, filepath.FromSlash(route.Folder), s.Name)
}

// Saved is the content of test.json with the new verdict. Its stages stay as they ran.
func (r Rejudged) Saved() combined.Saved {
	saved := r.saved
	saved.Verdict, saved.Pending = r.Judge(), r.Pending
	return saved
}

// SaveReports writes all reports again, and the new verdict into test.json. The facts stay as they are.
func (r Rejudged) SaveReports() error {
	var errs []error
	saved := r.Saved()
	for i, s := range r.Stages {
		saved.Verdict.Stages[i].Kind = r.saved.Verdict.Stages[i].Kind // a result that is missing now may come back
		errs = append(errs, reports.Combined(r.Result).SaveStage(r.dir, s))
	}
	return errors.Join(append(errs, saved.Save(r.dir), reports.Combined(r.Result).Save(r.dir))...)
}
