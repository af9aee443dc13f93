package variation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// attempt is one request with its answer, and what was committed until the next one. The zero value was not answered.
type attempt struct {
	Status  int           `json:"status,omitempty"` // as it was received
	Success bool          `json:"success,omitempty"`
	Value   string        `json:"value,omitempty"` // that was varied
	Changes effect.Window `json:"changes,omitzero"`
}

// experiment is one test of a variation, under keys of its own.
type experiment struct {
	First        attempt `json:"first"`
	Second       attempt `json:"second,omitzero"`        // the variation, under the same or a similar key
	Apart        attempt `json:"apart,omitzero"`         // the same variation, under an unrelated key
	Alone        attempt `json:"alone,omitzero"`         // if that was refused: the variation with its own setup and generated values
	Uncontrolled bool    `json:"uncontrolled,omitempty"` // Second was executed, so no control was sent
}

// control is the variation under a key of its own.
func (t experiment) control() attempt {
	if t.Apart.Success {
		return t.Apart
	}
	return t.Alone
}

// tried is a variation with its experiments. Only two experiments that agree accuse a service.
type tried struct {
	variation
	Without     attempt      `json:"without,omitzero"` // of a header: the usual request without it
	Experiments []experiment `json:"trials"`
}

// treatment is what a service does with a variation under a used key.
type treatment string

const (
	notAccepted treatment = "not counted: the service does not execute such a request under a new key"
	unclear     treatment = "not counted: the key made no difference to the answer"
	refused     treatment = "refused"
	executed    treatment = "executed"
	replayed    treatment = "answered with success, and not executed"
)

// judge is pure: its results follow from the contract and the experiments.
type judge struct {
	work
	contract contract.Contract
	oneUser  bool // the target file gives no other stage a second one
	tried    []tried

	onlySenders bool // see Facts
}

func (j judge) ran(a attempt) bool { return a.Success && j.some(a.Changes) }

func (j judge) treatment(k kind, t experiment) treatment {
	same := k == otherSpelling || k == later
	switch {
	case !j.ran(t.First):
		return notAccepted
	case t.Second.Success && (same && j.again(t.Second.Changes) || !same && j.some(t.Second.Changes)):
		return executed
	case k == later && j.ran(t.Apart) && j.ran(t.Second) && j.matches(t.Second.Changes, t.Apart.Changes):
		return executed
	case same && t.Second.Success:
		return replayed
	case same && t.Second.Status != 0:
		return refused
	case !j.ran(t.control()):
		return notAccepted
	case t.Second.Status == 0, t.Second.Success && t.Apart.Success && !j.ran(t.Apart):
		return unclear
	case t.Second.Success:
		return replayed
	case t.Second.Status == t.Apart.Status && !t.Apart.Success, t.Second.Status >= 500:
		return unclear
	}
	return refused
}

// usual is the treatment of all experiments of a variation.
func (j judge) usual(v tried) treatment {
	if len(v.Experiments) == 0 {
		return notAccepted
	}
	first := j.treatment(v.Kind, v.Experiments[0])
	if slices.ContainsFunc(v.Experiments, func(t experiment) bool { return j.treatment(v.Kind, t) != first }) {
		return unclear
	}
	return first
}

// savedIn lists the columns that follow the varied value in every experiment.
func (j judge) savedIn(v tried) (places []string) {
	for i, t := range v.Experiments {
		found := j.following(t.First, t.control())
		if i > 0 {
			found = slices.DeleteFunc(found, func(p string) bool { return !slices.Contains(places, p) })
		}
		places = found
	}
	return places
}

// situation is the row of the contract for a variation that asks for something else.
func (v tried) situation() contract.Situation {
	switch {
	case v.Kind == otherKey:
		return contract.SimilarKey
	case v.In == inBody:
		return contract.OtherRequest
	case v.In == inHeader && namesUser(v.Without.Status):
		return contract.OtherUser
	}
	return contract.DifferentRequest
}

// promise says why a request must not get the answer of another one; "" if nothing says so. Without a profile, a
// service that refuses one different request has promised to compare them.
func (j judge) promise(s contract.Situation) string {
	does, mismatch := j.contract.Promise(s).Does, j.contract.Promise(contract.OtherRequest).Does
	hasProfile := slices.ContainsFunc(j.contract.Promises, func(p contract.Promise) bool { return p.Situation == contract.FirstUse })
	_, unstated := j.contract.Unstated["mismatch-rejected"]
	switch {
	case j.onlySenders, does == contract.Replays, hasProfile && does == contract.Unstated:
		return ""
	case s == contract.SimilarKey, s == contract.OtherUser:
		return "It is a request of its own."
	case mismatch == contract.Refuses, !hasProfile && !unstated:
		return "The target file says that the service refuses a different request under a used key."
	case hasProfile:
		return ""
	}
	if at := slices.IndexFunc(j.tried, j.isCompared); at >= 0 {
		v := j.tried[at]
		return fmt.Sprintf("The service does compare requests: it answers %d if they differ in %s.", v.Experiments[0].Second.Status, v.differs())
	}
	return ""
}

