package service

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
)

// keyMatcher finds the request of a key that a service does not pass on as it is, but hashed, without hyphens, or cut.
type keyMatcher struct {
	names  map[string]string // by another form
	sorted []string
}

func (o Owners) newKeyMatcher() keyMatcher {
	f := keyMatcher{names: map[string]string{}, sorted: o.Names()}
	slices.Sort(f.sorted)
	for _, name := range f.sorted {
		if len(name) < ShortestName {
			continue
		}
		long, middle, short := sha256.Sum256([]byte(name)), sha1.Sum([]byte(name)), md5.Sum([]byte(name))
		for _, form := range []string{hex.EncodeToString(long[:]), hex.EncodeToString(middle[:]), hex.EncodeToString(short[:]), strings.ReplaceAll(name, "-", "")} {
			f.names[form] = name
		}
	}
	return f
}

// find returns the name that a text is another form of; "" for none.
func (f keyMatcher) find(text string) string {
	if len(text) < ShortestName {
		return ""
	}
	if name := f.names[strings.ToLower(text)]; name != "" {
		return name
	}
	if at, _ := slices.BinarySearch(f.sorted, text); at < len(f.sorted) && strings.HasPrefix(f.sorted[at], text) {
		return f.sorted[at]
	}
	return ""
}
