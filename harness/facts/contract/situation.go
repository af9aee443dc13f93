package contract

import (
	"slices"
	"strconv"
	"strings"
)

// Situation is a state of a key in which a client sends a request. Each is a row of a profile.
type Situation string

// The situations, in the order of the tables.
const (
	FirstUse         Situation = "fresh"              // a key that nobody has used
	Repeated         Situation = "replay"             // the same request again, after the first was answered
	OtherRequest     Situation = "mismatch"           // another body under a used key
	OtherInFlight    Situation = "mismatch_in_flight" // another body while the first request still runs
	SameInFlight     Situation = "in_flight"          // the same request while the first still runs
	AfterRefusal     Situation = "after_4xx"          // the same request again, after the action was refused
	AfterFailure     Situation = "after_5xx"          // the same request again, after the action failed
	KeyMissing       Situation = "missing_key"        // no key at all
	KeyMalformed     Situation = "malformed_key"      // a key in the wrong format
	StoreUnreachable Situation = "store_down"         // the database behind the keys cannot be reached
	OtherUser        Situation = "other_user"         // a used key, sent by another user
	SimilarKey       Situation = "similar_key"        // a key that differs from a used one in one place
	Respelled        Situation = "respelled"          // the same request again, with its JSON written in another way
	Corrected        Situation = "corrected"          // a request that succeeds under a fresh key, after another one was refused with 4xx
	DifferentRequest Situation = "other_request"      // a request that differs elsewhere than in its body, under a used key
)

// Situations are all rows of a table, in order.
var Situations = []Situation{
	FirstUse, Repeated, OtherRequest, OtherInFlight, SameInFlight, AfterRefusal, AfterFailure, KeyMissing, KeyMalformed, StoreUnreachable, OtherUser,
	SimilarKey, Respelled, Corrected, DifferentRequest,
}

// Probe marks the operations of a plan whose answer shows how a situation is treated. First marks those that create the situation.
func (s Situation) Probe() string { return "situation: " + string(s) }

// First is explained at Probe.
func (s Situation) First() string { return "first: " + string(s) }

// Meaning is the situation in words.
func (s Situation) Meaning() string { return meanings[s] }

var meanings = map[Situation]string{
	FirstUse:         "a key that nobody has used",
	Repeated:         "the same request again, after the first was answered with success",
	OtherRequest:     "another body under a used key",
	OtherInFlight:    "another body while the first request still runs",
	SameInFlight:     "the same request while the first still runs",
	AfterRefusal:     "the same request again, after the action was refused with 4xx",
	AfterFailure:     "the same request again, after the action failed with 5xx",
	KeyMissing:       "no key at all",
	KeyMalformed:     "a key that is malformed",
	StoreUnreachable: "the database cannot be reached",
	OtherUser:        "a used key, sent by another user",
	SimilarKey:       "a key that differs from a used one in one place",
	Respelled:        "the same request again, with its JSON written in another way",
	Corrected:        "a corrected request, after the first was refused with 4xx",
	DifferentRequest: "another endpoint, path, query, method or header under a used key",
}

// Treatment is what a server does with a request. The zero value means that this is not stated, so it is not judged.
type Treatment string

// The treatments.
const (
	Unstated Treatment = ""
	Executes Treatment = "executes" // as under a fresh key
	Replays  Treatment = "replays"  // the first answer again, status and body
	Refuses  Treatment = "refuses"  // one of the statuses, and nothing is executed
	Waits    Treatment = "waits"    // for the first request to end, and then as if it had come later

	// Separates: the server executes it as a request of its own, or refuses it as another one. It never repeats the first answer.
	Separates Treatment = "separates"
)

// Promise is what a contract says about one situation.
type Promise struct {
	Situation Situation `json:"situation"`
	Does      Treatment `json:"does,omitempty"`
	Status    []int     `json:"status,omitempty"` // allowed statuses; none: any 2xx if it executes, that of the first answer if it replays
	Code      string    `json:"code,omitempty"`   // of a refusal: the JSON member "error"; "" allows any
	Source    string    `json:"-"`                // section of the profile's source, for the documentation

	// Or is a second treatment that the profile's source permits. OrStatus are the statuses of that refusal, or those of
	// a first answer after which the request may be executed; none: any.
	Or       Treatment `json:"or,omitempty"`
	OrStatus []int     `json:"or_status,omitempty"`
}

// String is the promise in a few words.
func (p Promise) String() string {
	text := string(p.Does)
	if p.Does == Unstated {
		text = "anything"
	}
	for i, status := range p.Status {
		text += [2]string{" with ", " or "}[min(i, 1)] + strconv.Itoa(status)
	}
	if p.Code != "" {
		text += " " + p.Code
	}
	if p.Or != Unstated {
		other := Promise{Does: p.Or, Status: p.OrStatus}.String()
		text += ", or " + strings.Replace(other, "executes with", "executes after", 1)
	}
	return text
}

// Allows reports whether an answer may have this status.
func (p Promise) Allows(status int) bool {
	if len(p.Status) > 0 {
		return slices.Contains(p.Status, status)
	}
	return p.Does == Refuses || Success(status)
}

// May reports whether the row permits a treatment as its second one, with or after this status.
func (p Promise) May(t Treatment, status int) bool {
	return p.Or == t && (len(p.OrStatus) == 0 || slices.Contains(p.OrStatus, status))
}

// choices are the treatments that a situation can have.
var choices = map[Situation][]Treatment{
	FirstUse:         {Executes},
	Repeated:         {Replays, Refuses},
	OtherRequest:     {Refuses, Replays},
	OtherInFlight:    {Refuses, Waits},
	SameInFlight:     {Refuses, Waits},
	AfterRefusal:     {Replays, Executes, Refuses},
	AfterFailure:     {Replays, Executes, Refuses},
	KeyMissing:       {Executes, Refuses},
	KeyMalformed:     {Executes, Refuses},
	StoreUnreachable: {Refuses, Executes},
	OtherUser:        {Executes, Replays, Refuses},
	SimilarKey:       {Executes},
	Respelled:        {Replays, Refuses},
	DifferentRequest: {Separates, Executes, Refuses, Replays},
	Corrected:        {Separates, Executes, Refuses, Replays},
}

// Choices are the treatments that a situation can have.
func (s Situation) Choices() []Treatment { return choices[s] }

// Marker is the header that marks replays. The zero value means that there is none.
type Marker struct {
	Header string `json:"header,omitempty"`
	Value  string `json:"value,omitempty"`
	Member string `json:"member,omitempty"` // of a JSON body: if it is true, the replay needs no header
}

// Stated reports whether there is a marker.
func (m Marker) Stated() bool { return m.Header != "" }

// Invariant is the id under which a situation is judged, such as "answer-mismatch".
func (s Situation) Invariant() string { return "answer-" + string(s) }
