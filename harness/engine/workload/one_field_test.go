package workload

import (
	"slices"
	"testing"
)

func TestOneFieldIsChangedAtATime(t *testing.T) {
	for _, test := range []struct {
		body, other string
		want        []spelling
	}{
		{
			`{"amount": 5, "to": {"iban": "DE1", "name": "Ann"}, "currency": "EUR"}`, `{"amount": 7, "to": {"iban": "DE2", "name": "Ann"}, "currency": "EUR", "tags": [1]}`,
			[]spelling{
				{`{"amount":7,"currency":"EUR","to":{"iban":"DE1","name":"Ann"}}`, "only amount is different"},
				{`{"amount":6,"currency":"EUR","to":{"iban":"DE1","name":"Ann"}}`, "amount is 6 and not 5"},
				{`{"amount":4,"currency":"EUR","to":{"iban":"DE1","name":"Ann"}}`, "amount is 4 and not 5"},
				{`{"amount":5,"currency":"EUR","tags":[1],"to":{"iban":"DE1","name":"Ann"}}`, "only tags is different"},
				{`{"amount":5,"currency":"EUR","to":{"iban":"DE2","name":"Ann"}}`, "only to.iban is different"},
			},
		},
		{
			`{"amount": 0.10, "a": "<"}`, `{"amount": 2, "a": "<"}`,
			[]spelling{{`{"a":"<","amount":2}`, "only amount is different"}, {`{"a":"<","amount":0.11}`, "amount is 0.11 and not 0.10"}, {`{"a":"<","amount":0.09}`, "amount is 0.09 and not 0.10"}},
		},
		{
			`{"from": "a1", "to": "27"}`, `{"from": "b", "to": "c"}`,
			[]spelling{
				{`{"from":"b","to":"27"}`, "only from is different"},
				{`{"from":"a1","to":"c"}`, "only to is different"},
				{`{"from":"a12","to":"7"}`, "the first letter of to is the last one of from"},
				{`{"from":"a","to":"127"}`, "the last letter of from is the first one of to"},
			},
		},
		{`amount=5&to=DE1`, `amount=7&to=DE2`, []spelling{{`amount=7&to=DE1`, "only amount is different"}, {`amount=5&to=DE2`, "only to is different"}}},
		{`{"amount": 5}`, `{"amount": 5}`, nil},
		{`amount=5&to=DE1`, `{"amount": 7, "to": "DE2"}`, nil},
		{`[1]`, `[2]`, nil},
		{``, `{"amount": 5}`, nil},
		{`<pay/>`, `<buy/>`, nil},
	} {
		if got := changeOneField([]byte(test.body), []byte(test.other)); !slices.Equal(got, test.want) {
			t.Errorf("%s with fields of %s:\n got %q\nwant %q", test.body, test.other, got, test.want)
		}
	}
}
