package target

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// Contract says what the service promises: a profile, and the rows that differ from it.
type Contract struct {
	Profile          string `yaml:"profile"`
	Exact            bool   `yaml:"exact"` // the service follows ADR-0138 in every detail, with its codes and its states of a key; only with this profile
	Fresh            Row    `yaml:"fresh"`
	Replay           Replay `yaml:"replay"`
	Mismatch         Row    `yaml:"mismatch"`
	MismatchInFlight Row    `yaml:"mismatch_in_flight"`
	InFlight         Row    `yaml:"in_flight"`
	After4xx         Row    `yaml:"after_4xx"`
	After5xx         Row    `yaml:"after_5xx"`
	MissingKey       Row    `yaml:"missing_key"`
	MalformedKey     Row    `yaml:"malformed_key"`
	StoreDown        Row    `yaml:"store_down"`
	OtherUser        Row    `yaml:"other_user"`
	SimilarKey       Row    `yaml:"similar_key"`
	Respelled        Row    `yaml:"respelled"`
	Corrected        Row    `yaml:"corrected"`
	OtherRequest     Row    `yaml:"other_request"`
}

// Row says how one situation is treated.
type Row struct {
	Does   string `yaml:"does"`   // executes, replays, refuses or waits; anything: not stated, and so not judged
	Status []int  `yaml:"status"` // statuses that the answer may have
	Code   string `yaml:"code"`   // of a refusal: the JSON member "error"
}

// Replay is the row for repeated requests, with the header that marks replays.
type Replay struct {
	Does   string `yaml:"does"`
	Status []int  `yaml:"status"`
	Marker string `yaml:"marker"` // a header such as "Idempotency-Replayed: true"; none: replays are not marked
}

const (
	anything = "anything" // in Row.Does
	noMarker = "none"     // in Replay.Marker
)

func (c Contract) rows() map[contract.Situation]Row {
	return map[contract.Situation]Row{
		contract.FirstUse: c.Fresh, contract.Repeated: {Does: c.Replay.Does, Status: c.Replay.Status},
		contract.OtherRequest: c.Mismatch, contract.OtherInFlight: c.MismatchInFlight, contract.SameInFlight: c.InFlight,
		contract.AfterRefusal: c.After4xx, contract.AfterFailure: c.After5xx, contract.KeyMissing: c.MissingKey,
		contract.KeyMalformed: c.MalformedKey, contract.StoreUnreachable: c.StoreDown, contract.OtherUser: c.OtherUser,
		contract.SimilarKey: c.SimilarKey, contract.Respelled: c.Respelled, contract.Corrected: c.Corrected,
		contract.DifferentRequest: c.OtherRequest,
	}
}

func (r Row) stated() bool { return r.Does != "" || len(r.Status) > 0 || r.Code != "" }

// stated says whether any row differs from the profile.
func (c Contract) stated() bool {
	if c.Profile == "" && c.MissingKey.Does == anything { // it promises nothing, and only leaves out a control
		c.MissingKey.Does = ""
	}
	for _, row := range c.rows() {
		if row.stated() {
			return true
		}
	}
	return c.Replay.Marker != ""
}

// onlyRefusesReplays says whether the contract has the one row that needs no profile: completed keys are refused.
func (c Contract) onlyRefusesReplays() bool {
	replay := c.Replay
	c.Replay = Replay{Marker: replay.Marker}
	return c.Profile == "" && !c.stated() && replay.Does == string(contract.Refuses) && len(replay.Status) > 0
}

func (a Answers) stated() bool {
	return a.Executed != nil || a.Replayed != nil || a.InFlight != nil || a.Mismatch != nil || a.Failed != nil
}

