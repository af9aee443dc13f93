package contract

// Draft is the version of the IETF draft that the profile ietf and the conformance test follow.
const Draft = "draft-ietf-httpapi-idempotency-key-header-09"

// profileIETF is the draft for a service that requires keys and compares payloads. Package conformance judges by these rows.
var profileIETF = Profile{
	Name:   "ietf",
	Title:  "The Idempotency-Key HTTP header field (IETF draft)",
	Source: Draft,
	Format: "quoted",
	Rows: []Promise{
		{Situation: FirstUse, Does: Executes, Source: "2.6, first time request"},
		{Situation: Repeated, Does: Replays, Status: []int{200, 201, 202, 203, 204, 205, 207, 302, 303}, Source: "2.6: the answer must show that the request is complete"},
		{Situation: OtherRequest, Does: Refuses, Status: []int{422}, Source: "2.7, if the service compares payloads (2.4)"},
		{Situation: OtherInFlight, Does: Refuses, Status: []int{409, 422}, Source: "2.7, both of its cases apply"},
		{Situation: SameInFlight, Does: Refuses, Status: []int{409}, Source: "2.7"},
		{Situation: AfterRefusal, Does: Replays, Or: Executes, Source: "2.6 does not say whether errors are stored"},
		{Situation: AfterFailure, Does: Replays, Or: Executes, Source: "2.6 does not say whether errors are stored"},
		{Situation: KeyMissing, Does: Refuses, Status: []int{400}, Source: "2.7, if the service requires a key"},
		{Situation: KeyMalformed, Does: Refuses, Status: []int{400}, Source: "2.1 with RFC 9651, 4.2: a field that cannot be parsed is ignored, so the key is missing"},
		{Situation: StoreUnreachable, Does: Refuses, Status: anyFailure, Source: "not in the draft: without its record no key can be kept"},
		{Situation: OtherUser, Does: Executes, Source: "5, keys are to be kept apart by client"},
		{Situation: SimilarKey, Does: Executes, Source: "2.2, a key is unique"},
		{Situation: Respelled, Does: Replays, Or: Refuses, OrStatus: []int{422}, Source: "2.4: the server may compare values or bytes"},
		{Situation: Corrected, Does: Separates, Source: "2.7 refuses another payload; a server that keeps no refusals executes it"},
		{Situation: DifferentRequest, Does: Separates, Source: "2.4 leaves it to the server what makes a request the same"},
	},
}
