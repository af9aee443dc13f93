package contract

import (
	"net/http"
	"strings"
	"testing"
)

func TestARedirectIsASuccessUnlessTheEndpointHasMoved(t *testing.T) {
	if !Success(http.StatusSeeOther) || Success(http.StatusTemporaryRedirect) || Success(http.StatusMovedPermanently) {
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
