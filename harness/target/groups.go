package target

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
)

// A scenario sends several routes together. That needs one key, one contract and one signature, but not one setup.

// Groups shares out some endpoints among targets whose endpoints can be sent together. text is the file of whole; if
// that records, it has the recorded requests as endpoints too. The first name of a group is its main endpoint.
func Groups(whole Target, text []byte, names []string) (groups []Target, _ error) {
	for len(names) > 0 {
		group, err := parse(whole.given, text, func(read *Target) error {
			names = read.narrowToGroup(names)
			return nil
		})
		if err != nil {
			return nil, err
		}
		group.file, group.Start.Downloads = whole.file, whole.Start.Downloads // a flag may have set it
		group.Redactor().AddAllOf(whole.Redactor())                           // a recording has shown what was typed
		groups = append(groups, group)
	}
	return groups, nil
}

// narrowToGroup keeps the first of some endpoints, and those with the same settings. It returns the others.
func (t *Target) narrowToGroup(names []string) (others []string) {
	if t.Listen {
		t.Record = listening
	}
	if t.Record != "" { // the recorded state has their rows
		t.Data, t.Reset, t.Seed = nil, Reset{}, Command{}
	}
	all, first := t.Endpoints, t.settingsOf(t.Endpoints[names[0]])
	file, kept := t.Setup, map[string]Endpoint{}
	for _, name := range names {
		if e := all[name]; !reflect.DeepEqual(t.settingsOf(e), first) && (len(kept) == 0 || !e.IsRead()) {
			others = append(others, name)
		} else {
			e.NoKey = e.NoKey && !t.refusesWithoutKey(e)
			kept[name] = e
		}
	}
	t.route, t.Main, t.Endpoints, t.Setup, t.setups = names[0], names[0], kept, nil, map[string][]int{}
	for _, name := range slices.Concat(names[:1], slices.Sorted(maps.Keys(kept))) {
		e := kept[name]
		e.setup = t.addSetup(name, e.withShared(file))
		kept[name] = e
	}
	t.take(first)
	return others
}

// settingsOf fills in those that an endpoint has from its file.
func (t Target) settingsOf(e Endpoint) RouteSettings {
	if t.refusesWithoutKey(e) {
		e.Key = &Key{In: KeyInNone}
	}
	own := t.Routes[e.Scope]
	return RouteSettings{
		cmp.Or(own.Key, e.Key, new(t.Key)), cmp.Or(own.Contract, e.Contract, new(t.Contract)), cmp.Or(own.Webhook, e.Webhook, new(t.Webhook)),
	}
}

// addSetup adds the steps of an endpoint, and returns its Sender.Setup. Equal steps get one place, so that endpoints
// share a log-in.
func (t *Target) addSetup(name string, steps []SetupStep) string {
	places := []int{}
	for _, s := range steps {
		at := slices.IndexFunc(t.Setup, func(known SetupStep) bool { return reflect.DeepEqual(known, s) })
		if at < 0 || slices.Contains(places, at) {
			at, t.Setup = len(t.Setup), append(t.Setup, s)
		}
		places = append(places, at)
	}
	if main, known := t.setups[""]; !known || slices.Equal(main, places) {
		name = ""
	}
	t.setups[name] = places
	return name
}

// IsFirstRoute reports whether an endpoint is the main one of the whole file.
func (t Target) IsFirstRoute(name string) bool { return len(t.declared) > 0 && t.declared[0] == name }
