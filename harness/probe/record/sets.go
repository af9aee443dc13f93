package record

import "slices"

// A set of texts is a sorted list without duplicates.

func setOf(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }

// without lists the texts of a that the set b lacks.
func without(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(text string) bool {
		_, found := slices.BinarySearch(b, text)
		return found
	})
}

func common(a, b []string) []string { return without(a, without(a, b)) }

// diverge reports whether each set has a text that the other lacks.
func diverge(a, b []string) bool { return len(without(a, b)) > 0 && len(without(b, a)) > 0 }
