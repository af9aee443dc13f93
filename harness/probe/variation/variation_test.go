package variation

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestEachValueButTheKeyIsVariedAlone(t *testing.T) {
	usual := request{
		"/carts/19/pay?mode=fast&id=KEY",
		http.Header{"Authorization": {"Bearer ann"}, "Content-Type": {"application/json"}},
		` {"ref": "KEY", "gift": true, "none": null, "lines": [{"n": 9}, {"n": 5}, {"price": "1.50"}]}`,
	}
	list, _ := plan(usual, "KEY")
	var got []string
	for _, v := range list {
		first, second := v.pair(usual)
		switch whole := second.path + " " + second.header.Get("Authorization") + second.body; {
		case v.Kind != otherValue:
		case len(first.value) > longText:
			got = append(got, fmt.Sprint("long ", first.value[:4], first.value[longText+4:], second.value[longText+4:]))
		default:
			got = append(got, difference(usual.path+" Bearer ann"+usual.body, whole))
		}
	}
	want := `false, 8}, 1", u&id, 8/pay, o {"r, &idem, long 1.50ab, long fastab`
	if !slices.EqualFunc(got, strings.Split(want, ", "), strings.HasPrefix) {
		t.Errorf("%q", got)
	}
}

// difference is the rest of b from the first byte in which it differs from a.
func difference(a, b string) string {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return b[i:]
		}
	}
	return ""
}

func TestARespelledRequestMeansTheSame(t *testing.T) {
	form := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
	for _, c := range []struct {
		header     http.Header
		body, want string
	}{
		{nil, `{"a":[1,2],"b":"x,y"}`, "{\n\t\"b\" : \"x,y\",\n\t\"a\" : [1,2]\n}"},
		{form, "a=1&a=2&b=3", "b=3&a=1&a=2"},
		{form, "l[][a]=1&l[][b]=2", "l[][a]=1&l[][b]=2"},
		{nil, "<a/>", "<a/>"},
	} {
		if got := (request{header: c.header, body: c.body}).respelled().body; got != c.want {
			t.Errorf("%s: %q", c.body, got)
		}
	}
}

func row(table, columns string) effect.Change {
	return effect.Change{Table: table, New: []byte(columns)}
}

// paid is an execution. Its row has the amount in cents, and a copy of the request. Each request is logged.
func paid(value string, cents int) attempt {
	return attempt{Status: 201, Success: true, Value: value, Changes: effect.Window{Changes: []effect.Change{
		row("payments", fmt.Sprintf(`{"cents": %d, "raw": {"value": %q}}`, cents, value)), row("log", fmt.Sprintf(`{"value": %q}`, value)),
	}}}
}

func TestOnlyAControlAndAPromiseAccuseAService(t *testing.T) {
	replay := attempt{Status: 201, Success: true, Changes: effect.Window{Changes: []effect.Change{row("log", "{}")}}}
	twice := func(v variation, t experiment) tried { return tried{variation: v, Experiments: []experiment{t, t}} }
	body := variation{In: inBody}
	var (
		lost      = twice(body, experiment{First: paid("5", 500), Second: replay, Apart: paid("6", 600)})
		ignored   = twice(body, experiment{First: paid("5", 500), Second: replay, Apart: paid("6", 500)})
		invalid   = twice(body, experiment{First: paid("5", 500), Second: replay, Apart: attempt{Status: 400}, Alone: attempt{Status: 400}})
		deduped   = twice(body, experiment{First: paid("5", 500), Second: replay, Apart: replay, Alone: paid("6", 600)})
		own       = twice(body, experiment{First: paid("5", 500), Second: paid("6", 600)})
		compared  = twice(body, experiment{First: paid("5", 500), Second: attempt{Status: 422}, Apart: paid("6", 600)})
		usedUp    = twice(body, experiment{First: paid("5", 500), Second: attempt{Status: 409}, Apart: attempt{Status: 409}, Alone: paid("6", 600)})
		cutKey    = twice(variation{Kind: otherKey}, experiment{First: paid("", 500), Second: replay, Apart: paid("", 500)})
		byContent = twice(variation{Kind: otherKey}, experiment{First: paid("", 500), Second: replay, Apart: replay})
		spelled   = twice(variation{Kind: otherSpelling}, experiment{First: paid("", 500), Second: paid("", 500)})
		bytewise  = twice(variation{Kind: otherSpelling}, experiment{First: paid("", 500), Second: attempt{Status: 422}})
		flaky     = tried{variation: body, Experiments: []experiment{lost.Experiments[0], own.Experiments[0]}}
		user      = tried{variation{In: inHeader}, attempt{Status: 401}, lost.Experiments}
		tenant    = tried{variation{In: inHeader}, attempt{Status: 400}, lost.Experiments}
	)
	const ietf = "contract: {profile: ietf}"
	for name, c := range map[string]struct {
		file  string
		tried []tried
		want  string
	}{
		"promises nothing":            {"", []tried{lost}, ""},
		"refuses another difference":  {"", []tried{lost, compared}, "answer-mismatch"},
		"refuses a used cart":         {"", []tried{lost, usedUp}, ""},
		"has a profile":               {ietf, []tried{lost}, "answer-mismatch"},
		"states a status":             {"answers: {mismatch: [422]}", []tried{lost}, "answer-mismatch"},
		"replays by its contract":     {"contract: {profile: ietf, mismatch: {does: replays}}", []tried{lost, compared}, ""},
		"ignores the field":           {ietf, []tried{ignored, compared}, ""},
		"refuses the value":           {ietf, []tried{invalid}, ""},
		"knows the order anyway":      {ietf, []tried{deduped, byContent}, ""},
		"scopes its keys by the data": {ietf, []tried{own}, ""},
		"does not do it twice":        {ietf, []tried{flaky}, ""},
		"cuts keys":                   {"", []tried{cutKey}, "answer-similar_key"},
		"executes a spelling again":   {"", []tried{spelled}, "at-most-once"},
		"compares bytes":              {"", []tried{bytewise}, ""},
		"forgets the user":            {"", []tried{user}, "answer-other_user"},
		"shares keys by its contract": {"contract: {profile: ietf, other_user: {does: replays}}", []tried{user}, ""},
		"needs a header, no promise":  {"", []tried{tenant}, ""},
		"needs a header":              {ietf, []tried{tenant}, "answer-other_request"},
	} {
		fresh := effect.Window{Kind: effect.Fresh, Changes: paid("5", 500).Changes.Changes}
		controls := []effect.Window{fresh, {Kind: effect.Repetition, Changes: replay.Changes.Changes}, fresh}
		result := judge{work: learnWork(effect.Classify(effect.Facts{Controls: controls})), contract: contractOf(t, c.file), tried: c.tried}.result()
		got := ""
		for _, v := range result.Tried {
			got += v.Invariant
		}
		if got != c.want || name == "promises nothing" && !strings.Contains(fmt.Sprint(result.NotChecked), "got 201, and was not executed") {
			t.Errorf("%s: %q, want %q: %+v", name, got, c.want, result)
		}
	}
}

