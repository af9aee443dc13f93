package zoo

// Exploration describes how `idemstorm explore` catches a variant: by an order of the statements, or by a failure at one of them. The fields have the
// names of the command's argument and flags.
type Exploration struct {
	// Case is the case to explore. It is empty if faults are injected into a single request.
	Case string
	// Faults are injected at every statement of one request, in this order. If there are none, the orders of statements are explored.
	Faults []string
	// Route is the route of the requests; "" for orders.
	Route string
	// Requests is the number of concurrent requests; 0 for the command's default.
	Requests int
	// Preemptions bounds how often a schedule may switch away from a request that could go on; 0 for the command's default. Schedules with
	// few preemptions are explored first, which is faster when one request must get far.
	Preemptions int
	// Shared sends all requests to one server process.
	Shared bool
	// Replayed injects the faults into a duplicate of a completed request.
	Replayed bool
	// Invariant is the invariant that is violated here, if it is not the variant's own.
	Invariant string
}

// ExplorationInvariant returns the invariant that must be violated when the variant is explored.
func (v Variant) ExplorationInvariant() string {
	if v.Explore != nil && v.Explore.Invariant != "" {
		return v.Explore.Invariant
	}
	return v.Invariant
}
