package effect

import (
	"crypto"
	_ "crypto/md5"    // for hashes
	_ "crypto/sha1"   // the same
	_ "crypto/sha256" // the same
	_ "crypto/sha512" // the same
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"
)

// This file is about tokens that a client is told, and of which the service keeps only a hash.

var hashes = []crypto.Hash{crypto.MD5, crypto.SHA1, crypto.SHA256, crypto.SHA512}

// isOpaque reports whether a text can be a token.
func isOpaque(text string) bool {
	const shortest = 16
	return len(text) >= shortest && hasDigit(text) && !strings.ContainsAny(text, " :") && parse(text).n == nil
}

// tells reports whether an answer has a value, or the token whose hash that value is.
func (d *document) tells(value string) bool { return d.mentions(value) || d.hasDigest(value) }

func (d *document) hasDigest(value string) bool {
	if len(value) < crypto.MD5.Size() { // no hash is shorter
		return false
	}
	if d.digests == nil {
		d.digests = map[string]bool{}
		for _, member := range d.values() {
			for _, hash := range hashes {
				h := hash.New()
				h.Write([]byte(member))
				sum := h.Sum(nil)
				for _, encode := range []func([]byte) string{hex.EncodeToString, base64.RawStdEncoding.EncodeToString, base64.RawURLEncoding.EncodeToString} {
					d.digests[encode(sum)] = true
				}
			}
		}
	}
	return d.digests[strings.TrimRight(strings.TrimPrefix(value, `\x`), "=")]
}

// holdsDigest reports whether each execution writes the hash of a token in its answer to a place.
func (m *Model) holdsDigest(p Place) bool {
	return m.eachOwnValue(p, func(w *measured, value string) bool { return w.answer.hasDigest(value) })
}

// handsOutSecret reports whether the answer to each execution has a token that its replays have too, and that no change
// shows beside the stored answer. Any generated value may then be derived from that token.
func (m *Model) handsOutSecret() bool {
	own := m.repetitions[:m.ownRepetitions()]
	return len(own) > 0 && !slices.ContainsFunc(own, func(again *measured) bool {
		w := m.firstOf(again)
		for _, text := range w.answer.values() {
			inOther := func(other *measured) bool { return other != w && other.answer.contains(text) }
			shows := func(r *row) bool {
				return !m.answerStores[r.table] && !m.expires[r.table] && r.document().contains(text) // a cache may copy the answer
			}
			if isOpaque(text) && !strings.Contains(text, w.Key) && !w.request.contains(text) && again.answer.contains(text) &&
				!slices.ContainsFunc(m.fresh, inOther) && !slices.ContainsFunc(w.rows, shows) {
				return false
			}
		}
		return true
	})
}
