package effect

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// Route has the controls of one request to one route. A route with several bodies stands once for each.
type Route struct {
	ID    string `json:"id"`
	Scope string `json:"scope"` // such as POST /orders
	// Main says that Facts.Controls are its controls. Its own are then fresh requests of further users.
	Main     bool     `json:"main,omitempty"`
	Controls []Window `json:"controls,omitempty"`
}

// form is what the controls show about one request to one route.
type form struct {
	Route
	model    *Model
	fresh    []*Window
	agains   []*Window
	asked    map[string]string // the fields that all its requests have, with "" where their values differ
	seesPath bool
	contents map[access]values // what all writes of one kind have in common
	steps    []step

	mayRekey *bool // Model.MayRekey of the whole traffic, which each comparison of a part needs
}

// access is the way in which a change touches its table.
type access struct {
	table    string
	quantity quantity // added, changed or removed
}

func accessOf(c Change) access {
	switch {
	case c.Old == nil:
		return access{c.TableName(), added}
	case c.New == nil:
		return access{c.TableName(), removed}
	}
	return access{c.TableName(), changed}
}

// learnForms leaves out a route whose controls may have missed late work.
func (m *Model) learnForms() (forms []*form) {
	for _, r := range m.facts.Routes {
		f := &form{Route: r, model: m}
		if !r.Main {
			f.model = Classify(m.facts.ofRoute(r))
		}
		isLate := func(d Difference) bool {
			return !r.Main && !(d.Steady && d.Usual) && m.baseline.comparison.differenceAt(d.Place) == nil
		}
		if !f.model.controls.usable() || slices.ContainsFunc(f.model.repeatedWork(), isLate) {
			continue
		}
		if f.fresh, f.agains = f.model.facts.singleRequests(); r.Main {
			more, _ := Facts{Controls: r.Controls}.singleRequests()
			f.fresh = append(f.fresh, more...)
		}
		f.learnAsked()
		f.learnContents()
		f.learnSteps()
		forms = append(forms, f)
	}
	return forms
}

// ofRoute has the controls of a route, and those that are the same for all routes.
func (f *Facts) ofRoute(r Route) Facts {
	isOfMain := func(w Window) bool { return w.Kind != Idle && w.Kind != NoWork && w.Kind != Invalid }
	controls := append(slices.DeleteFunc(slices.Clone(f.Controls), isOfMain), r.Controls...)
	return Facts{Declared: f.Declared, Started: f.Started, Controls: controls, Ticks: f.Ticks, NoSerial: f.NoSerial}
}

// repeatedWork lists what the repetitions among the controls change.
func (m *Model) repeatedWork() []Difference {
	return slices.DeleteFunc(m.Controls().Differences, func(d Difference) bool { return d.During != Repetition })
}

// controlsOfRoutes is Controls with the repetitions at each route.
func (m *Model) controlsOfRoutes() Comparison {
	c := m.Controls()
	for _, f := range m.forms() {
		if f.Main {
			for i := range c.Differences {
				c.Differences[i].Route = f.Scope
			}
			continue
		}
		for _, d := range f.model.repeatedWork() {
			if d.Route = f.Scope; d.Steady {
				c.add(d)
			}
		}
		c.Ledger = c.Ledger.Add(f.model.baseline.comparison.Ledger...)
	}
	return c
}

// fieldsOf has the values of a request by their places, such as "body items.0.count" and "path 2". It leaves out
// the key, which a control may lack.
func fieldsOf(key, path, body string) map[string]string {
	fields := map[string]string{}
	for _, f := range (request.Request{Path: path, Body: body}).Fields() {
		name := string(f.In) + " " + f.Name
		if _, taken := fields[name]; taken { // a form may repeat a name
			fields[name] += null + f.Value
		} else if f.Value != key || key == "" {
			fields[name] = f.Value
		}
	}
	return fields
}

func (f *form) learnAsked() {
	f.seesPath = !slices.ContainsFunc(f.fresh, func(w *Window) bool { return w.Path == "" })
	for _, w := range f.fresh {
		fields := f.fieldsOf(w.Key, w.Path, w.Request)
		if f.asked == nil {
			f.asked = fields
		}
		for name, value := range f.asked {
			if fields[name] != value {
				f.asked[name] = ""
			}
		}
	}
}

func (f *form) fieldsOf(key, path, body string) map[string]string {
	if !f.seesPath {
		path = ""
	}
	return fieldsOf(key, path, body)
}

// asks reports whether a request differs from those of the controls only where those differ from each other.
func (f *form) asks(fields map[string]string) bool {
	return maps.EqualFunc(f.asked, fields, func(usual, value string) bool { return usual == "" || usual == value })
}

// contentOf has the values of a new row. Of an update it has each new value, or the step of a number.
func contentOf(c Change) values {
	if c.Old == nil || c.New == nil {
		return delta.Flatten(c.New)
	}
	content := values{}
	for _, u := range delta.Of(c.Old, c.New) {
		if content[u.Path] = u.New; u.Difference() != nil {
			content[u.Path] = u.Difference().RatString()
		}
	}
	return content
}

// keepCommon takes out of usual what a further row does not have. usual may be nil.
func keepCommon(usual, row values) values {
	if usual == nil {
		usual = values{}
		maps.Copy(usual, row)
	}
	maps.DeleteFunc(usual, func(at path, text string) bool { return row.Text(at) != text })
	return usual
}

func (f *form) learnContents() {
	f.contents = map[access]values{}
	for _, w := range f.fresh {
		for _, c := range w.Changes {
			f.contents[accessOf(c)] = keepCommon(f.contents[accessOf(c)], contentOf(c))
		}
	}
}

// apartFrom has the values that tell the writes of a form from those of another, such as the kind of an audit row.
// writes is false if the other form does not touch the table in this way.
func (f *form) apartFrom(other *form, how access) (telling values, writes bool) {
	theirs, writes := other.contents[how]
	telling = maps.Clone(f.contents[how])
	maps.DeleteFunc(telling, func(at path, text string) bool { return theirs.Text(at) == null || theirs[at] == text })
	return telling, writes
}

func holdsAll(row, wanted values) bool {
	for at, text := range wanted {
		if row.Text(at) != text {
			return false
		}
	}
	return true
}
