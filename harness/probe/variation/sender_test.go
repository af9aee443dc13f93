package variation

import (
	"fmt"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestOnlyAPlainNumberOrTheIDOfAMailIsSentWithOtherSenders(t *testing.T) {
	const (
		keyless  = "key: {in: none}\n"
		numbered = `request: {path: /bot, body: '{"id": {{number:100000000-999999999}}, "n": {{number:1-9}}}'}` + "\n"
	)
	for lines, want := range map[string]string{
		keyless + numbered: "the member id",
		numbered:           "",
		keyless + numbered + "untested: [other-sender]":                                    "",
		keyless + `request: {path: /bot, body: '{"id": "{{unique}}"}'}`:                    "",
		keyless + `request: {path: '/bot/{{number:100000000-999999999}}', body: '{}'}`:     "",
		"request: {path: /bot, body: '{}'}\nkey: {in: body, name: id, value: '7'}":         "the member id",
		keyless + `request: {path: /inbox, body: '{"id": "<{{unique}}@sender.example>"}'}`: "the member id",
		keyless + `request: {path: /users, body: '{"id": "{{unique}}@sender.example"}'}`:   "",
	} {
		parsed, err := target.Parse("idemstorm.yaml", fmt.Appendf(nil, "version: %d\nstart: {command: [serve]}\n%s", target.Version, lines))
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := SharedID(parsed); got != want {
			t.Errorf("%s: %q, want %q", lines, got, want)
		}
	}
}

func TestADroppedSenderIsAQuestionAndNeverAFailure(t *testing.T) {
	saves := func(value, saved string, more ...effect.Change) attempt {
		changes := append(more, row("notes", fmt.Sprintf(`{"column": %q}`, saved)))
		return attempt{Status: 200, Success: true, Value: value, Changes: effect.Window{Changes: changes}}
	}
	adds := func(n string) attempt {
		return saves(n, n, effect.Change{Table: "totals", Row: "1", Old: []byte(`{"sum": 0}`), New: []byte(`{"sum": ` + n + `}`)})
	}
	varying := func(name string, first, second, alone attempt) tried {
		return tried{variation: variation{In: inBody, Name: name}, Experiments: []experiment{{First: first, Second: second, Alone: alone}}}
	}
	drop, refusal := attempt{Status: 200, Success: true}, attempt{Status: 409}
	chat := varying("chat", saves("41", "41"), drop, saves("42", "42"))
	for name, c := range map[string]struct {
		tried            []tried
		asks, notChecked bool
	}{
		"is dropped":       {[]tried{chat}, true, false},
		"is refused":       {[]tried{varying("chat", saves("41", "41"), refusal, saves("42", "42"))}, false, false},
		"is part of a key": {[]tried{chat, varying("user", saves("41", "41"), saves("42", "42"), attempt{})}, false, false},
		"is not saved":     {[]tried{varying("date", saves("41", "x"), drop, saves("42", "x"))}, false, false},
		"is an amount":     {[]tried{varying("cents", adds("41"), drop, adds("42"))}, false, false},
		"is unknown":       {[]tried{varying("chat", saves("41", "41"), drop, refusal)}, false, true},
	} {
		fresh := effect.Window{Kind: effect.Fresh, Changes: saves("41", "41").Changes.Changes}
		f := Facts{Contract: contractOf(t, "answers: {mismatch: [422]}"), Tried: c.tried, Number: "id", OnlySenders: true}
		f.Effects.Controls = []effect.Window{fresh, {Kind: effect.Repetition}, fresh}
		got := Judge(f)
		asks := len(got.Questions) == 1 && got.Questions[0].Kind == result.NarrowKey && strings.Contains(got.Open[0], "differed in chat")
		if asks != c.asks || len(got.Open) != len(got.Questions) || len(got.NotChecked) > 0 != c.notChecked || got.Tried[0].Violation != nil {
			t.Errorf("a value that %s: %+v", name, got)
		}
	}
}
