// Package contract only forwards, to harness/internal/facts/contract, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/facts/contract].
package contract

import (
	"net/http"
	"time"

	internal "github.com/idemstorm/idemstorm/harness/internal/facts/contract"
)

// ADR0138 is the contract of the bundled server: sections 3 and 4 of the contract document. staleAfter and deadline are the settings that the server
// was started with.
func ADR0138(staleAfter, deadline time.Duration) Contract {
	return internal.ADR0138(staleAfter, deadline)
}

// Answer is the meaning of one HTTP answer under the contract. The zero value is an answer that the contract does not know.
type Answer = internal.Answer

// The answers of section 4 of the contract document.
const (
	AnswerUnknown        = internal.AnswerUnknown
	AnswerFresh          = internal.AnswerFresh          // 2xx without the replay marker
	AnswerReplay         = internal.AnswerReplay         // 2xx with the replay marker
	AnswerMismatch       = internal.AnswerMismatch       // the key was used with another request
	AnswerInFlight       = internal.AnswerInFlight       // the first request still runs
	AnswerPreviousFailed = internal.AnswerPreviousFailed // the first request failed
	AnswerStale          = internal.AnswerStale          // the first request was abandoned; its record is retired
	AnswerMalformed      = internal.AnswerMalformed      // the key is not a UUID
	AnswerStoreDown      = internal.AnswerStoreDown      // refused because the key store is out
	AnswerGated          = internal.AnswerGated          // refused by a closed gate
	AnswerRejected       = internal.AnswerRejected       // another 4xx: the action was refused, or the request was bad
	AnswerFailed         = internal.AnswerFailed         // another 5xx: the action failed, or its outcome is not known
	// The answers of a service that does not mark replays, or does not say what its errors mean.
	AnswerDone     = internal.AnswerDone     // 2xx, fresh or a replay
	AnswerRefused  = internal.AnswerRefused  // 4xx: the action was refused, or the key is in use
	AnswerTryAgain = internal.AnswerTryAgain // declared: the client has to ask again, and the action may be done or not
	AnswerUnclear  = internal.AnswerUnclear  // it has the status of a success, does not look like one, and is not declared
)

// Rule recognises one answer. Empty fields match anything.
type Rule = internal.Rule

// Tier says what a route promises while the key store cannot be reached (contract, section 3).
type Tier = internal.Tier

// The tiers. The zero value promises nothing.
const (
	TierNone   = internal.TierNone   // no idempotency middleware on the route
	TierClosed = internal.TierClosed // fail closed: 503 and nothing executed
	TierOpen   = internal.TierOpen   // fail open: proceeds without dedup
)

// Evidence says what one execution of a route writes, beside its audit row.
type Evidence = internal.Evidence

// Route is one endpoint of the server.
type Route = internal.Route

// Contract is what a server promises.
type Contract = internal.Contract

// ErrorText returns the code and the message of an error answer for reports, or its shortened body if no known member has them.
func ErrorText(body []byte) string {
	return internal.ErrorText(body)
}

// IsInProgress tells whether an error answer says that another request under the key is still at work.
func IsInProgress(body []byte) bool {
	return internal.IsInProgress(body)
}

// RepeatsHeader reports whether a replay must have a header of the first answer, such as Location. A header with an unknown name may still have a value of
// its own in each response, which only the answers show.
func RepeatsHeader(name string) bool {
	return internal.RepeatsHeader(name)
}

// StatusOf is the status that an answer would have if it used HTTP to say how the request ended. GraphQL and JSON-RPC answer 200 to a request that has failed, and
// the body says so. Some other services answer {"success": false}, or redirect to an error page.
func StatusOf(status int, header http.Header, body []byte) int {
	return internal.StatusOf(status, header, body)
}

// HeaderRole says whether a replay must repeat a header of the first answer.
type HeaderRole = internal.HeaderRole

// The roles.
const (
	HeaderUnknown  = internal.HeaderUnknown  // only the answers can show it
	HeaderReplayed = internal.HeaderReplayed // by the HTTP standard, or declared
	HeaderVaries   = internal.HeaderVaries   // by a standard, declared, or seen in the controls
	HeaderGuessed  = internal.HeaderGuessed  // it varies, by a word in its name
)

// HeaderLines returns the headers that keep chooses as "Name: value", in the order of their names.
func HeaderLines(header http.Header, keep func(name string) bool) (lines []string) {
	return internal.HeaderLines(header, keep)
}

// Match describes answers. All of its conditions must hold. In a value, * stands for any text.
type Match = internal.Match

// Profile is the contract of a well-known specification or API, as a table of situations. docs/reference/profiles.md shows all profiles.
type Profile = internal.Profile

// Profiles are all that a target file may name.
var Profiles = *internal.Profiles

// FindProfile finds a profile by its name.
func FindProfile(name string) (Profile, bool) {
	return internal.FindProfile(name)
}

// ProfileNames are the names in order.
func ProfileNames() (names []string) {
	return internal.ProfileNames()
}

// Draft is the version of the IETF draft that the profile ietf and the conformance test follow.
const Draft = internal.Draft

// Meanings say how to read answers whose status does not tell how the request ended. The zero value takes each status as
// it was recorded, which is right for the runs of earlier versions.
type Meanings = internal.Meanings

// How undeclared answers are read.
const (
	ByWords    = internal.ByWords    // by the guesses for target files of version 1
	ByControls = internal.ByControls // by their status, if they look like the answers to undisturbed requests
)

// Received is an answer as the service sent it.
type Received = internal.Received

