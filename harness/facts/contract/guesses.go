package contract

// This file is frozen. It has the guesses by which target files of version 1 are read. Add no word to it: a target file
// can declare what the guesses miss.

import (
	"bytes"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// failures are codes and texts of errors that are not the client's.
var failures = regexp.MustCompile(`(?i)internal|unavailable|time.?out|server.?error|downstream|unexpected|database`)

// failurePages are the pages to which a form leads if its action was not carried out.
var failurePages = regexp.MustCompile(`^[^?]*([/_-](?i:errors?|fail(ed|ure)?|declined|unavailable|log_?in|sign[_-]?in)|[a-z](Error|Failed|Failure|Declined))(\.\w+|/)?($|\?)` +
	`|(?i:[?&]((err|errors?|failed)=[^&0]|(success|ok|paid)=(false|0|no)\b|(status|result|payment)=(error|fail|declined)))`)

// refusals are the words by which such a page blames the request. Without them, the outcome is unknown, as with a 500.
var refusals = regexp.MustCompile(`(?i)declined|denied|funds|balance|insufficient|stock|sold|limit|invalid|bad|missing|required|mismatch|conflict|reuse|log_?in|sign[_-]?in`)

// inProgress finds the words by which services say that the first request of a key is still at work.
var inProgress = regexp.MustCompile(`(?i)\bin[-_ ]?(progress|flight)|being[-_ ](processed|handled|executed|worked)|(still|currently|already)[-_ ](processing|running|executing|pending)|concurrent`)

// IsInProgress tells whether an error answer says that another request under the key is still at work.
func IsInProgress(body []byte) bool { return inProgress.MatchString(ErrorText(body)) }

// ownValues are parts of the names of headers that have a value of their own in each response: ids of requests and traces, times, limits, servers, and marks
// of replays.
var ownValues = []string{
	"request-id", "requestid", "correlation", "trace", "span", "b3", "runtime", "time", "timing", "duration", "elapsed", "took", "latency", "limit",
	"quota", "remaining", "server", "served", "instance", "host", "node", "pod", "worker", "process", "backend", "cache", "idempoten", "replay", "nonce",
	"csrf", "xsrf", "signature", "digest", "policy", "access-control-", "cross-origin-", "x-amz", "x-envoy", "x-azure", "x-ms-", "cf-", "fly-",
}

// RepeatsHeader reports whether a replay must have a header of the first answer, such as Location. A header with an unknown name may still have a value of
// its own in each response, which only the answers show.
func RepeatsHeader(name string) bool {
	name = strings.ToLower(name)
	return !slices.Contains(connectionHeaders, name) && !slices.ContainsFunc(ownValues, func(part string) bool { return strings.Contains(name, part) })
}

// StatusOf is the status that an answer would have if it used HTTP to say how the request ended. GraphQL and JSON-RPC answer 200 to a request that has failed, and
// the body says so. Some other services answer {"success": false}, or redirect to an error page.
func StatusOf(status int, header http.Header, body []byte) int {
	return guessStatus(status, header.Get("Location"), body)
}

func guessStatus(status int, page string, body []byte) int {
	if status/100 == 3 && Success(status) {
		if failurePages.MatchString(page) {
			return statusOfError([]byte(page), page, !refusals.MatchString(page))
		}
	}
	if status/100 != 2 || !bytes.Contains(body, []byte("err")) && !bytes.Contains(body, []byte("false")) {
		return status
	}
	answer := gjson.ParseBytes(body)
	switch graph, rpc := answer.Get("errors.0"), answer.Get("error"); {
	case isGraphQLError(answer):
		code := graph.Get("extensions.code").String()
		return statusOfError(body, code+" "+graph.Get("message").String(), code == "")
	case isRPCError(answer):
		code := rpc.Get("code").Int()
		return statusOfError(body, rpc.Get("message").String(), code == -32603 || -32099 <= code && code <= -32000)
	case answer.Get("success").Type == gjson.False || answer.Get("ok").Type == gjson.False:
		return statusOfError(body, ErrorText(body), false)
	}
	return status
}

func statusOfError(body []byte, text string, failed bool) int {
	switch {
	case IsInProgress(body):
		return http.StatusConflict
	case failed || failures.MatchString(text):
		return http.StatusInternalServerError
	}
	return http.StatusUnprocessableEntity
}

// guess reads an answer by its words.
func (c *Contract) guess(a Received) Reading {
	status := guessStatus(a.Status, a.header("Location"), a.Body)
	read := Reading{Status: status, Answer: c.Classify(status, a.Marked, a.Body)}
	switch status {
	case a.Status:
	case http.StatusUnprocessableEntity:
		read.Guessed = "refusal"
		read.Unsure = a.Status/100 == 2 && !refusals.Match(a.Body)
	default:
		read.Guessed = "try_again"
	}
	return read
}