// profile returns the named profile with the rows of the file.
func (c Contract) profile() contract.Profile {
	profile, _ := contract.FindProfile(c.Profile) // validate has refused any other name
	var rows []contract.Promise
	for situation, row := range c.rows() {
		if !row.stated() {
			continue
		}
		usual := profile.Row(situation)
		promise := contract.Promise{Situation: situation, Does: contract.Treatment(row.Does), Status: row.Status, Code: row.Code}
		switch row.Does {
		case anything:
			promise.Does = contract.Unstated
		case "":
			promise.Does = usual.Does
		}
		sameStatus := row.Does == string(contract.Replays) // as the first answer, unless the row lists others
		if promise.Does == usual.Does && len(promise.Status) == 0 && !sameStatus {
			promise.Status = usual.Status
			if promise.Code == "" {
				promise.Code = usual.Code
			}
		}
		rows = append(rows, promise)
	}
	profile = profile.With(rows...)
	switch header, value, _ := strings.Cut(c.Replay.Marker, ":"); header {
	case "":
	case noMarker:
		profile.Marker = contract.Marker{}
	default:
		profile.Marker = contract.Marker{Header: strings.TrimSpace(header), Value: strings.TrimSpace(value)}
	}
	return profile
}

// StatedContract is the contract that the target file states.
func (t Target) StatedContract() contract.Contract {
	// The longest time to a key's final answer; 0 if the scenario decides when claims go stale.
	recovery := contract.DefaultRecovery
	switch {
	case t.RecoversWithin != "":
		recovery = t.Recovery()
	case t.Start.Options["stale_after"] != nil:
		recovery = 0
	case t.LockLifetime != "":
		recovery = max(contract.DefaultRecovery, t.StaleAfter()+contract.DefaultRecovery/2)
	}
	in := contract.Spec{
		Recovery: recovery, StaleAfter: t.StaleAfter(), Deadline: t.settings.Deadline, Traced: t.Evidence.By == ByOperation,
		Executed: t.Answers.Executed, Replayed: t.Answers.Replayed, InFlight: t.Answers.InFlight, Mismatch: t.Answers.Mismatch, Failed: t.Answers.Failed,
		Missing: t.missingRequests(), Unseen: t.missingEvidence(),
	}
	if t.Start.Options["deadline"] == nil {
		in.Deadline = 0
	}
	if t.Contract.Profile != "" {
		profile := t.Contract.profile()
		in.Profile, in.Exact = &profile, t.Contract.Exact
	}
	if strategy, known := contract.FindStrategy(t.settings.Strategy); known && t.Start.Options["strategy"] != nil {
		in.Claims = strategy.Claims
	}
	for i := range t.endpoints {
		route := t.endpoints[i].route()
		if ttl, set := t.settings.TTL[route.ID]; set && t.Start.Options["ttl"] != nil {
			route.TTL = ttl
		}
		// If there are rows too, the charges at the payment provider are judged as an effect of their own.
		if len(t.Endpoints) == 0 && t.Evidence.Provider.Env != "" && len(t.Evidence.Sources()) > 1 {
			route.Evidence.Charge = true
		}
		in.Routes = append(in.Routes, route)
	}
	promised := in.Contract()
	promised.EndpointsShareKeys, promised.RecoveryStated = t.Key.Shared, t.RecoversWithin != ""
	if t.Contract.onlyRefusesReplays() {
		row := contract.Promise{Situation: contract.Repeated, Does: contract.Refuses, Status: t.Contract.Replay.Status}
		promised.Promises = append(promised.Promises, row)
	}
	promised.Meanings = t.meanings()
	t.addIdentity(&promised)
	return promised
}

