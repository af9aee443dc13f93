package contract

// AuditsReplays reports whether a profile has each replay write an audit row of its own kind.
func AuditsReplays(profile string) bool { return profile == profileADR0138.Name }

// HasTiers reports whether a profile lets a team choose routes that work on while their key store is away.
func HasTiers(profile string) bool { return profile == profileADR0138.Name }

// profileADR0138 is the bundled server's contract, for other servers that follow it.
var profileADR0138 = Profile{
	Name:   "adr0138",
	Title:  "ADR-0138: a failed key stays failed",
	Source: "the bundled server in target/idempotency; the table below defines the profile",
	Format: "uuid4",
	Marker: Marker{Header: "Idempotency-Replayed", Value: "true", Member: "idempotency_replayed"},
	Rows: []Promise{
		{Situation: FirstUse, Does: Executes, Source: "the request claims the key"},
		{Situation: Repeated, Does: Replays, Source: "each replay writes one audit row of its own kind"},
		{Situation: OtherRequest, Does: Refuses, Status: []int{422}, Code: "idempotency_key_body_mismatch", Source: "the hash of the request differs"},
		{Situation: OtherInFlight, Does: Refuses, Status: []int{422}, Code: "idempotency_key_body_mismatch", Source: "the hash is compared before the status"},
		{Situation: SameInFlight, Does: Refuses, Status: []int{409}, Code: "idempotency_in_flight", Source: "after the stale threshold, one retry gets 409 idempotency_previous_failed, and the key is free again"},
		{Situation: AfterRefusal, Does: Refuses, Status: []int{409}, Code: "idempotency_previous_failed", Source: "a failed key stays failed"},
		{Situation: AfterFailure, Does: Refuses, Status: []int{409}, Code: "idempotency_previous_failed", Source: "a failed key stays failed"},
		{Situation: KeyMissing, Does: Executes, Source: "handled as if there were no middleware"},
		{Situation: KeyMalformed, Does: Refuses, Status: []int{400}, Source: "keys are UUIDs"},
		{Situation: StoreUnreachable, Does: Refuses, Status: anyFailure, Source: "an endpoint that moves money fails closed; without the database, a request may fail before its claim"},
		{Situation: OtherUser, Does: Executes, Source: "the scope of a key is user and endpoint"},
		{Situation: SimilarKey, Does: Executes, Source: "it is a fresh key"},
		{Situation: Respelled, Does: Replays, Source: "the hash is over the values"},
		{Situation: Corrected, Does: Separates, Source: "the hash is compared before the status"},
		{Situation: DifferentRequest, Does: Separates, Source: "method and route are part of the scope, path and query of the hash"},
	},
}