func TestBookkeepingThatNoControlHasMetIsNoExecution(t *testing.T) {
	shard := row("processed", `{"shard": 6, "n": 1}`)
	dropped := attempt{Status: 201, Success: true, Changes: effect.Window{Changes: []effect.Change{shard}}}
	lost := experiment{First: paid("5", 500), Second: dropped, Apart: paid("6", 600)}
	fresh := effect.Window{Kind: effect.Fresh, Changes: lost.First.Changes.Changes}
	controls := []effect.Window{fresh, {Kind: effect.Repetition, Changes: []effect.Change{row("log", "{}")}}, fresh}
	j := judge{work: learnWork(effect.Classify(effect.Facts{Controls: controls})), contract: contractOf(t, "answers: {mismatch: [422]}")}
	j.tried = []tried{{variation: variation{In: inBody}, Experiments: []experiment{lost, lost}}}
	if got := j.result().Tried; len(got) != 1 || got[0].Invariant != "answer-mismatch" {
		t.Errorf("%+v", got)
	}
}

func TestAUserWhoCannotBeMadeUpIsListedAsNotChecked(t *testing.T) {
	unknown := attempt{Status: 401}
	user := tried{variation{In: inHeader}, unknown, []experiment{{First: paid("5", 500), Second: unknown, Apart: unknown, Alone: unknown}}}
	for oneUser, want := range map[bool]int{true: 1, false: 0} {
		if got := (judge{work: learnWork(effect.Classify(effect.Facts{})), contract: contractOf(t, ""), oneUser: oneUser, tried: []tried{user}}).result().NotChecked; len(got) != want {
			t.Errorf("one user %v: %q", oneUser, got)
		}
	}
}

func contractOf(t *testing.T, lines string) contract.Contract {
	t.Helper()
	parsed, err := target.Parse("idemstorm.yaml", []byte("version: 6\nstart: {command: [serve]}\nrequest: {path: /pay, body: '{}'}\n"+lines))
	if err != nil {
		t.Fatal(err)
	}
	return parsed.StatedContract()
}

func TestSavedFactsGiveTheSameResultUntilAPlaceIsExcluded(t *testing.T) {
	again := experiment{First: paid("", 500), Second: paid("", 500)}
	fresh := effect.Window{Kind: effect.Fresh, Changes: again.First.Changes.Changes}
	f := Facts{Contract: contractOf(t, ""), Tried: []tried{{variation: variation{Kind: otherSpelling}, Experiments: []experiment{again, again}}}}
	f.Effects.Controls = []effect.Window{fresh, {Kind: effect.Repetition, Changes: []effect.Change{row("log", "{}")}}, fresh}
	dir := t.TempDir()
	if err := SaveFacts(dir, f, Judge(f)); err != nil {
		t.Fatal(err)
	}
	for excluded, want := range map[string]string{"other": "at-most-once", "payments": ""} {
		got, err := Rejudge(dir, func(d *effect.Declared) { d.NotCompared = []string{excluded} })
		if err != nil || len(got.Tried) != 1 || got.Tried[0].Invariant != want {
			t.Errorf("without %s: %+v, %v", excluded, got, err)
		}
	}
}

func TestALateRetryIsExecutedAlthoughItsProviderKnowsTheKey(t *testing.T) {
	order := effect.Change{Store: effect.Postgres, Table: "orders", Row: "7", New: []byte(`{"id": 7}`)}
	visit := effect.Change{Store: effect.Postgres, Table: "visits", Row: "3", New: []byte(`{"id": 3}`)}
	charge := effect.Change{Store: effect.Calls, Table: "POST /charges at BANK", New: []byte(`{}`)}
	success := func(changes ...effect.Change) attempt {
		return attempt{Status: 201, Success: true, Changes: effect.Window{Kind: effect.Fresh, Answer: `{"id": 7}`, Changes: changes}}
	}
	first := success(order, visit, charge)
	controls := []effect.Window{first.Changes, {Kind: effect.Repetition}, first.Changes}
	j := judge{work: learnWork(effect.Classify(effect.Facts{Controls: controls}))}
	for want, second := range map[treatment]attempt{executed: success(order), replayed: success(visit)} {
		if got := j.treatment(later, experiment{First: first, Second: second}); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