// missingRequests are the situations that cannot be created with the requests of the file, each with what to add.
func (t Target) missingRequests() map[contract.Situation]string {
	has := func(kinds ...Kind) bool {
		return slices.ContainsFunc(t.endpoints, func(e Endpoint) bool {
			return !slices.ContainsFunc(kinds, func(k Kind) bool { return !e.Has(k) })
		})
	}
	proxied := !t.Running() || t.Database.Listen != "" // a first request can be held at its statements
	out := map[contract.Situation]string{}
	for _, need := range []struct {
		given     bool
		situation contract.Situation
		cure      string
	}{
		{has(Other), contract.OtherRequest, "other_body: missing; write a body that asks for something else"},
		{has(Other) && (proxied || has(Other, Slow)), contract.OtherInFlight, "slow_body or other_body: missing; write a body that takes a while, and one that asks for something else"},
		{proxied || has(Slow), contract.SameInFlight, "slow_body: missing; write a body that takes half a second or so, so that a duplicate meets it in flight"},
		{has(Refused), contract.AfterRefusal, "refused_body: missing; write a body whose action is refused with 4xx"},
		{len(t.endpoints) > 1 || len(t.OtherRequests) > 0, contract.DifferentRequest, "other_requests: missing; write how other requests differ from this one, such as [{query: currency=EUR}, {path: /orders/2/pay}]"},
		{t.Key.In != KeyInPath || t.Contract.MissingKey.stated(), contract.KeyMissing, "key.in: the path has the key, so that no request can be without one"},
		{has(Refused), contract.Corrected, "refused_body: missing; write a body whose action is refused with 4xx"},
		{
			t.Key.Malformed != "" || t.Contract.MalformedKey.stated(), contract.KeyMalformed,
			"key.malformed: missing; write a key that the service must refuse, if there is one, since many services take any text",
		},
		{has(Failing), contract.AfterFailure, "failing_body: missing; write a body whose action fails with 5xx, if there is one"},
		{!t.Running() || t.Database.Listen != "", contract.StoreUnreachable, "start: missing; let idemstorm start the service, or put it behind database.listen, so that its database can be taken away"},
		{t.UsesSQL(), contract.StoreUnreachable, "schema: the target file names no SQL database that could be taken away"},
		{len(t.Users) > 1 || len(t.Seed.Command) > 0, contract.OtherUser, "users: missing; write two, each with the headers that it is known by"},
		{slices.ContainsFunc(t.endpoints, Endpoint.HasObjectBody), contract.Respelled, "request.body: it is no JSON object, which could be written in another way"},
	} {
		if !need.given {
			out[need.situation] = need.cure
		}
	}
	return out
}

// Columns that some invariants need: the change of the user's balance by the execution, in cents, and the endpoint of the request.
var (
	amountColumn   = regexp.MustCompile(`\bamount_cents\b`)
	endpointColumn = regexp.MustCompile(`\bendpoint\b`)
)

// missingEvidence are the invariants whose evidence is missing in the file, each with what to add.
func (t Target) missingEvidence() map[string]string {
	e, out := t.Evidence, map[string]string{}
	for _, need := range []struct {
		given      bool
		field      string
		invariants []string
	}{
		{e.Accounts != "", "evidence.accounts", []string{"money-conserved"}},
		{amountColumn.MatchString(e.Executions), "the column amount_cents of evidence.executions", []string{"money-conserved"}},
		{len(t.endpoints) < 2 || endpointColumn.MatchString(e.Executions), "the column endpoint of evidence.executions", []string{"scope-isolated"}},
		{e.Audits != "", "evidence.audits", []string{"order-audit-match"}},
		{e.Replays != "", "evidence.replays", []string{"replay-audited"}},
		{e.Records != "", "evidence.records", []string{"nothing-unclaimed", "retention", "no-secrets"}},
		{e.Metrics != "", "evidence.metrics", []string{"metrics-agree", "resources-return"}},
		{len(t.Commands["erase"]) > 0, "commands.erase", []string{"erasure"}},
		{t.Admin.Flags != "", "admin.flags", []string{"gates-respected"}},
	} {
		for _, id := range need.invariants {
			if _, known := out[id]; !need.given && !known {
				out[id] = need.field + " is missing"
			}
		}
	}
	switch {
	case !t.HasLockLifetime():
		out["zombie-fenced"] = "lock_lifetime is missing; idemstorm target check FILE --lock-lifetime measures it"
	case t.LockLifetime == noLock:
		out["zombie-fenced"] = "lock_lifetime: none says that no request takes over the key of another"
	}
	if t.Key.Shared {
		out["scope-isolated"] = "the target file says that all endpoints share their keys (key.shared)"
	}
	compared := slices.DeleteFunc(e.Sources(), func(name string) bool { return name == SourceProvider && len(e.Sources()) > 1 }) // charges are an effect of their own
	if len(compared) < 2 {
		out["evidence-agrees"] = "there is one source of evidence; write a second one, such as evidence.http, file, command or provider, to have them compared"
	}
	return out
}
