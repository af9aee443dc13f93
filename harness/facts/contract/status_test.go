package contract

import (
	"net/http"
	"strings"
	"testing"
)

func TestAnErrorInASuccessIsNoSuccess(t *testing.T) {
	for body, want := range map[string]int{
		`{"data":{"pay":{"id":1}}}`:                                                                                    200,
		`{"data":{"pay":{"id":1}},"errors":[{"message":"no avatar"}]}`:                                                 200,
		`{"data":{"pay":null},"errors":[{"message":"no funds","extensions":{"code":"BAD_USER_INPUT"}}]}`:               422,
		`{"data":null,"errors":[{"message":"temporarily unavailable","extensions":{"code":"INTERNAL_SERVER_ERROR"}}]}`: 500,
		`{"errors":[{"message":"Something went wrong"}]}`:                                                              500,
		`{"errors":[{"message":"the request is still in progress","extensions":{"code":"CONFLICT"}}]}`:                 409,
		`{"jsonrpc":"2.0","id":1,"result":{"errors":0}}`:                                                               200,
		`{"jsonrpc":"2.0","id":1,"error":{"code":-32603,"message":"oops"}}`:                                            500,
		`{"jsonrpc":"2.0","id":1,"error":{"code":7,"message":"insufficient funds"}}`:                                   422,
		`{"success":false,"error":"insufficient funds"}`:                                                               422,
		`{"ok":false,"message":"Internal error"}`:                                                                      500,
		`{"id":"o1","status":"accepted","errors":[{"code":"avs_mismatch"}]}`:                                           200,
		`{"success":true,"errors":[]}`:                                                                                 200,
		`{"id":5,"error":null}`:                                                                                        200,
		`{"errors":["a warning of a kind that nobody has defined"],"id":4}`:                                            200,
	} {
		if got := StatusOf(200, nil, []byte(body)); got != want {
			t.Errorf("%s: %d, want %d", body, got, want)
		}
	}
	if got := StatusOf(409, nil, []byte(`{"ok":false}`)); got != 409 {
		t.Errorf("another status became %d", got)
	}
}

func TestARedirectIsASuccessUnlessItLeadsToAnErrorPage(t *testing.T) {
	for page, want := range map[string]int{
		"/orders/7": 303, "https://login.shop.test/receipts/7?error=": 303, "/books/terror": 303, "https://pay.test/checkout/7?cancel=/failed": 303,
		"/cart?error=no_funds": 422, "/users/sign_in": 422, "/payment-failed.php": 500, "/cart?error=in_progress": 409, "/unavailable": 500,
		"/Checkout/PaymentFailed": 500, "/checkout?success=false": 500, "/checkout?success=true&error=0": 303,
	} {
		got := StatusOf(http.StatusSeeOther, http.Header{"Location": {page}}, nil)
		if got != want || Success(got) != (want == 303) {
			t.Errorf("%s: %d, want %d", page, got, want)
		}
	}
	if Success(http.StatusTemporaryRedirect) || Success(http.StatusMovedPermanently) {
		t.Error("an endpoint that has moved has done nothing")
	}
}

func TestACallThatFailsInABatchIsAnErrorUnlessItFailsInTheControls(t *testing.T) {
	const done, failed = `{"data":{"pay":true}}`, `{"errors":[{"message":"down"}],"data":{"pay":null}}`
	batch := func(calls ...string) Received {
		return Received{Route: "a", Status: 200, Body: []byte("[" + strings.Join(calls, ",") + "]")}
	}
	for _, c := range []struct {
		control, answer Received
		isError         bool
	}{
		{batch(done), batch(done), false},
		{batch(done), batch(failed), true},
		{batch(done, done), batch(done, failed), true},
		{batch(done, done), batch(failed, done), true},
		{batch(done, failed), batch(done, failed), false},
		{batch(done, failed), batch(failed, failed), true},
		{batch(`{"jsonrpc":"2.0","result":1}`), batch(`{"jsonrpc":"2.0","error":{"code":-32603}}`), true},
		{batch(`{"result":1}`, `{"result":1}`), batch(`{"result":1}`, `{"error":{"json":{"data":{"httpStatus":500}}}}`), true},
		{batch(`{"id":1,"errors":[]}`), batch(`{"id":1,"errors":[]}`), false},
	} {
		with := Contract{Meanings: Meanings{Undeclared: ByControls}}
		with.Learn(c.control, c.control)
		if got := with.Read(c.answer); got.Error != c.isError || (got.Answer == AnswerUnclear) != c.isError {
			t.Errorf("%s after %s: %+v", c.answer.Body, c.control.Body, got)
		}
	}
}