// isCompared reports whether the service refuses another value of a variation under a used key.
func (j judge) isCompared(v tried) bool {
	return v.Kind == otherValue && v.In != inHeader && j.usual(v) == refused
}

// lost reports whether a variation asks for something else, and was answered with success but not executed.
func (j judge) lost(v tried) bool {
	return j.usual(v) == replayed && (v.Kind == otherKey || v.Kind == otherValue && len(j.savedIn(v)) > 0)
}

// breaks is the invariant that the experiments of a variation break; "" for none.
func (j judge) breaks(v tried) string {
	switch {
	case (v.Kind == otherSpelling || v.Kind == later) && j.usual(v) == executed:
		return "at-most-once"
	case j.lost(v) && j.promise(v.situation()) != "":
		return v.situation().Invariant()
	}
	return ""
}

func (j judge) result() (r verdict.Variations) {
	var unpromised []tried
	for _, v := range j.tried {
		t := j.usual(v)
		row := verdict.Variation{Differs: v.differs(), Result: string(t)}
		switch id := j.breaks(v); {
		case v.Without.Success:
			row.Result = "not counted: the service does not need this header"
		case slices.ContainsFunc(v.Experiments, func(t experiment) bool { return t.Uncontrolled && !j.ran(t.Second) }):
			r.Open = append(r.Open, fmt.Sprintf("with the new answers, a request that differs in %s needs a control; test again", v.differs()))
		case t == notAccepted && j.oneUser && !j.onlySenders && v.situation() == contract.OtherUser:
			r.NotChecked = schedule.AddNew(r.NotChecked, "whether a second user gets the answer of the first under the same key. "+
				"The service refuses invented credentials, so add two real ones to the target file, as users")
		case t == notAccepted, t == unclear:
		case id != "" && len(v.Experiments) < 2:
			r.Open = append(r.Open, fmt.Sprintf("a request that differs in %s was %s, and this was not confirmed", v.differs(), t))
		case id != "":
			row.Invariant = id
			row.Violation, row.Cause = j.explain(v)
			row.Violation.Harms = result.Failing(row.Invariant, v.harm())
			r.Counted++
		case j.lost(v):
			unpromised = append(unpromised, v)
			row.Result += "; the service promises nothing else"
		case t == replayed && v.Kind == otherValue:
			row.Result = "not counted: no column follows this value, so the service may ignore it"
		default:
			r.Counted++
		}
		r.Tried = append(r.Tried, row)
	}
	if len(unpromised) > 0 && !j.onlySenders && j.contract.Promise(contract.OtherRequest).Does == contract.Unstated {
		v := unpromised[0]
		r.NotChecked = append(r.NotChecked, fmt.Sprintf("whether a reused key may lose a request. One that differed in %s got %d, "+
			"and was not executed. If it must be refused, write answers: {mismatch: [422]}", v.differs(), v.Experiments[0].Second.Status))
	}
	return r
}

// harm names a variation for accept, so these words must not change.
func (v variation) harm() string {
	return map[kind]string{otherValue: v.Name, otherSpelling: "other spelling", otherKey: "long key", later: "late retry"}[v.Kind]
}

// explain describes a variation that breaks a rule.
func (j judge) explain(v tried) (*verdict.Violation, string) {
	status := v.Experiments[0].Second.Status
	found := &verdict.Violation{Expected: "1 execution (" + j.tables() + ")", Seen: "2 executions"}
	switch v.Kind {
	case later:
		found.Sentence = fmt.Sprintf("The same request under the same key was executed again after %v.", laterBy)
		return found, "A repetition at once was not executed, so the key was saved, and then forgotten. " +
			"Keep keys for longer than clients retry, also when a later request replaces their row."
	case otherSpelling:
		found.Sentence = "The same request under the same key was executed again when its body was spelled in another way."
		return found, "A repetition with the same bytes was not executed, so the bytes of the body are a part of the lookup. " +
			"Look up the key alone, and compare the request afterwards."
	}
	found.Expected, found.Seen = "an execution of its own, or a refusal", fmt.Sprintf("%d, and no change in %s", status, j.tables())
	found.Sentence = fmt.Sprintf("A request that differed from an earlier one only in %s was answered %d, but not executed.", v.differs(), status)
	if v.Kind == otherKey {
		return found, fmt.Sprintf("The service accepts keys of %d characters, and does not compare their end. "+
			"Store the whole key, or refuse keys that are too long.", v.KeyLength)
	}
	facts := fmt.Sprintf("Under a new key the service executes it, and its value decides %s.", strings.Join(j.savedIn(v), ", "))
	if v.situation() == contract.OtherUser {
		return found, fmt.Sprintf("Without this header the service answers %d, so it names the user. %s Make the user a part of the unique key.",
			v.Without.Status, facts)
	}
	advice := "Store a hash of the whole request with its key, and refuse a request that differs."
	if slices.ContainsFunc(j.tried, j.isCompared) {
		advice = "Compare this value too, in its whole length."
	}
	return found, facts + " " + j.promise(v.situation()) + " " + advice
}
