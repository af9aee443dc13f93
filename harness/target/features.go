package target

// Feature is something that target files get from some version on. An older file keeps its behaviour without it.
type Feature int

// The features. firstVersion explains them.
const (
	Variables Feature = iota
	NoGuesses
	Cookies
	OwnRole
	Seal
	ShortSleeps
	ShortTest
	Rewinds
	GuidedSetup
	Timers
	AsksAboutRepeats
	AllDuties
	Warnings
	OtherSenders
	IdleWorkers
)

// firstVersion is the only place that says what a version turns on.
var firstVersion = map[Feature]int{
	Variables: 2, // ${NAME} takes the value of a variable
	NoGuesses: 2, // controls and questions decide what answers and places mean, and no words or names do
	Cookies:   2, // the requests of a setup share them
	OwnRole:   2, // the service logs in to PostgreSQL with a role of its own, and by SCRAM

	Seal:        3, // the service gets a network and a view of the files of its own
	ShortSleeps: 3, // a test shortens the sleeps of a request

	ShortTest:        4, // a test is short by default. It has pairs, failing lookups and faults beside other messages
	Rewinds:          4, // a request that works only once gets its data back
	GuidedSetup:      4, // a test shows its set-up, looks for workers, and asks before it runs without the seal
	Timers:           4, // a scheduler in the project gets real time
	AsksAboutRepeats: 4, // a route without a key may repeat its work, and a mail may be lost, if the user says so

	AllDuties: 5, // no obstacle excuses a duty

	Warnings:     6, // a wrong answer beside right data does not fail a test
	OtherSenders: 6, // a number that acts as the key is sent with another sender
	IdleWorkers:  6, // a request that leaves no work gets the short test, also beside workers and queues
}

// IsIn reports whether files of a version have the feature.
func (f Feature) IsIn(version int) bool { return version >= firstVersion[f] }

// Has reports whether the file of a target has a feature.
func Has(t Target, f Feature) bool { return f.IsIn(t.Version) }
