package invariant

import (
	"bytes"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// answerCache classifies answers, and remembers the last one of each status: refusals are alike to the letter, by the million, and parsing one costs
// more than all rules together.
type answerCache struct {
	contract contract.Contract
	last     map[answerKind]lastAnswer
}

type answerKind struct {
	status int
	marked bool
}

type lastAnswer struct {
	body    []byte
	headers []string
	read    contract.Reading
}

// received is the answer of a returned attempt to a route.
func received(route string, a *history.Attempt) contract.Received {
	return contract.Received{Route: route, Status: a.Status, Marked: a.Marked, Headers: a.Headers, Body: a.Body}
}

// read is what an answer means by the contract.
func (c *answerCache) read(a contract.Received) contract.Reading {
	if a.Status < 400 { // successes differ from each other
		return c.contract.Read(a)
	}
	kind := answerKind{a.Status, a.Marked}
	if last, ok := c.last[kind]; ok && bytes.Equal(last.body, a.Body) && slices.Equal(last.headers, a.Headers) {
		return last.read
	}
	if c.last == nil {
		c.last = map[answerKind]lastAnswer{}
	}
	read := c.contract.Read(a)
	c.last[kind] = lastAnswer{bytes.Clone(a.Body), slices.Clone(a.Headers), read}
	return read
}
