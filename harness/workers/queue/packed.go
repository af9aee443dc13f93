package queue

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// SharedConfig is what a coordinator and its workers must have in common. The database gets its exported fields.
type SharedConfig struct {
	Version   string `json:"version"`             // of Idemstorm
	Target    string `json:"target"`              // the beginning of the SHA-256 of the target file
	Variables string `json:"variables,omitempty"` // the names of those whose values the requests hold

	key [sha256.Size]byte // encrypts tasks and answers
}

// shownDigest is how much of a file's SHA-256 tells it from other files. The rest stays secret.
const shownDigest = 12

// NewSharedConfig takes the SHA-256 of a target file, and the variables that its requests hold. A task has requests
// with their credentials, and tokens that a log-in has returned. So only who has that file and these values can read it.
func NewSharedConfig(version, digest string, variables map[string]string) SharedConfig {
	return SharedConfig{
		Version: version, Target: digest[:min(len(digest), shownDigest)],
		Variables: strings.Join(slices.Sorted(maps.Keys(variables)), ", "),
		key:       sha256.Sum256(fmt.Appendf(nil, "%q %q", digest, variables)), // fmt sorts a map
	}
}

// packed is a value as compressed and encrypted JSON.
type packed []byte

func (t SharedConfig) cipher() cipher.AEAD {
	block, _ := aes.NewCipher(t.key[:])            // the key has a valid size
	aead, _ := cipher.NewGCMWithRandomNonce(block) // the block is of AES
	return aead
}

func (t SharedConfig) pack(value any) (packed, error) {
	var out bytes.Buffer
	w, err := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	if err == nil {
		err = errors.Join(json.NewEncoder(w).Encode(value), w.Close())
	}
	return t.cipher().Seal(nil, nil, out.Bytes(), nil), err
}

func (t SharedConfig) unpack(p packed, value any) error {
	compressed, err := t.cipher().Open(nil, nil, p, nil)
	if err != nil {
		return err
	}
	r, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return err
	}
	return json.NewDecoder(r).Decode(value)
}

// difference says why a worker with these terms cannot do a task; "" if it can.
func (t SharedConfig) difference(wanted task) string {
	switch {
	case t.Version != wanted.Version:
		return fmt.Sprintf("it is idemstorm %s, and the coordinator %s; install the same version", t.Version, wanted.Version)
	case t.Target != wanted.Target:
		return fmt.Sprintf("the SHA-256 of its target file begins with %s, and that of the coordinator's with %s; give both the same file", t.Target, wanted.Target)
	case t.unpack(wanted.Setup, new(json.RawMessage)) != nil:
		return fmt.Sprintf("its variables differ from those of the coordinator; give both the same values of %s", cmp.Or(wanted.Variables, t.Variables))
	}
	return ""
}
