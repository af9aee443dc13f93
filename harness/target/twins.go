package target

import (
	"slices"
	"strings"
)

// Only two processes of a worker show an overlap. So a test gives each worker that it has found in the project a second
// process, its twin. That number is a guess, on which no failure may rest.

// WithTwins returns the target with those processes.
func WithTwins(t Target) Target {
	t.Companions, t.twinned = slices.Clone(t.Companions), nil
	for i, c := range t.Companions {
		if c.Found && c.Replicas == 0 && c.Every == "" {
			t.Companions[i].Replicas = 2
			t.twinned = append(t.twinned, c.Name)
		}
	}
	return t
}

// WithoutTwins takes WithTwins back.
func WithoutTwins(t Target) Target {
	t.Companions = slices.Clone(t.Companions)
	for i, c := range t.Companions {
		if slices.Contains(t.twinned, c.Name) {
			t.Companions[i].Replicas = 0
		}
	}
	t.twinned = nil
	return t
}

// Twinned names the companions that have a twin.
func Twinned(t Target) []string { return t.twinned }

// IsTwin reports whether a process runs only by that guess.
func IsTwin(r *Replica) bool {
	name, isCompanion := strings.CutPrefix(r.field, "companions.")
	return isCompanion && r.Number > 1 && slices.Contains(r.target.twinned, name)
}
