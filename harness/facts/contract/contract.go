// Package contract describes what a server promises: its routes, and the answer to each situation that a key can be in. The plan draws requests from
// it, and the invariants judge by it. It shares no code with the bundled server, so that a mistake there is not repeated here.
//
// Comments cite the sections of the contract in docs/reference/bundled-server.md.
package contract

import (
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// Tier says what a route promises while the key store cannot be reached (contract, section 3).
type Tier int

// The tiers. The zero value promises nothing.
const (
	TierNone   Tier = 0 // no idempotency middleware on the route
	TierClosed Tier = 1 // fail closed: 503 and nothing executed
	TierOpen   Tier = 2 // fail open: proceeds without dedup
)

// Evidence says what one execution of a route writes, beside its audit row.
type Evidence struct {
	Orders int  `json:"orders,omitempty"` // number of order rows
	Charge bool `json:"charge,omitempty"` // the payment provider is charged once
}

// Route is one endpoint of the server.
type Route struct {
	ID       string        `json:"id"`      // short name used by scenarios, such as "order"
	Method   string        `json:"method"`  // HTTP method
	Pattern  string        `json:"pattern"` // path with {placeholders}, as the key's scope spells it
	Tier     Tier          `json:"tier"`
	TTL      time.Duration `json:"ttl_ns,omitempty"` // expires_at − created_at of its records
	Replays  bool          `json:"replays"`          // a completed key is answered from its record; false if answers contain personal data
	Gated    bool          `json:"gated,omitempty"`  // closed by the order gate
	Evidence Evidence      `json:"evidence"`
	Actions  []string      `json:"actions,omitempty"` // values of the business audit row's action
}

// Scope is the route's part of a key's scope: method and pattern.
func (r Route) Scope() string { return r.Method + " " + r.Pattern }

// Contract is what a server promises.
type Contract struct {
	Routes     []Route       `json:"routes"`
	StaleAfter time.Duration `json:"stale_after_ns"` // age past which an in-flight record counts as abandoned
	Deadline   time.Duration `json:"deadline_ns"`    // the server's own bound on one request
	MaxTTL     time.Duration `json:"max_ttl_ns"`
	Answers    []Rule        `json:"answers"` // first match wins; see Classify
	Meanings   Meanings      `json:"meanings,omitzero"`
	Claims     Claims        `json:"claims,omitzero"`

	// The answer to each situation, and what marks replays.
	Promises           []Promise     `json:"promises,omitempty"`
	Marker             Marker        `json:"marker,omitzero"`
	Recovery           time.Duration `json:"recovery_ns,omitempty"`          // from the end of faults and traffic to a key's final answer; 0 leaves it to the scenario
	RecoveryStated     bool          `json:"recovery_stated,omitempty"`      // Recovery is in the target file, and no default
	Failures           []string      `json:"failures,omitempty"`             // error codes by which an action may fail although nothing is out of order; see AllowsFailure
	SharedKeys         bool          `json:"shared_keys,omitempty"`          // a key is the same for all users
	EndpointsShareKeys bool          `json:"endpoints_share_keys,omitempty"` // a key that was used at one endpoint is used at all of them

	// MayRefuseDuplicates says that a refusal such as "already paid" is a legal answer to a duplicate.
	MayRefuseDuplicates bool `json:"may_refuse_duplicates,omitempty"`

	// StaleLooksFailed says that the answer which frees an abandoned key may be the same as the answer to a failed key.
	StaleLooksFailed bool `json:"stale_looks_failed,omitempty"`

	// TiersByWork says that an outage of the key store is judged by what is executed, whatever the refusals look like.
	TiersByWork bool `json:"tiers_by_work,omitempty"`

	// The target file has no key, or no users, so reports speak of none.
	NoKeys  bool `json:"no_keys,omitempty"`
	NoUsers bool `json:"no_users,omitempty"`

	Consumer bool `json:"consumer,omitempty"` // the operations are messages

	// Unstated are the invariants that are not judged, each with the reason: the server does not promise them, or they cannot be observed.
	Unstated map[string]string `json:"unstated,omitempty"`
	// Addable are those of them that any service's target file can change by another line. The reason says which.
	Addable []string `json:"addable,omitempty"`

	Traced bool `json:"traced,omitempty"` // evidence rows name the operation that they belong to
}

// Route finds a route by its id; ok is false for an unknown one.
func (c Contract) Route(id string) (r Route, ok bool) {
	for _, r := range c.Routes {
		if r.ID == id {
			return r, true
		}
	}
	return Route{}, false
}

// Promise is what the contract says about a situation. Its zero value promises nothing.
func (c Contract) Promise(s Situation) Promise {
	for _, p := range c.Promises {
		if p.Situation == s {
			return p
		}
	}
	return Promise{Situation: s}
}

// Refuses reports whether the contract refuses requests in a situation with this status and without an error code.
func (c Contract) Refuses(s Situation, status int) bool {
	p := c.Promise(s)
	return p.Does == Refuses && p.Code == "" && slices.Contains(p.Status, status)
}

// MayRefuseCompleted reports whether the service may refuse a request that it has executed before.
func (c *Contract) MayRefuseCompleted() bool {
	return c.MayRefuseDuplicates || c.Promise(Repeated).Does == Refuses
}

// RefusesCompleted reports whether an answer that is not final by itself is also the answer to a completed key.
func (c *Contract) RefusesCompleted(a Answer, status int) bool {
	return a != AnswerTryAgain && (c.Refuses(Repeated, status) || c.MayRefuseDuplicates && a == AnswerRefused)
}

// ReplaysErrorsWithoutMarker reports whether the server repeats a stored failure without a marker, so that it looks like a new failure.
func (c Contract) ReplaysErrorsWithoutMarker() bool {
	return c.Promise(AfterFailure).Does == Replays && !c.Marker.Stated()
}

// AllowsFailure reports whether the contract lets an action fail without a fault, with the error code that this body of a 5xx has.
func (c Contract) AllowsFailure(body []byte) bool {
	if len(c.Failures) == 0 {
		return false
	}
	var refusal struct{ Error string }
	_ = json.Unmarshal(body, &refusal) // other formats have no code
	return slices.Contains(c.Failures, refusal.Error)
}

// HasReplayMarker reports whether an answer is marked as a replay. header returns its headers.
func (c Contract) HasReplayMarker(header func(name string) string) bool {
	return c.Marker.Stated() && strings.EqualFold(strings.TrimSpace(header(c.Marker.Header)), c.Marker.Value)
}
