package apiguard

import (
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// Changes are the differences between a released API and the current one.
type Changes struct {
	Breaks []string // can break a program that was written for the release
	Added  []string // the new packages, and the new names as PACKAGE.NAME or PACKAGE.TYPE.MEMBER
}

// Compare lists the changes since a release.
func Compare(released, current API) (c Changes, err error) {
	description, err := Describe(current)
	if err != nil {
		return c, err
	}
	current = Parse(description, current)
	for _, path := range current.Paths {
		if !slices.Contains(released.Paths, path) {
			c.Added = append(c.Added, path)
		}
	}
	for _, path := range released.Paths {
		if !slices.Contains(current.Paths, path) {
			c.Breaks = append(c.Breaks, path+": removed")
			continue
		}
		before, err := released.Import(path)
		if err != nil {
			return c, err
		}
		now, err := current.Import(path)
		if err != nil {
			return c, err
		}
		for _, change := range apidiff.Changes(before, now).Changes {
			name, added := strings.CutSuffix(change.Message, ": added")
			switch {
			case !change.Compatible:
				c.Breaks = append(c.Breaks, path+": "+change.Message)
			case added:
				name, _, _ = strings.Cut(name, ", method set of ")
				c.Added = append(c.Added, path+"."+plainReceiver.Replace(name))
			}
		}
	}
	slices.Sort(c.Breaks)
	slices.Sort(c.Added)
	return Changes{slices.Compact(c.Breaks), slices.Compact(c.Added)}, nil
}

var plainReceiver = strings.NewReplacer("(*", "", ")", "")
