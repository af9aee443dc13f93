package stages

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Earlier releases numbered the operations of a route. This file lets target files with such names keep working.

func (r *route) noteOtherNames(k *record.Kept) {
	r.Former = result.JoinNames(slices.DeleteFunc(slices.Clone(k.Former), func(name string) bool { return name == k.Name })...)
	r.Equal, r.EqualNames = k.Equal, result.JoinNames(k.EqualNames...)
}

// settingsName is the name under which the field routes has the settings of the route.
func (r *route) settingsName(of target.Target) string {
	for _, name := range append([]string{r.Name}, result.SplitNames(r.Former)...) {
		if _, found := of.Routes[name]; found {
			return name
		}
	}
	return r.Name
}

// renamed has the name of each route by its former names, unless another route now has such a name.
func renamed(all []*route) map[string]string {
	names := map[string]string{}
	for _, r := range all {
		for _, former := range result.SplitNames(r.Former) {
			names[former] = r.Name
		}
	}
	for _, r := range all {
		delete(names, r.Name)
	}
	return names
}

// tellEqual names the requests that a reader may miss in the list of routes.
func tellEqual(o Options, k *record.Kept) {
	if len(k.EqualNames) > 0 {
		o.tell(o.Target.Redactor().Text(fmt.Sprintf("The test of %s also stands for %.300s, which did the same.",
			k.Name, strings.Join(k.EqualNames, ", "))))
	}
}
