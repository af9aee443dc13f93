package effect

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Class says what a difference proves.
type Class int

// The classes of differences.
const (
	Ambiguous Class = iota // the behaviour of the place does not tell an effect from bookkeeping
	Effect                 // the place is an effect
	Unproven               // the place is an effect, but the controls do not prove the difference
)

// Difference is a place that has not changed as by one execution of each operation.
type Difference struct {
	Place
	Class          Class
	During         Kind // of the window that shows it
	More           bool // more was done than one execution does, and not less
	Sentence       string
	Expected, Seen string
	Headline       string // the part of Sentence that names a wrong value; "" for others
	Occasion       string // the sentence with which Sentence begins, if it says how the difference came about
	HarmlessIf     string // when not_compared may name the place; "" for the usual reasons
	Doubt          string // the assumption without which it would be a violation; Sentence ends with it
	OtherDelivery  bool   // another endpoint has done the work again, so no request was repeated

	// Of a run.
	Route     string // such as POST /orders; "" if it is not known
	Operation *Owner // one that shows it; nil for none

	Rank   int // of the harm; the lowest hurts most
	Undone int // so many operations at least lack their work here; 0 if that is not known

	// The witness.
	Example []Example // the changes that are too many, or all at the place
	Context string    // of a run: the rows around the first of them, which may hold the key of its operation

	// How the place behaves.
	Store     Store
	Sum       bool     // it is a number or a time
	ByOne     bool     // which only changes in steps of one
	Taken     bool     // and falls
	Existing  bool     // in rows that were there before
	Own       bool     // each of which is the record of one key; see baseline.isInRecordOfKey
	Usual     bool     // each fresh request changes it
	Steady    bool     // each repetition or refusal changes it in the same way
	Queue     bool     // it belongs to work that is done after the answer
	Main      bool     // it holds what the operation is for, so no hint may propose to ignore it
	State     bool     // it is a word in rows that may be the main effect, and controls do not usually change it later; or it changes with one
	OnlyTrace bool     // it counts, and no other place would show that the work was done again
	BySize    bool     // it would be work, but that it equals the size of each attempt
	Asked     bool     // its rows hold a value of the request, as reservations do
	Claim     bool     // its rows are the stored answers, or hold nothing but the key
	Stays     bool     // its surplus rows were not deleted again, as those of a queue would be
	Carries   bool     // its new rows hold an amount that was asked for or answered
	Renewed   bool     // executions insert rows there, though they may remove as many, or give them another kind
	SameKind  bool     // its rows are of the kind by which an execution records its work
	KindIn    string   // the table, if the place is one kind of its rows
	Faultless bool     // no fault has struck its window
	Amounts   []string // of new rows: the columns with the same number in each repetition

	JobQueue *JobQueue // in which it may lie; nil for none

	// Of a call.
	Mail       string // see Model.MailTitle
	Stranded   bool   // it is lost, and each retry was refused as after a whole execution
	Undeclared bool   // the target file does not name its host
	Keyed      bool   // its receiver recognises a repetition
	Rekeyed    bool   // it is doubled, but see Model.MayRekey
	Reports    bool   // it is a query, or tells the time and nothing of the operation
}

// doubt says that a difference rests on an assumption, if it does.
func (d *Difference) doubt(g ground) {
	if d.Doubt = g.doubt; g.doubt != "" {
		d.Sentence += " " + g.doubt
	}
}

// Owner is what a review lists the place under: its table, the prefix of its keys, or the service that is called.
func (d Difference) Owner() string {
	switch {
	case d.Store == Calls:
		return serviceOf(d.Table)
	case d.Store.HoldsKeys():
		prefix, _, _ := strings.Cut(d.Table, ":")
		return prefix
	}
	return cmp.Or(d.KindIn, d.Table)
}

// Comparison is what a comparison has found, and how far it reaches.
type Comparison struct {
	Differences []Difference
	Uncompared  []Difference // places at which the comparison could not be made
	Missing     []string     // other comparisons that apply, and could not be made
	NotChecked  []string     // what is out of reach by design
	Assumed     []string
	Operations  int  // how many were compared
	NeedsSerial bool // another serial control would tell more
	AllExecuted bool // without evidence: no work is missing, also of the operations whose end is unknown
	MayRekey    bool // see Model.MayRekey
	Masked      Masked
	Declared    Declared
	Ledger      result.Ledger

	accounts map[Place]*rule // of the places without a difference
}

// leaveOpen notes a place at which the comparison could not be made.
func (c *Comparison) leaveOpen(d Difference) {
	if !slices.ContainsFunc(c.Uncompared, func(old Difference) bool { return old.Place == d.Place }) {
		c.Uncompared = append(slices.Clip(c.Uncompared), d)
	}
}

// Complete reports whether every comparison that applies was made.
func (c Comparison) Complete() bool { return len(c.Missing)+len(c.Uncompared) == 0 }

// add keeps the first difference of each place, or the first that proves something.
func (c *Comparison) add(d Difference) {
	mayLose := d.In(c.Declared.MayLose) || d.Store == Calls && slices.Contains(c.Declared.MayLose, CallsTo(d.Owner())[0])
	allowed := d.More && d.In(c.Declared.MayRepeat) || !d.More && mayLose && !d.Faultless
	if queue := d.Destination(); allowed && queue != "" && (d.During == Tested || d.During == Repetition) {
		addLine(&c.NotChecked, "whether a lost and a repeated message to "+queue+" cancel out under load")
		c.excuse(d.Place, byPublishes)
		return
	}
	if allowed && d.During == Tested {
		addLine(&c.NotChecked, "whether a lost and a repeated "+d.Place.String()+" cancel out in its total")
		c.excuse(d.Place, byCalls)
		return
	}
	switch i := slices.IndexFunc(c.Differences, func(old Difference) bool { return old.Place == d.Place }); {
	case i < 0:
		c.Differences = append(c.Differences, d)
	case c.Differences[i].Class != Effect && d.Class == Effect:
		c.Differences[i] = d
	}
}

func addLine(lines *[]string, line string) {
	if !slices.Contains(*lines, line) {
		*lines = append(slices.Clip(*lines), line)
	}
}

// Effects lists the places whose differences are proven.
func (c Comparison) Effects() (places []Place) {
	for _, d := range c.Differences {
		if d.Class == Effect {
			places = append(places, d.Place)
		}
	}
	return places
}

// Lacks reports whether a part of the work is missing.
func (c Comparison) Lacks() bool {
	return slices.ContainsFunc(c.Differences, func(d Difference) bool { return d.Usual && !d.More })
}

// OnlyUnsaved reports whether an effect in rows is missing, and none is there too often.
func (c Comparison) OnlyUnsaved() bool {
	doubled := func(d Difference) bool { return d.Class == Effect && d.More }
	unsaved := func(d Difference) bool { return d.Class == Effect && !d.More && d.Store.holdsRows() }
	return slices.ContainsFunc(c.Differences, unsaved) && !slices.ContainsFunc(c.Differences, doubled)
}
