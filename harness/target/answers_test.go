package target

import (
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

const withoutAnswers = `version: 6
url: [http://127.0.0.1:1]
request: {path: /orders, body: '{}'}
evidence: {http: {path: /orders, key: key}}
`

// answerOf is a redirect if the text is a path, and else a body. N stands for an id.
func answerOf(text string, id int) contract.Received {
	text = strings.ReplaceAll(text, "N", strconv.Itoa(id))
	if strings.HasPrefix(text, "/") {
		return contract.Received{Route: "r", Status: 303, Headers: []string{"Location: " + text}}
	}
	return contract.Received{Route: "r", Status: 200, Body: []byte(text)}
}

// savedContract is the contract of a file with one more line, after its controls and as a run saves it.
func savedContract(t *testing.T, line, success string) (saved contract.Contract) {
	t.Helper()
	file, err := Parse("t.yaml", []byte(withoutAnswers+line))
	if err != nil {
		t.Fatal(err)
	}
	c := file.StatedContract()
	c.Learn(answerOf(success, 1), answerOf(success, 2))
	data, err := json.Marshal(c)
	if err == nil {
		err = json.Unmarshal(data, &saved)
	}
	if err != nil {
		t.Fatal(err)
	}
	return saved
}

func TestTheProposedLineDeclaresAnUnclearAnswerAndNoSuccess(t *testing.T) {
	for _, c := range [][2]string{
		{`{"id":N}`, `{"success":false,"error":"Solicitud en curso"}`},
		{`{"id":N}`, `{}`},
		{`{"id":N}`, ``},
		{`{"id":N}`, `{"a.b":"order N is \"busy\"","wait":N}`},
		{`[{"id":N}]`, `[{"fehler":"belegt"}]`},
		{`{"gut":true,"at":N}`, `{"gut":false,"at":N,"grund":"belegt"}`},
		{`{"state":"ok"}`, `{"state":"busy"}`},
		{`{"code":0}`, `{"code":17}`},
		{`{"data":{"pay":{"id":N}}}`, `{"data":{"pay":null},"errors":[{"message":"nein"}]}`},
		{`{"jsonrpc":"2.0","id":N,"result":true}`, `{"jsonrpc":"2.0","id":N,"error":{"code":-32000,"message":"x"}}`},
		{`OK`, `BUSY`},
		{`/orders/N`, `/hoppla`},
		{`/orders/N`, `/orders/new`},
		{`/orders/N`, `/orders/N?problem=db`},
		{`/orders/N`, `<p>Please try again</p>`},
	} {
		success, other := c[0], c[1]
		before := savedContract(t, "", success)
		if got := before.Read(answerOf(other, 3)).Answer; got != contract.AnswerUnclear {
			t.Errorf("%s beside %s is %s", other, success, got)
		}
		line := regexp.MustCompile(`answers: .*\]\}`).FindString(before.Meanings.Question(answerOf(other, 3)))
		after := savedContract(t, line, success)
		a, b := after.Read(answerOf(other, 41)).Answer, after.Read(answerOf(success, 41)).Answer
		if a != contract.AnswerTryAgain || b != contract.AnswerDone {
			t.Errorf("with %s, %s is %s, and %s is %s", line, other, a, success, b)
		}
	}
}

func TestOrdinarySuccessesNeedNoDeclaration(t *testing.T) {
	for _, c := range [][2]string{
		{`{"id":N,"item":"book","gift":false}`, `{"id":N,"item":"pen","gift":true}`},
		{`{"id":N}`, `{"id":N,"duplicate":true}`},
		{`{"id":N,"at":"12:00:N"}`, `{"id":N}`},
		{`{"id":N,"success":false}`, `{"id":N,"success":false}`},
		{`{"ok":true,"at":"12:00:01"}`, `{"ok":true,"at":"12:00:02"}`},
		{``, ``},
		{`<p>Order N</p>`, `<p>Order N of a pen</p>`},
		{`/orders/aN`, `/orders/xyz`},
		{`/login`, `/login`},
	} {
		promised := savedContract(t, "", c[0])
		if got := promised.Read(answerOf(c[1], 300)).Answer; got != contract.AnswerDone {
			t.Errorf("%s beside %s is %s", c[1], c[0], got)
		}
	}
}

func TestTheDeclarationWithTheMostConditionsDecides(t *testing.T) {
	c := savedContract(t, `contract: {profile: ietf}
answers:
  refusal: [{status: 409}]
  success: [{status: 409, json: {code: done}}]
  try_again: [{status: 409, header: {retry-after: "*"}}]`, `{"id":N}`)
	for want, a := range map[contract.Answer]contract.Received{
		contract.AnswerRejected: {Status: 409},
		contract.AnswerDone:     {Status: 409, Body: []byte(`{"code":"done"}`)},
		contract.AnswerTryAgain: {Status: 409, Headers: []string{"Retry-After: 1"}},
	} {
		if got := c.Read(a).Answer; got != want {
			t.Errorf("%+v is %s, want %s", a, got, want)
		}
	}
}

func TestAnImpossibleDeclarationIsRefused(t *testing.T) {
	for answers, want := range map[string]string{
		`{success: [{}]}`:                                        "answers.success[0]: it has no condition",
		`{refusal: [{status: 42}]}`:                              "answers.refusal[0].status: 42",
		`{refusal: [{status: 200, redirect: /x}]}`:               "200 is no redirect",
		`{refusal: [{status: 409}], try_again: [{status: 409}]}`: "answers.try_again[0]: the same answer",
		`{varying_headers: [X-A], replayed_headers: [x-a]}`:      "answers.replayed_headers[0]",
	} {
		if _, err := Parse("t.yaml", []byte(withoutAnswers+"answers: "+answers)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", answers, err, want)
		}
	}
}
