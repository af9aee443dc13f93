package mysqlwire

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"slices"
)

const cachingSHA2 = "caching_sha2_password"

// proofOf shows a server that the client knows a password. Every other plugin is taken for mysql_native_password.
func proofOf(plugin, password string, seed []byte) []byte {
	if password == "" {
		return nil
	}
	if plugin == cachingSHA2 {
		once := sha256.Sum256([]byte(password))
		twice := sha256.Sum256(once[:])
		mask := sha256.Sum256(slices.Concat(twice[:], seed))
		return masked(once[:], mask[:])
	}
	once := sha1.Sum([]byte(password))
	twice := sha1.Sum(once[:])
	mask := sha1.Sum(slices.Concat(seed, twice[:]))
	return masked(once[:], mask[:])
}

// encryptPassword is for the first log-in with caching_sha2_password, for which the server needs the password itself.
func encryptPassword(password string, seed, publicKey []byte) ([]byte, error) {
	if block, _ := pem.Decode(publicKey); block != nil && len(seed) > 0 {
		parsed, _ := x509.ParsePKIXPublicKey(block.Bytes)
		if key, ok := parsed.(*rsa.PublicKey); ok {
			return rsa.EncryptOAEP(sha1.New(), rand.Reader, key, masked([]byte(password+"\x00"), seed), nil)
		}
	}
	return nil, errors.New("the server has sent no RSA key")
}

// masked changes b by XOR with a mask that repeats.
func masked(b, mask []byte) []byte {
	for i := range b {
		b[i] ^= mask[i%len(mask)]
	}
	return b
}
