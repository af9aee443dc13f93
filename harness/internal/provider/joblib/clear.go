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
		uses, err := s.RunScript(ctx, l.Find, "")
		if err != nil {
			return nil, fmt.Errorf("the script find of %s failed: %w", l.Name, err)
		}
		for _, found := range slices.DeleteFunc(uses, func(row []string) bool { return len(row) == 0 }) {
			rows, err := s.RunScript(ctx, strings.ReplaceAll(l.Clear, placeholder, found[0]), found...)
			if err != nil {
				return nil, fmt.Errorf("the script clear of %s failed: %w", l.Name, err)
			}
			if len(rows) > 0 {
				cleared = append(cleared, l.Name)
			}
		}
	}
	return slices.Compact(cleared), nil
}
