package workload

import (
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
)

// malformedShape uses keys (number of headers sent, each form in turn), mix. Among the forms are two spellings of a valid key that was used before.
var malformedShape = Shape{
	Name: "malformed",
	Does: "keys that are no UUID, in every form that careless parsers accept, and one UUID in two spellings that are one key",
	build: func(b *builder) {
		for i := 0; i < b.Keys && !b.done(); i++ {
			f := forms[i%len(forms)]
			if !b.target.Key.IsUUID() {
				f = form{name: "malformed", lines: one(b.target.Key.MalformedValue)}
			}
			if f.valid && !b.parsesKeys() {
				f.name, f.lines = "as before", one(func(k string) string { return k })
			}
			o := b.fresh(false)
			o.Client = i % b.Clients
			if f.valid {
				o.After = b.send(o)
			} else {
				o.Key = ""
			}
			o.Spelling = "key: " + f.name
			o.Keys = f.lines(o.Keys[0])
			b.send(o)
		}
	},
}

// parsesKeys reports whether the profile of the service says that keys are UUIDs. For the IETF's draft and for Stripe
// they are texts, in which case counts.
func (b *builder) parsesKeys() bool {
	profile, _ := contract.FindProfile(b.target.Contract.Profile)
	refusesOthers := b.contract.Promise(contract.KeyMalformed).Does == contract.Refuses
	return len(b.contract.Promises) == 0 || profile.Format == string(target.KeyUUID4) && refusesOthers
}

// form is one way to write a key in a request.
type form struct {
	name  string
	valid bool                      // the server must accept it as the key; otherwise nothing may be executed
	lines func(key string) []string // values of the header lines
}

var forms = []form{
	{name: "empty", lines: one(func(string) string { return "" })},
	{name: "braces", lines: one(func(k string) string { return "{" + k + "}" })},
	{name: "urn", lines: one(func(k string) string { return "urn:uuid:" + k })},
	{name: "32 digits", lines: one(func(k string) string { return strings.ReplaceAll(k, "-", "") })},
	{name: "twice, same", lines: func(k string) []string { return []string{k, k} }},
	{name: "twice, different", lines: func(k string) []string { return []string{k, "0" + k[1:]} }},
	{name: "not hexadecimal", lines: one(func(k string) string { return k[:35] + "g" })},
	{name: "too long", lines: one(func(k string) string { return k + "0" })},
	{name: "too short", lines: one(func(k string) string { return k[:35] })},
	{name: "hyphens moved", lines: one(func(k string) string { return k[:7] + "-" + k[7:8] + k[9:] })},
	{name: "list", lines: one(func(k string) string { return k + ", " + k })},
	{name: "quoted", lines: one(func(k string) string { return `"` + k + `"` })},
	{name: "upper case", valid: true, lines: one(strings.ToUpper)},
	{name: "mixed case", valid: true, lines: one(func(k string) string { return strings.ToUpper(k[:18]) + k[18:] })},
}

func one(spell func(string) string) func(string) []string {
	return func(key string) []string { return []string{spell(key)} }
}
