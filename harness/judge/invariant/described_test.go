package invariant

import "github.com/idemstorm/idemstorm/harness/facts/contract"

// oneEndpoint describes POST /orders of a service whose evidence is a query of its executions.
func oneEndpoint(d contract.Spec) contract.Spec {
	d.Routes = []contract.Route{{
		ID: contract.ServiceRoute, Method: "POST", Pattern: "/orders", Tier: contract.TierClosed, TTL: contract.MaxTTL / 7, Replays: true,
		Evidence: contract.Evidence{Orders: 1},
	}}
	d.Unseen = map[string]string{}
	for _, id := range []string{
		"money-conserved", "order-audit-match", "nothing-unclaimed", "replay-audited", "zombie-fenced", "resources-return", "retention", "erasure",
		"gates-respected", "no-secrets", "metrics-agree",
	} {
		d.Unseen[id] = "the target file names no evidence for it"
	}
	if d.Recovery == 0 {
		d.Recovery = contract.DefaultRecovery
	}
	return d
}
