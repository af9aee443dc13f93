package evidence

import (
	"hash/maphash"
	"strings"
)

// stringStore holds the strings of a file in a few large pieces of memory. Strings that repeat within a short distance are stored once.
type stringStore struct {
	recent  [256]string
	piece   *strings.Builder
	scratch []byte
}

const pieceSize = 64 << 10

func newStringStore() *stringStore { return &stringStore{piece: new(strings.Builder)} }

var stringSeed = maphash.MakeSeed()

// shared returns an earlier string if it is equal and recent.
func (s *stringStore) shared(b []byte) string {
	slot := &s.recent[maphash.Bytes(stringSeed, b)%uint64(len(s.recent))]
	if *slot != string(b) {
		*slot = s.add(b)
	}
	return *slot
}

func (s *stringStore) add(b []byte) string {
	if s.piece.Cap()-s.piece.Len() < len(b) {
		s.piece = new(strings.Builder)
		s.piece.Grow(max(pieceSize, len(b)))
	}
	from := s.piece.Len()
	s.piece.Write(b)
	return s.piece.String()[from:]
}