// Reading is what an answer means.
type Reading = internal.Reading

// RateLimited reports whether an answer is a 429 to which the target file gives no meaning.
func RateLimited(status int, means Answer) bool {
	return internal.RateLimited(status, means)
}

// The statuses under which a history keeps what a consumer has done with a message. HTTP assigns none of them, and
// their classes say what they mean. A delivery that is lost has no status.
const (
	StatusAcknowledged = internal.StatusAcknowledged
	StatusDiscarded    = internal.StatusDiscarded // rejected, and no queue took it: it will not come again either, so its work must be done
	StatusDeadLettered = internal.StatusDeadLettered
	StatusReturned     = internal.StatusReturned
)

// IsSettlement reports whether a status stands for what a consumer has done with a message.
func IsSettlement(status int) bool {
	return internal.IsSettlement(status)
}

// StatusName is a status as people read it: 201, or "acknowledged".
func StatusName(status int) string {
	return internal.StatusName(status)
}

// Situation is a state of a key in which a client sends a request. Each is a row of a profile.
type Situation = internal.Situation

// The situations, in the order of the tables.
const (
	FirstUse         = internal.FirstUse         // a key that nobody has used
	Repeated         = internal.Repeated         // the same request again, after the first was answered
	OtherRequest     = internal.OtherRequest     // another body under a used key
	OtherInFlight    = internal.OtherInFlight    // another body while the first request still runs
	SameInFlight     = internal.SameInFlight     // the same request while the first still runs
	AfterRefusal     = internal.AfterRefusal     // the same request again, after the action was refused
	AfterFailure     = internal.AfterFailure     // the same request again, after the action failed
	KeyMissing       = internal.KeyMissing       // no key at all
	KeyMalformed     = internal.KeyMalformed     // a key in the wrong format
	StoreUnreachable = internal.StoreUnreachable // the database behind the keys cannot be reached
	OtherUser        = internal.OtherUser        // a used key, sent by another user
	SimilarKey       = internal.SimilarKey       // a key that differs from a used one in one place
	Respelled        = internal.Respelled        // the same request again, with its JSON written in another way
	Corrected        = internal.Corrected        // a request that succeeds under a fresh key, after another one was refused with 4xx
	DifferentRequest = internal.DifferentRequest // a request that differs elsewhere than in its body, under a used key
)

// Situations are all rows of a table, in order.
var Situations = *internal.Situations

// Treatment is what a server does with a request. The zero value means that this is not stated, so it is not judged.
type Treatment = internal.Treatment

// The treatments.
const (
	Unstated = internal.Unstated
	Executes = internal.Executes // as under a fresh key
	Replays  = internal.Replays  // the first answer again, status and body
	Refuses  = internal.Refuses  // one of the statuses, and nothing is executed
	Waits    = internal.Waits    // for the first request to end, and then as if it had come later
	// Separates: the server executes it as a request of its own, or refuses it as another one. It never repeats the first answer.
	Separates = internal.Separates
)

// Promise is what a contract says about one situation.
type Promise = internal.Promise

// Marker is the header that marks replays. The zero value means that there is none.
type Marker = internal.Marker

// ServiceRoute is the name of the main endpoint in scenarios, and the id of the route of a target with one endpoint.
const ServiceRoute = internal.ServiceRoute

// DefaultRecovery is the longest time from the end of faults and traffic to a key's final answer, unless the target file states another.
const DefaultRecovery = internal.DefaultRecovery

// MaxTTL is the longest time that a key may be kept (ADR-0138).
const MaxTTL = internal.MaxTTL

// Spec is what a target file says about the promises of a server.
type Spec = internal.Spec

// ConflictStatuses are the statuses that can mean "in progress" or "refused".
func ConflictStatuses() (statuses []int) {
	return internal.ConflictStatuses()
}

// Class is the first digit of a status. 302 and 303 are in class 2: a form answers so when it has done its work.
func Class(status int) int {
	return internal.Class(status)
}

// Success reports whether a status says that the request was carried out.
func Success[S int | int16](status S) bool {
	return internal.Success[S](status)
}

// NoRedirects is the CheckRedirect of clients that talk to a target. The redirect is the answer that is judged, and it may lead to another machine.
func NoRedirects(next *http.Request, earlier []*http.Request) error {
	return internal.NoRedirects(next, earlier)
}

// Claims say how the claims of a strategy differ from those of the contract, which are committed rows that remain when their worker dies.
type Claims = internal.Claims

// Strategy is one of the ways in which the bundled server can claim keys.
type Strategy = internal.Strategy

// Strategies are all strategies. The first is the default.
var Strategies = *internal.Strategies

// FindStrategy finds a strategy by its name; "" is the default.
func FindStrategy(name string) (Strategy, bool) {
	return internal.FindStrategy(name)
}

// StrategyNames are the names in order.
func StrategyNames() []string {
	return internal.StrategyNames()
}

// Words name the parts of a test for people. The rules are the same for requests and for messages, so a sentence that
// both can meet is made with these.
type Words = internal.Words

// WordsOf returns the words for a consumer, or else for an HTTP service.
func WordsOf(consumer bool) Words {
	return internal.WordsOf(consumer)
}

// Answered says how an attempt ended, after "was": "answered 201", or "acknowledged".
func Answered(status int) string {
	return internal.Answered(status)
}

// The code reads the variables of this package, so a program that sets one has an effect.
func init() {
	internal.Profiles = &Profiles
	internal.Situations = &Situations
	internal.Strategies = &Strategies
}
