package apiguard

import (
	"slices"

	"golang.org/x/exp/apidiff"
)

// Breaks lists the changes that can break a program that was written for the released API.
func Breaks(released, current API) (breaks []string, err error) {
	description, err := Describe(current)
	if err != nil {
		return nil, err
	}
	current = Parse(description, current)
	for _, path := range released.Paths {
		if !slices.Contains(current.Paths, path) {
			breaks = append(breaks, path+": removed")
			continue
		}
		before, err := released.Import(path)
		if err != nil {
			return nil, err
		}
		now, err := current.Import(path)
		if err != nil {
			return nil, err
		}
		for _, change := range apidiff.Changes(before, now).Changes {
			if !change.Compatible {
				breaks = append(breaks, path+": "+change.Message)
			}
		}
	}
	slices.Sort(breaks)
	return slices.Compact(breaks), nil
}
