package stages

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// routeFile is the target file of one of several routes, and what its stages know of the other routes.
type routeFile struct {
	probe.Route
	of   *route
	file string    // the user's
	own  string    // its target file, which takes its repairs
	way  replayWay // zero for an endpoint

	whole target.Target // of the user's file
	found *foundFiles   // of all routes

	relogin *target.Relogin   // of its way; nil for none
	profile *preflight.Repair // with which its check has recognised one; nil for none
}

// prepare writes the target file of the route, and reads it.
func (r *routeFile) prepare() (target.Target, error) {
	if r.own != r.file {
		if err := r.write(); err != nil {
			return target.Target{}, err
		}
	}
	return r.load(r.own)
}

func (r *routeFile) write() error {
	text, err := specfile.Read(r.file)
	if err != nil {
		return err
	}
	if r.of.kept != nil {
		r.relogin = nil
		if r.way.relogin != "" { // without it, an expired token ends the test of the route
			if t, err := target.Parse(r.file, target.ForRoute(withFields(text, r.way.relogin), r.of.Name, r.whole.File())); err == nil {
				r.relogin = &target.Relogin{Target: t, Saved: savedBy(r.of.kept.Session)}
			}
		}
		text = withFields(text, r.way.fields)
	}
	err = os.WriteFile(r.own, target.ForRoute(text, r.of.Name, r.whole.File()), 0o600)
	if lines := r.way.lines(); err == nil && len(lines) > 0 {
		// The error would quote a secret. Without these lines, the replay differs and says so.
		_ = preflight.Declare(r.own, lines...)
	}
	if lines := r.found.all(); err == nil && len(lines) > 0 {
		_ = preflight.Declare(r.own, lines...) // without them, its check finds the files itself
	}
	return err
}

// load reads the target file of a test. r may be nil.
func (r *routeFile) load(file string) (target.Target, error) {
	own, err := target.Load(file)
	if r != nil {
		own.Accept, own.Start.Downloads = combined.AcceptedAt(own.Accept, r.of.Route), r.whole.Start.Downloads
		habit.PassPort(r.whole, own)
		own = target.WithRelogin(own, r.relogin)
	}
	return own, err
}

// recorded is the state before the request of the route; nil for none. r may be nil.
func (r *routeFile) recorded() *userdata.State {
	if r == nil {
		return nil
	}
	return r.of.state
}

// inUsersResult takes the private file of the route out of the questions.
func (r *routeFile) inUsersResult(result combined.Result) combined.Result {
	result.Stages = slices.Clone(result.Stages)
	stages := result.Stages
	for i := range stages {
		questions := stages[i].Doubts().All()
		for n := range questions {
			questions[n].Text = r.inUsersTerms(questions[n].Text)
		}
		stages[i].Open, stages[i].Questions = nil, nil
		stages[i].Ask(questions...)
	}
	return result
}

var setupField = regexp.MustCompile(`\bsetup\[\d+\](\.\w+)*`)

// inUsersTerms rewords a text about the private file of a route. The user's file has no field setup[0] for a log-in that
// the test repeats.
func (r *routeFile) inUsersTerms(text string) string {
	if r.way.session != nil {
		text = setupField.ReplaceAllLiteralString(text, "the repeated log-in by "+loginOf(r.way.session))
	}
	return strings.ReplaceAll(text, r.own, r.file)
}

var notInFolders = regexp.MustCompile(`[^a-z0-9]+`)

// planFiles gives each chosen route with a request its file. The main endpoint keeps the file and the folder of the test.
func planFiles(o Options, all, chosen []*route, private string) (files []routeFile) {
	raced, folders := map[[2]*route]*compete.Raced{}, map[string]bool{}
	found := &foundFiles{}
	var restarts atomic.Pointer[route] // the first route that asks
	for _, r := range chosen {
		if r.NotTested != "" {
			continue
		}
		f := routeFile{of: r, file: o.File, own: o.File, whole: o.Target, found: found}
		f.Title, f.Twice, f.Own = r.Title, r.twice, r.Own
		f.Stocks = r.stocks(o.Target, all)
		f.OwesRestart = func() bool { return restarts.CompareAndSwap(nil, r) || restarts.Load() == r }
		if r.others != nil {
			f.Another = &compete.Rival{
				Name: "another " + r.Title, Ways: r.others, Events: r.signed, Raced: new(compete.Raced), StandsIn: !r.signed,
			}
		}
		if r.state != nil || r != all[0] {
			name := fmt.Sprintf("%.80s", strings.Trim(notInFolders.ReplaceAllString(strings.ToLower(r.Name), "-"), "-"))
			if name == "" || folders[name] {
				name += fmt.Sprint("-", len(files)+1)
			}
			folders[name], r.Folder, f.own = true, "routes/"+name, filepath.Join(private, name+".yaml")
			f.Again = probe.TestCommand(o.File) + " --route " + shellescape.Quote(r.Name)
		}
		for _, other := range all {
			if other == r || other.aimed == nil {
				continue
			}
			if raced[[2]*route{r, other}] == nil {
				raced[[2]*route{r, other}] = new(compete.Raced)
				raced[[2]*route{other, r}] = raced[[2]*route{r, other}]
			}
			if ways := other.aimed(r); ways != nil {
				f.Rivals = append(f.Rivals, compete.Rival{
					Name: other.Title, Ways: ways, Events: r.signed && other.signed, Raced: raced[[2]*route{r, other}],
				})
			}
		}
		files = append(files, f)
	}
	return files
}
