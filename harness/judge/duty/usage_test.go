package duty

import (
	"fmt"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestTheLengthOfAnArrayMovesInEachFormOfARow(t *testing.T) {
	for _, c := range []struct{ old, now, want string }{
		{`{"a": [7], "most": 2}`, `{"a": [7, 8], "most": 2}`, "a 1 2 [most]"},
		{`{"a": null}`, `{"a": [{"tags": [1]}]}`, "a 0 1 []"},
		{`{"a": "{\"b\": [1]}"}`, `{"a": "{\"b\": []}"}`, "a.b 1 0 []"},
		{`{"a.0.name": "x"}`, `{"a.0.name": "x", "a.1.name": "y"}`, "a 1 2 []"},
		{`{"a": [1, 2]}`, `{"a": [1]}`, ""},
	} {
		got := ""
		for _, m := range LengthsIn("halls", []byte(c.old), []byte(c.now)) {
			got += fmt.Sprintf("%s %v %v %v", m.Column, m.Was, m.Is, m.Limits)
		}
		if got != c.want {
			t.Errorf("%s to %s: %q, want %q", c.old, c.now, got, c.want)
		}
	}
}

func TestOtherRowsGetNoValueByWhichARequestMayFindItsOwn(t *testing.T) {
	for _, c := range []struct{ old, now, shared string }{
		{`{"state": "free", "holder": null}`, `{"state": "taken", "holder": 7}`, "holder state"},
		{`{"taken": 0}`, `{"taken": 1, "holder.name": "ann"}`, "holder.name taken"},
		{`{"holder": "ann", "owner": 7}`, `{"holder": null, "owner": 0}`, ""},
		{`{"token": "secret", "hash": "9f3a"}`, `{"token": "other", "hash": "77b0"}`, ""},
		{`{"code": "1700000042"}`, `{"code": "used"}`, ""},
		{`{"a.0": "x"}`, `{"a.0": "x", "a.1": "y"}`, ""},
	} {
		got := TransitionIn([]byte(c.old), []byte(c.now), WordsIn("token=secret"))
		if strings.Join(got.Shared, " ") != c.shared {
			t.Errorf("%s to %s: %+v", c.old, c.now, got)
		}
	}
}

func TestANumberThatMayBeInThePathByChanceNamesNoRow(t *testing.T) {
	for _, c := range []struct {
		path, key, row string
		named          bool
	}{
		{"/orders/4/pay", "4", `{"id": 4, "user": 1}`, true},
		{"/orders/a-4/pay", "a-4", `{"id": "a-4"}`, true},
		{"/halls/4/seat", "4", `{"id": 4, "hall": 4}`, false},
		{"/v1/seats?count=1", "1", `{"id": 1}`, false},
	} {
		row := effect.Change{Row: c.key, New: []byte(c.row)}
		if isNamed(row, effect.Window{Changes: []effect.Change{row}}, c.path) != c.named {
			t.Errorf("%+v", c)
		}
	}
}

func TestADeletedRowMayBeTheLastOfAPoolUnlessTheRequestNamesIt(t *testing.T) {
	taken := effect.Change{Store: effect.Postgres, Table: "codes", Row: "c7", Old: []byte(`{"id": "c7"}`)}
	facts := effect.Facts{Controls: []effect.Window{{Kind: effect.Fresh, Changes: []effect.Change{taken}}}}
	ledger := result.Ledger{{Place: "codes", Account: result.AccountCompared}}
	for path, want := range map[string]string{"/codes/next": "the pool of codes", "/codes/c7": ""} {
		if got := strings.Join(UsageOf(facts, ledger, path).Doubted(), ""); got != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
	}
}
