package redact

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"io"
	"strings"
)

const (
	gzipMagic   = "\x1f\x8b\x08"
	mostInflate = 16 << 20
)

// encoded replaces the whole of s if its content has a secret.
func (p pass) encoded(s, content string) string {
	if p.text(content) != content {
		return p.secret(s)
	}
	return s
}

// encodedWords looks into base64, and into hexadecimal as databases print binary columns.
func (p pass) encodedWords(s string) string {
	e := editor{text: s}
	for from, to := range words(s, "+/_-") {
		if to-from < shortest*4/3 {
			continue
		}
		e.change(from, to, func(word string) string {
			if content, err := hex.DecodeString(strings.TrimPrefix(strings.TrimPrefix(word, "0x"), "x")); err == nil {
				return p.encoded(word, string(content))
			}
			return p.encoded(word, fromBase64(word))
		})
	}
	return e.result()
}

// fromBase64 decodes as much as it can.
func fromBase64(word string) string {
	encoding := base64.RawStdEncoding
	if strings.ContainsAny(word, "-_") {
		encoding = base64.RawURLEncoding
	}
	content, _ := encoding.DecodeString(strings.TrimRight(word, "="))
	return string(content)
}

// inflate decompresses as much as it can.
func inflate(s string) string {
	zip, err := gzip.NewReader(strings.NewReader(s))
	if err != nil {
		return s[len(gzipMagic):]
	}
	content, _ := io.ReadAll(io.LimitReader(zip, mostInflate))
	return string(content)
}
