package contract

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// ServiceRoute is the name of the main endpoint in scenarios, and the id of the route of a target with one endpoint.
const ServiceRoute = "target"

// DefaultRecovery is the longest time from the end of faults and traffic to a key's final answer, unless the target file states another.
const DefaultRecovery = 10 * time.Second

// MaxTTL is the longest time that a key may be kept (ADR-0138).
const MaxTTL = week

// Spec is what a target file says about the promises of a server.
type Spec struct {
	Routes     []Route
	Profile    *Profile // nil: only the statuses below are stated
	Exact      bool     // the server keeps to ADR-0138 in every detail, beyond the rows of the profile
	Claims     Claims
	StaleAfter time.Duration // how long a claim is respected after its worker has stopped; 0: not known
	Deadline   time.Duration // the server's limit for one request; 0: not known
	Recovery   time.Duration // longest time from the end of faults and traffic to a key's final answer; 0 leaves it to the scenario
	Traced     bool          // evidence rows name the operation that they belong to

	Executed []int // statuses of an execution; none: a 2xx is an execution or a replay
	Replayed []int
	InFlight []int // nil: not stated, so a 4xx may be one; empty: duplicates wait
	Mismatch []int
	Failed   []int // beside each 5xx that is none of the others

	Missing map[Situation]string // situations that cannot be created, each with what to add to the target file
	Unseen  map[string]string    // invariants without evidence, each with what to add to the target file
}

// Contract is what the server promises. Every contract promises at most one execution for each key, and one execution for each 2xx.
func (d Spec) Contract() Contract {
	c := Contract{
		Routes: d.Routes, StaleAfter: d.StaleAfter, Deadline: d.Deadline, MaxTTL: MaxTTL, Claims: d.Claims, Recovery: d.Recovery, Traced: d.Traced,
		Unstated: maps.Clone(d.Unseen),
	}
	if c.Unstated == nil {
		c.Unstated = map[string]string{}
	}
	if d.Profile == nil {
		d.withoutProfile(&c)
		return c
	}
	c.Promises, c.Marker = d.Profile.Rows, d.Profile.Marker
	c.SharedKeys = slices.Contains([]Treatment{Replays, Refuses}, d.Profile.Row(OtherUser).Does)
	if d.Exact {
		c.Answers, c.Failures = adrAnswers(), adrFailures
	} else {
		c.Answers = d.Profile.answers()
		c.StaleLooksFailed = d.Profile.Name == profileADR0138.Name // only the bundled server adds a reason
		c.TiersByWork = d.Profile.Name == profileADR0138.Name && d.Profile.Row(StoreUnreachable).Does == Refuses
		unstated := []string{"legal-transitions", "malformed-rejected", "scope-isolated"}
		if !c.TiersByWork {
			unstated = append(unstated, "fail-closed", "fail-open")
		}
		for _, id := range unstated {
			c.Unstated[id] = "the answers to each situation are judged one by one instead"
		}
	}
	if d.Profile.Row(OtherRequest).Does != Refuses {
		c.Unstated["mismatch-rejected"] = "the contract lets another body under a used key pass"
	}
	if d.Profile.Row(Repeated).Does != Replays {
		c.Unstated["replay-fidelity"] = "the contract does not promise to repeat the first answer"
	}
	for _, row := range d.Profile.Rows {
		if row.Does == Unstated {
			c.Unstated[row.Situation.Invariant()] = fmt.Sprintf("contract.%s does not say what happens", row.Situation)
		} else if why, missing := d.Missing[row.Situation]; missing {
			c.Unstated[row.Situation.Invariant()] = why
			c.Addable = append(c.Addable, row.Situation.Invariant())
		}
	}
	if does := d.Profile.Row(OtherRequest).Does; d.Profile.Row(DifferentRequest).Does == Separates && does != Refuses {
		c.Unstated[DifferentRequest.Invariant()] = "contract.mismatch lets another request have the first answer"
	}
	if why, unstated := c.Unstated[Repeated.Invariant()]; unstated && d.Profile.Row(Respelled).Does == Replays {
		c.Unstated[Respelled.Invariant()] = why
	}
	return c
}

// alwaysApart are requests that no service may take for the first one, whatever it promises: a success without an effect would be the answer to somebody else.
var alwaysApart = []Situation{SimilarKey, OtherUser}

