package sessions

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"strings"
)

// Laravel encrypts its cookies with a key among the variables of the project. The signature of a cookie shows which key.

// KeysAmong lists the values that may be keys of AES. A value may begin with "base64:".
func KeysAmong(values []string) (keys [][]byte) {
	for _, value := range values {
		key := []byte(value)
		if encoded, isEncoded := strings.CutPrefix(value, "base64:"); isEncoded {
			key, _ = base64.StdEncoding.DecodeString(encoded) // a wrong key signs no cookie
		}
		if len(key) == 16 || len(key) == 32 {
			keys = append(keys, key)
		}
	}
	return keys
}

// decrypt returns the text in a cookie such as {"iv": …, "value": …, "mac": …}, with its padding; "" if no key fits.
func decrypt(cookie []byte, keys [][]byte) string {
	var sealed struct{ IV, Value, MAC string }
	if len(keys) == 0 || json.Unmarshal(cookie, &sealed) != nil {
		return ""
	}
	iv, _ := base64.StdEncoding.DecodeString(sealed.IV) // the lengths are checked below
	text, _ := base64.StdEncoding.DecodeString(sealed.Value)
	if len(iv) != aes.BlockSize || len(text)%aes.BlockSize != 0 {
		return ""
	}
	for _, key := range keys {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(sealed.IV + sealed.Value))
		block, err := aes.NewCipher(key)
		if err == nil && hex.EncodeToString(mac.Sum(nil)) == sealed.MAC {
			cipher.NewCBCDecrypter(block, iv).CryptBlocks(text, text)
			return string(text)
		}
	}
	return ""
}
