package idempotency

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
)

// Response is the answer to a request, with its audit entry. The body is JSON.
type Response struct {
	Status int
	Header http.Header
	Body   []byte
	// Audit is the audit row of this execution; nil writes none.
	Audit *AuditEntry
}

// AuditEntry is an audit row that is written in the action's transaction.
type AuditEntry struct {
	// Action is a name such as "order_placed".
	Action string
	// Detail is a JSON object without personal data, or nil.
	Detail []byte
}

// JSON returns a Response whose body is v.
func JSON(status int, v any) (Response, error) {
	body, err := json.Marshal(v)
	if err != nil {
		return Response{}, fmt.Errorf("encode answer: %w", err)
	}
	return Response{Status: status, Body: body}, nil
}

// Refusal is the error of an action that refuses a request. The answer is {"error": Code, "field": Field}, the transaction is rolled back, and the
// record is marked failed.
type Refusal struct {
	Status int
	Code   string
	// Field is the invalid field of the request, if there is one.
	Field string
}

// Error implements error.
func (r *Refusal) Error() string {
	if r.Field == "" {
		return fmt.Sprintf("refused: %s", r.Code)
	}
	return fmt.Sprintf("refused: %s (field %s)", r.Code, r.Field)
}

// Response is the answer to the client.
func (r *Refusal) Response() Response {
	return *answerWith(r.Status, errorBody{Error: r.Code, Field: r.Field})
}

// errorBody is the body of every answer that is not a success.
type errorBody struct {
	Error        string `json:"error"`
	Field        string `json:"field,omitempty"`
	Reason       string `json:"reason,omitempty"`
	RetryAfterMS int    `json:"retry_after_ms,omitempty"`
}

func answer(status int, code string) *Response {
	return answerWith(status, errorBody{Error: code})
}

func answerWith(status int, body errorBody) *Response {
	encoded, _ := json.Marshal(body) // strings and a number: cannot fail
	resp := &Response{Status: status, Body: encoded}
	if body.RetryAfterMS > 0 {
		resp.Header = http.Header{"Retry-After": {strconv.Itoa((body.RetryAfterMS + 999) / 1000)}}
	}
	return resp
}

func failedBefore(reason string) *Response {
	return answerWith(http.StatusConflict, errorBody{Error: "idempotency_previous_failed", Reason: reason})
}

func inFlight() *Response {
	return answerWith(http.StatusConflict, errorBody{Error: "idempotency_in_flight", RetryAfterMS: 5000})
}

func unavailable(code string) *Response {
	return answerWith(http.StatusServiceUnavailable, errorBody{Error: code, RetryAfterMS: 1000})
}
