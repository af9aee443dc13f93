package workload

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/target"
)

// spellingsShape uses keys, clients, mix, retry. Each key is first used in the usual way. After that it is used with other spellings of the same
// request, with other requests, and in other scopes.
var spellingsShape = Shape{
	Name: "spellings",
	Does: "the same body spelled otherwise, other bodies under the same key, and the same key of other users and routes",
	build: func(b *builder) {
		for i := 0; i < b.Keys && !b.done(); i++ {
			o := b.fresh(false)
			o.Client = i % b.Clients
			variants := b.variants(&o)
			if i%2 == 1 {
				o.Group = b.nextGroup() // the first variant races the original: only one of the two may execute
			}
			original := b.send(o)
			if i%2 == 1 {
				rival := max(0, slices.IndexFunc(variants, func(v history.Operation) bool { return v.Request != o.Request || !b.mayCompareBytes() }))
				b.send(variants[rival])
				variants = slices.Delete(variants, rival, rival+1)
			}
			for _, v := range variants {
				v.Group, v.After = 0, original
				v.Once = v.Once || v.Request == o.Request && !bytes.Equal(v.Body, o.Body) && b.mayCompareBytes()
				b.send(v)
			}
			b.scopeVariants(o, original)
		}
	},
}

// mayCompareBytes reports whether the service may refuse another spelling, which it must still not execute.
func (b *builder) mayCompareBytes() bool {
	p := b.contract.Promise(contract.Respelled)
	return !b.contract.Traced && (p.Does != contract.Replays || p.Or != contract.Unstated)
}

// stringValue finds the first letter of a string value in JSON.
var stringValue = regexp.MustCompile(`(:\s*")([A-Za-z])`)

// variants are other spellings of o's request, and other requests; the first is another request. It may add a member to o's own body.
func (b *builder) variants(o *history.Operation) (out []history.Operation) {
	e, _ := b.target.Endpoint(o.Route)
	body := string(o.Body)
	object := strings.HasPrefix(body, "{") && strings.HasSuffix(strings.TrimSpace(body), "}")
	switch {
	case object && e.FreeField != "":
		note := notes[int(b.serial)%len(notes)]
		o.Body = []byte(withMember(body, e.FreeField, note.body))
		out = append(out, other(*o, note.name, withMember(body, e.FreeField, note.other)), other(*o, e.FreeField+" left out", body))
	case e.UsesPosition():
		v := other(*o, "other position", body)
		v.Path = e.Render(target.Usual, target.Values{Key: o.Key, Position: "999999999"}).Path
		out = append(out, v)
	}
	if e.Has(target.Other) {
		v := b.withOtherRequest(*o, target.Other)
		out = append(out, other(*o, "other_body", string(v.Body)))
	}
	body = string(o.Body)
	switch {
	case body == "" && !b.contract.Traced:
		return append(out, same(*o, "byte for byte", body))
	case !object:
		return append(out, b.invalid(*o, "empty", ""), same(*o, "byte for byte", body))
	}
	if at := stringValue.FindStringSubmatchIndex(body); at != nil {
		letter := body[at[4]]
		out = append(out, same(*o, "string escapes", body[:at[4]]+fmt.Sprintf(`\u%04X`, letter)+body[at[5]:]))
	}
	if varied := (request.Request{Body: body}).Varied(o.Key, target.Token(o.Key)); len(varied) > 0 && !e.Has(target.Other) && !b.contract.Traced {
		out = append(out, other(*o, "another value", varied[b.rnd.IntN(len(varied))].Body))
	}
	out = append(out, other(*o, "one member more", withMember(body, "note", "1")))
	return append(out, b.objectVariants(*o)...)
}

// objectVariants are those that any JSON object has.
func (b *builder) objectVariants(o history.Operation) []history.Operation {
	body := string(o.Body)
	variants := []history.Operation{
		same(o, "byte for byte", body),
		same(o, "white space", spacedOut(body)),
		same(o, "key order", reverseMembers(body)),
		b.invalid(o, "not JSON", strings.TrimSuffix(body, "}")),
		b.invalid(o, "another that is not JSON", strings.TrimSuffix(body, "}")+"]"),
		b.invalid(o, "empty", ""),
		b.invalid(o, "null", "null"),
		b.invalid(o, "array", "["+body+"]"),
	}
	// A service may read no body, null and {} as the same request. The bundled server keeps them all, for its released plans.
	isEmpty := strings.Join(strings.Fields(body), "") == "{}" && !b.contract.Traced
	return slices.DeleteFunc(variants, func(v history.Operation) bool { return isEmpty && (len(v.Body) == 0 || string(v.Body) == "null") })
}

