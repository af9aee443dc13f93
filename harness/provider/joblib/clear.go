package joblib

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// Clear removes the unfinished jobs from a store that was filled with a copy. They are no work of the test's requests.
// It returns the names of the libraries that had some.
func Clear(ctx context.Context, libraries []Library, driver string, s Scripter) (cleared []string, _ error) {
	defer s.EndScripts(ctx)
	for _, l := range libraries {
		if l.Store != driver || l.Clear == "" {
			continue
		}
		uses, err := findIn(ctx, s, &l)
		if err != nil {
			return nil, err
		}
		for _, u := range uses {
			had, err := u.runIn(ctx, s, "clear", l.Clear)
			if err != nil {
				return nil, err
			}
			if had {
				cleared = append(cleared, l.Name)
			}
		}
	}
	return slices.Compact(cleared), nil
}

// findIn lists the uses of a library in one store.
func findIn(ctx context.Context, s Scripter, l *Library) (uses []Use, _ error) {
	rows, err := s.RunScript(ctx, l.Find, "")
	if err != nil {
		return nil, fmt.Errorf("the script find of %s failed: %w", l.Name, err)
	}
	for _, row := range rows {
		if len(row) > 0 {
			uses = append(uses, newUse(l, row))
		}
	}
	return uses, nil
}

// runIn runs the script of a field in one store, and reports whether it has returned a row. The script may be "".
func (u Use) runIn(ctx context.Context, s Scripter, field, script string) (bool, error) {
	if script == "" {
		return false, nil
	}
	rows, err := s.RunScript(ctx, strings.ReplaceAll(script, placeholder, u.Found), u.row()...)
	if err != nil {
		return false, fmt.Errorf("the script %s of %s failed: %w", field, u.Name, err)
	}
	return len(rows) > 0, nil
}
