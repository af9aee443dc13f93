package evidence

import (
	"slices"
	"strings"
)

// Declares reports whether a list of a target file names a place, or one that contains it. At the end of an entry, **
// stands for any text.
func Declares(list []string, place string) bool {
	return slices.ContainsFunc(list, func(entry string) bool {
		start, open := strings.CutSuffix(entry, "**")
		return entry == place || strings.HasPrefix(place, entry+".") || open && strings.HasPrefix(place, start)
	})
}
