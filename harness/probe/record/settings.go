package record

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"hash"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Tests that start their own server may give it other secrets than the started service has. This file finds those.

// Setting is a variable that the tests set otherwise than the service.
type Setting struct{ Name, Value, Source string }

// Settings have each name once.
type Settings struct {
	Proven []Setting // a recorded token is signed with the value
	Likely []Setting // they look like secrets, and only a replay can show whether they are needed
}

func findSettings(t target.Target, kept []*Kept) (s Settings) {
	kept = slices.DeleteFunc(slices.Clone(kept), func(k *Kept) bool { return !k.OwnServer })
	if len(kept) == 0 {
		return s
	}
	candidates, tokens := settingsOfTests(t), tokensIn(kept)
	taken := map[string]bool{}
	choose := func(fits func(Setting) bool) (chosen []Setting) {
		for _, c := range candidates {
			if _, stated := t.Start.Env[c.Name]; stated || taken[c.Name] || !fits(c) {
				continue
			}
			taken[c.Name] = true
			if c.Value != t.Project().Lookup(c.Name) {
				chosen = append(chosen, c)
			}
		}
		return chosen
	}
	s.Proven = choose(func(c Setting) bool {
		return slices.ContainsFunc(tokens, func(t token) bool { return t.isSignedWith(c.Value) })
	})
	s.Likely = choose(func(c Setting) bool {
		return namesSecret.MatchString(c.Name) && !strings.Contains(c.Value, "://") ||
			slices.ContainsFunc(tokens, func(t token) bool { return t.isIssuedUnder(c.Value) })
	})
	return s
}

var (
	namesSecret = regexp.MustCompile(`SECRET|(KEYS?|TOKENS?|SALT|PEPPER)$`)
	ofTests     = regexp.MustCompile(`(?i)test|spec\b|e2e|jest|mocha|phpunit|\bci\b`)
	// assignment matches NAME=value, and a name before a text in quotes, as in Setenv("NAME", "value") or NAME: 'value'.
	assignment = regexp.MustCompile(`\b([A-Z][A-Z0-9_]{2,})(?:=([^\s"'$;&\\]+)|["']?\]?\s*(?:[|?]{0,2}=|:|,|value=)\s*(?:"([^"]+)"|'([^']+)'))`)
)

// settingsOfTests lists what the command, the files of its tests and their env files set. The strongest come first.
func settingsOfTests(t target.Target) (all []Setting) {
	read := func(source, line string) {
		for _, m := range assignment.FindAllStringSubmatch(line, -1) {
			all = append(all, Setting{m[1], m[2] + m[3] + m[4], source})
		}
	}
	isOfTests := func(file string) bool { return ofTests.MatchString(file) || isWordOf(t.Record, file) }
	envFiles, isEnvFile := t.Project().EnvFiles(), map[string]bool{}
	for _, file := range envFiles {
		isEnvFile[file.Name] = true
	}
	read("the command", t.Record)
	for file, line := range project.Lines(t.WorkDir()) {
		hasScripts := slices.Contains([]string{"package.json", "Makefile"}, path.Base(file))
		if !isEnvFile[file] && strings.ContainsAny(line, "=\"'") && (isOfTests(file) || hasScripts && ofTests.MatchString(line)) {
			read(file, line)
		}
	}
	for _, file := range envFiles {
		for _, name := range slices.Sorted(maps.Keys(file.Values)) {
			if isOfTests(file.Name) {
				all = append(all, Setting{name, file.Values[name], file.Name})
			}
		}
	}
	return slices.DeleteFunc(all, func(s Setting) bool { return s.Value == "" || strings.Contains(s.Value, "{{") })
}

// isWordOf reports whether a command names a file.
func isWordOf(command, file string) bool {
	words := strings.FieldsFunc(command, func(c rune) bool { return strings.ContainsRune(" =;\"'", c) })
	return slices.ContainsFunc(words, func(word string) bool { return path.Clean(word) == file })
}

// token is a JSON Web Token.
type token struct {
	signed            string
	claims, signature []byte
}

var webToken = regexp.MustCompile(redact.WebToken)

func tokensIn(kept []*Kept) (tokens []token) {
	for _, k := range kept {
		for _, text := range webToken.FindAllString(fmt.Sprintf("%s %s %s", k.Path, k.Header, k.Body), 4) {
			parts := strings.Split(text, ".")
			claims, _ := base64.RawURLEncoding.DecodeString(parts[1]) // a broken token fits no setting
			signature, _ := base64.RawURLEncoding.DecodeString(parts[2])
			tokens = append(tokens, token{parts[0] + "." + parts[1], claims, signature})
		}
	}
	return tokens
}

var hashOfSize = map[int]func() hash.Hash{sha256.Size: sha256.New, sha512.Size384: sha512.New384, sha512.Size: sha512.New}

func (t token) isSignedWith(secret string) bool {
	newHash := hashOfSize[len(t.signature)]
	if newHash == nil {
		return false
	}
	mac := hmac.New(newHash, []byte(secret))
	mac.Write([]byte(t.signed))
	return hmac.Equal(mac.Sum(nil), t.signature)
}

// isIssuedUnder reports whether a value is the issuer or an audience of the token.
func (t token) isIssuedUnder(value string) bool {
	names := append(gjson.GetBytes(t.claims, "aud").Array(), gjson.GetBytes(t.claims, "iss"))
	return slices.ContainsFunc(names, func(name gjson.Result) bool { return name.Str == value })
}
