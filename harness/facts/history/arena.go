package history

import "hash/maphash"

// arena is the memory for the values of one batch. The next batch uses it again, so that reading a file makes no garbage.
type arena struct {
	attempts []Attempt
	bytes    []byte   // bodies, one after another
	texts    []string // keys and header lines
}

// stringCache holds the strings that a file had lately. Lines of one key follow each other.
type stringCache [1024]string

var recentSeed = maphash.MakeSeed()

// find returns v as a string, without a new allocation if it was read lately.
func (r *stringCache) find(v []byte) string {
	slot := &r[maphash.Bytes(recentSeed, v)%uint64(len(r))]
	if *slot != string(v) {
		*slot = string(v)
	}
	return *slot
}
