package variation

import (
	"net/url"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	values "github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/target"
)

// withVariants adds to what a person has typed the values that a plan makes of it. They would give a password away.
func withVariants(typed []redact.Typed) (all []redact.Typed) {
	for _, v := range typed {
		near := values.Nearest(v.Value)
		for _, value := range []string{v.Value, near, url.QueryEscape(near)} {
			all = append(all, redact.Typed{Field: v.Field, Value: value, Anywhere: v.Anywhere})
		}
		all = append(all, redact.Typed{Field: v.Field, Value: padded(v.Value), Anywhere: true})
	}
	return all
}

func hideVariants(t target.Target) {
	redact.AddTyped(t.Redactor(), withVariants(target.TypedFor(t))...)
}

func padded(value string) string { return value + strings.Repeat("x", longText) }

// Redact is service.Redact for facts. Those have each varied value without the field in which it is secret.
func Redact(t target.Target, f Facts) Facts {
	typed := withVariants(target.TypedFor(t))
	f = service.Redact(t, f)
	for _, v := range f.Tried {
		for i := range v.Experiments {
			e := &v.Experiments[i]
			for _, a := range []*attempt{&e.First, &e.Second, &e.Apart, &e.Alone} {
				if slices.ContainsFunc(typed, func(v redact.Typed) bool { return v.Value == a.Value }) {
					a.Value = redact.Pseudonym(t.Redactor(), a.Value)
				}
			}
		}
	}
	return f
}
