package unnamed

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
)

// HasAgreed reports whether this user has agreed to run the service of a target file without protection.
func HasAgreed(file string) bool {
	_, err := os.Stat(agreementFile(file))
	return err == nil
}

// Agree remembers that on this machine. If it cannot, the next command asks again.
func Agree(file string) {
	if note := agreementFile(file); note != "" && os.MkdirAll(filepath.Dir(note), 0o755) == nil {
		_ = os.WriteFile(note, nil, 0o600)
	}
}

// agreementFile is "" without a cache folder.
func agreementFile(file string) string {
	cache, noCache := os.UserCacheDir()
	path, err := filepath.Abs(file)
	if noCache != nil || err != nil {
		return ""
	}
	return filepath.Join(cache, "idemstorm", "agreed", fmt.Sprintf("%.16x", sha256.Sum256([]byte(path))))
}
