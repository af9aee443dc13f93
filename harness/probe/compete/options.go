package compete

import "github.com/idemstorm/idemstorm/harness/judge/duty"

// Options say who competes with the main request.
type Options struct {
	Route       string // the name of the main request, such as "POST /orders"
	Itself      bool   // the main request can be sent as a new operation
	Varies      bool   // it cannot, but another value in it may make a new operation
	HasIdentity bool   // it has a key or the id of an event, so it is the same operation whenever it comes again
	MayVary     bool   // the test may change a value of the request
	Rivals      []Rival
	Part        Part

	RacesJobs         bool       // the jobs of two requests race too
	DuplicatesAtLimit bool       // the request that reaches a limit gets duplicates
	Stock             duty.Stock // unless it is zero, duplicates are tried with room for two
	Usage             duty.Usage // what the check has seen an execution use up

	Alone Result // of the main request, if the runner has played that already
}

// Part divides the races between two stages. The first part has the pairs that change one row, where most harm is. The
// second has the rest: pairs that only add rows, duplicates with more or less room, and other senders.
type Part struct {
	First, Second bool // neither, for a stage that plays all races

	SharesRow bool // two operations of the main request change the same row
	HasLimit  bool // the first part has raced them with room for one
}

// IsEmpty reports whether the options leave no trial.
func (o Options) IsEmpty() bool {
	return !o.hasRoom() && !o.hasRivals() && !o.hasItself() && !o.hasVariation()
}

func (o Options) hasRoom() bool      { return o.Stock != (duty.Stock{}) && !o.Part.First }
func (o Options) hasRivals() bool    { return len(o.Rivals) > 0 && !o.Part.Second }
func (o Options) hasItself() bool    { return o.Itself && (!o.Part.First || o.Part.SharesRow) }
func (o Options) hasVariation() bool { return o.Varies && !o.Part.Second }

// Outcome is what Run has found out beside the results of the races, which the Runner keeps.
type Outcome struct {
	duty.Shown
	HasLimit   bool // see Part
	Gaps       []duty.Gap
	NotChecked []string
}