// withoutProfile makes the contract of a server without a profile: only the stated statuses and the class of a status have a meaning.
func (d Spec) withoutProfile(c *Contract) {
	for _, stated := range []struct {
		answer   Answer
		statuses []int
	}{
		{AnswerFresh, d.Executed}, {AnswerReplay, d.Replayed}, {AnswerInFlight, d.InFlight}, {AnswerMismatch, d.Mismatch}, {AnswerFailed, d.Failed},
	} {
		for _, status := range stated.statuses {
			c.Answers = append(c.Answers, Rule{Answer: stated.answer, Status: status})
		}
	}
	c.Answers = append(c.Answers, Rule{Answer: AnswerDone, Class: 2})
	if d.InFlight != nil && len(d.InFlight) == 0 {
		c.Promises = append(c.Promises, Promise{Situation: SameInFlight, Does: Waits})
	}
	if len(d.InFlight) == 0 {
		c.Answers = append(c.Answers, mayBeInFlight...)
	}
	c.Answers = append(c.Answers, otherErrors...)

	const noProfile = "contract.profile: missing; it names the rules for your answers: ietf, stripe or adr0138"
	for _, id := range []string{"replay-fidelity", "legal-transitions", "malformed-rejected", "scope-isolated", "fail-closed", "fail-open"} {
		c.Unstated[id] = noProfile
	}
	for _, situation := range Situations {
		if slices.Contains(alwaysApart, situation) {
			c.Promises = append(c.Promises, Promise{Situation: situation, Does: Separates})
			if why, missing := d.Missing[situation]; missing {
				c.Unstated[situation.Invariant()] = why
			}
			continue
		}
		c.Unstated[situation.Invariant()] = noProfile
		c.Addable = append(c.Addable, situation.Invariant())
	}
	ambiguous := slices.ContainsFunc(d.Mismatch, func(status int) bool {
		return slices.Contains(d.InFlight, status) || slices.Contains(d.Failed, status)
	})
	switch {
	case len(d.Mismatch) == 0:
		c.Unstated["mismatch-rejected"] = "answers.mismatch does not say with which status another request under a used key is refused"
	case ambiguous:
		c.Unstated["mismatch-rejected"] = "the statuses of answers.mismatch have other meanings too"
	}
}

// mayBeInFlight are the statuses by which HTTP says that something is in use: Conflict, Locked, Too Early. A server that does not state its own may
// use them for a request in flight.
var mayBeInFlight = []Rule{{Answer: AnswerRefused, Status: 409}, {Answer: AnswerRefused, Status: 423}, {Answer: AnswerRefused, Status: 425}}

// otherErrors are the errors without a stated meaning. After 429 (Too Many Requests) the client has to ask again.
var otherErrors = []Rule{{Answer: AnswerFailed, Status: 429}, {Answer: AnswerRejected, Class: 4}, {Answer: AnswerFailed, Class: 5}}

// answers are the rules for the profile's answers: first marked answers, then refusals whose status or code has only one meaning, then the class.
func (p Profile) answers() (rules []Rule) {
	if p.Name == profileWebhook.Name {
		return senderAnswers
	}
	yes, no := true, false
	done := []Rule{{Answer: AnswerDone, Class: 2}}
	if p.Marker.Stated() {
		rules = []Rule{{Answer: AnswerRejected, Class: 4, Replay: &yes}}
		if does := p.Row(AfterFailure).Does; does == Replays || does == Unstated { // otherwise the client has to get another answer
			rules = append(rules, Rule{Answer: AnswerRejected, Class: 5, Replay: &yes})
		}
		done = []Rule{{Answer: AnswerReplay, Class: 2, Replay: &yes}, {Answer: AnswerFresh, Class: 2, Replay: &no}}
	}
	if p.Name == profileADR0138.Name {
		rules = append(rules, staleClaim)
	}
	for _, named := range []struct {
		situation Situation
		answer    Answer
	}{
		{OtherRequest, AnswerMismatch}, {SameInFlight, AnswerInFlight}, {AfterRefusal, AnswerPreviousFailed}, {AfterFailure, AnswerPreviousFailed}, {KeyMalformed, AnswerMalformed},
	} {
		row := p.Row(named.situation)
		if row.Does != Refuses {
			continue
		}
		// A status without a code must have no other meaning. In flight is the exception: the client asks again, which does no harm.
		for _, status := range row.Status {
			if row.Code != "" || named.situation == SameInFlight || !p.hasOtherMeaning(named.situation, status) {
				rules = append(rules, Rule{Answer: named.answer, Status: status, Error: row.Code})
			}
		}
	}
	rules = append(rules, done...)
	switch row := p.Row(SameInFlight); {
	case row.Does == Unstated, row.Does == Waits: // a duplicate cannot wait for a request that has died
		rules = append(rules, mayBeInFlight...)
	case row.Does == Refuses && row.Code != "": // a server with another code may mean the same
		for _, status := range row.Status {
			rules = append(rules, Rule{Answer: AnswerRefused, Status: status})
		}
	}
	return append(rules, otherErrors...)
}

// hasOtherMeaning reports whether a status may have another meaning than a refusal in this situation. 400 always may.
func (p Profile) hasOtherMeaning(s Situation, status int) bool {
	return status == 400 || slices.ContainsFunc(p.Rows, func(r Promise) bool {
		alike := r.Situation == OtherInFlight && s == OtherRequest || r.Situation == AfterFailure && s == AfterRefusal || r.Situation == AfterRefusal && s == AfterFailure
		return r.Situation != s && !alike && r.Does == Refuses && slices.Contains(r.Status, status)
	})
}
