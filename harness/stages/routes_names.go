package stages

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/probe/record"
)

// tellUnmatched names each entry of the target file that means no recorded route, since it has no effect.
func tellUnmatched(o Options, all []*route) {
	t := o.Target
	entries := map[string][]string{
		"routes": slices.Sorted(maps.Keys(t.Routes)), "may_repeat": t.MayRepeat, "must_not_repeat": t.MustNotRepeat, "untested": t.Untested,
		result.FieldMayFailOpen: t.MayFailOpen,
	}
	for _, a := range t.Accept {
		entries["accept"] = slices.Concat(entries["accept"], a.Routes, a.Pair)
	}
	for _, field := range slices.Sorted(maps.Keys(entries)) {
		for _, name := range entries[field] {
			name = strings.TrimPrefix(name, "another ") // the second request of a pair
			isMeant := func(r *route) bool { return r.Name == name || field != "routes" && r.In([]string{name}) }
			if strings.Contains(name, " /") && !slices.ContainsFunc(all, isMeant) { // other names are duties or endpoints
				o.tell(fmt.Sprintf("%s: %s: %q matches no route; write its name as this test prints it, or remove it", o.File, field, name))
			}
		}
	}
}

// tellEqual names the requests that a reader may miss in the list of routes.
func tellEqual(o Options, k *record.Kept) {
	if len(k.EqualNames) > 0 {
		o.tell(o.Target.Redactor().Text(fmt.Sprintf("The test of %s also stands for %.300s, which did the same.",
			k.Name, strings.Join(k.EqualNames, ", "))))
	}
}
