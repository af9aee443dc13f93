package contract

// Claims say how the claims of a strategy differ from those of the contract, which are committed rows that remain when their worker dies.
type Claims struct {
	// EndWithWorker: a claim ends when its worker dies, so that the next attempt may execute at once, and no claim goes stale.
	EndWithWorker bool `json:"end_with_worker,omitempty"`
	// HideBody: other requests cannot read a claim in flight, so a different body is answered as in flight instead of as a mismatch.
	HideBody bool `json:"hide_body,omitempty"`
}

// Strategy is one of the ways in which the bundled server can claim keys.
type Strategy struct {
	Name   string
	Claims Claims
	Redis  bool   // it needs a Redis server
	Weaker string // what it does not promise, unlike the others, in one sentence
}

// Strategies are all strategies. The first is the default.
var Strategies = []Strategy{
	{Name: "insert-first"},
	{Name: "insert-or-read"},
	{Name: "in-transaction", Claims: Claims{EndWithWorker: true, HideBody: true}},
	{Name: "row-lock", Claims: Claims{EndWithWorker: true}},
	{Name: "advisory-lock", Claims: Claims{EndWithWorker: true, HideBody: true}},
	{Name: "serializable"},
	{
		Name: "redis", Claims: Claims{EndWithWorker: true}, Redis: true,
		Weaker: "Redis decides, and may forget: after its crash, or when a claim outlives its lock, two workers execute at once, and only PostgreSQL's constraint keeps the second from committing",
	},
}

// FindStrategy finds a strategy by its name; "" is the default.
func FindStrategy(name string) (Strategy, bool) {
	for i, s := range Strategies {
		if s.Name == name || (name == "" && i == 0) {
			return s, true
		}
	}
	return Strategy{}, false
}

// StrategyNames are the names in order.
func StrategyNames() []string {
	var names []string
	for _, s := range Strategies {
		names = append(names, s.Name)
	}
	return names
}

// Excludes says why such claims cannot bring about the situation that an invariant judges; "" if they can. A run without that situation then lacks
// no data.
func (c Claims) Excludes(invariant string) (why string) {
	if c.EndWithWorker && invariant == "zombie-fenced" {
		return "with this strategy a lock ends when its process dies, so it never expires while the process still works"
	}
	return ""
}