// stringOrSign matches a whole JSON string, or a sign outside one.
var stringOrSign = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[{}:]`)

// spacedOut adds white space to a JSON text. Its strings stay as they are.
func spacedOut(body string) string {
	spaced := map[string]string{"{": "{ ", "}": "\t}", ":": " :\r\n "}
	return " \n" + stringOrSign.ReplaceAllStringFunc(body, func(found string) string { return cmp.Or(spaced[found], found) }) + "\n"
}

// same is o in another spelling of the same request.
func same(o history.Operation, spelling, body string) history.Operation {
	o.Spelling, o.Body = "same: "+spelling, []byte(body)
	return o
}

// other is another request under o's key.
func other(o history.Operation, spelling, body string) history.Operation {
	o.Spelling, o.Body = "other: "+spelling, []byte(body)
	o.Request += "/" + spelling
	return o
}

// invalid is a body that no client sends. A service may always answer it with an error, so it is not retried.
func (b *builder) invalid(o history.Operation, spelling, body string) history.Operation {
	if o = other(o, spelling, body); !b.contract.Traced {
		o.Once, o.Retry = true, ""
	}
	return o
}

// scopeVariants sends o's key for another user and to another endpoint. Each must be executed.
func (b *builder) scopeVariants(o history.Operation, original int64) {
	o.Group, o.After = 0, original
	if e, _ := b.target.Endpoint(o.Route); !e.UsesPosition() && len(b.accounts) > 1 {
		i := b.rnd.IntN(len(b.accounts))
		if b.accounts[i].ID == o.User {
			i = (i + 1) % len(b.accounts)
		}
		v := b.as(b.accounts[i].ID, o)
		v.Spelling = "scope: another user"
		b.send(v)
	}
	if _, left := b.contract.Unstated["scope-isolated"]; left {
		return // a key may be the same for all endpoints
	}
	for _, w := range b.endpoints {
		if w.Name() == o.Route || w.UsesPosition() {
			continue
		}
		v := b.withoutKey(w.Endpoint, target.Usual, o.Key)
		v.Keys, v.Key, v.Client, v.After = o.Keys, o.Key, o.Client, original
		v = b.as(o.User, v)
		v.Spelling = "scope: another route"
		b.send(v)
		return
	}
}

// note is a pair of values that must not have the same request hash.
type note struct{ name, body, other string }

var notes = []note{
	{"1 against 1.0", `1`, `1.0`},
	{"1 against 1e0", `1`, `1e0`},
	{"past 2^53", `9007199254740992`, `9007199254740993`},
	{"fraction past a double", `0.1`, `0.1000000000000000055511151231257827`},
	{"number against string", `1`, `"1"`},
	{"null against false", `null`, `false`},
	{"array order", `[1,2]`, `[2,1]`},
	{"nested value", `{"a":{"b":[1,{"c":2}]}}`, `{"a":{"b":[1,{"c":3}]}}`},
	{"letter case", `"Straße"`, `"STRASSE"`},
	{"composed against decomposed", `"\u00e9"`, `"e\u0301"`},
	{"empty string against null", `""`, `null`},
	{"0 against -0", `0`, `-0`},
}

// withMember adds a member to the end of a JSON object.
func withMember(body, name, value string) string {
	inner := strings.TrimSuffix(strings.TrimSpace(body), "}")
	if strings.TrimSpace(inner) != "{" {
		inner += ","
	}
	return inner + `"` + name + `":` + value + "}"
}

// reverseMembers reverses the members of an object. Nested objects stay as they are.
func reverseMembers(body string) string {
	inner := strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(body), "{"), "}")
	var members []string
	depth, from, quoted := 0, 0, false
	for i := 0; i < len(inner); i++ {
		switch c := inner[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		case c == ',' && depth == 0:
			members, from = append(members, inner[from:i]), i+1
		}
	}
	members = append(members, inner[from:])
	slices.Reverse(members)
	return "{" + strings.Join(members, ",") + "}"
}
