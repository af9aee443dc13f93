package preflight

import "context"

// The set-up gets a service to run as its author runs it:
//
//	the stores answer -> the tables exist -> the server listens -> the request does its work -> its job is taken
//
// It is the same for a curl line, a recording and clicks, which differ only in Setup.Try.

// remedy is one way to get further. It changes Setup.Best if a candidate has proved better.
type remedy struct {
	apply func(*Setup)
	// guesses says that it tries candidates which nothing points at. It gets a further turn only after progress.
	guesses bool
}

// remedies are tried in this order. After each repair the list begins again, so repairs combine in any order.
var remedies = []remedy{
	{apply: (*Setup).leaveOutCompanion},
	{apply: (*Setup).addLacks},
	{apply: (*Setup).takeBackPort},
	{apply: (*Setup).takeBackProcesses},
	{apply: (*Setup).findWorkers, guesses: true},
	{apply: (*Setup).findOwnLogin, guesses: true},
	{apply: (*Setup).keepTables, guesses: true},
	{apply: (*Setup).preferFile, guesses: true},
	{apply: (*Setup).findMigration, guesses: true},
	{apply: (*Setup).takeBackVariable, guesses: true},
	{apply: (*Setup).findSeed, guesses: true},
	{apply: (*Setup).repairRequest},
}

// Run applies the remedies until none helps. For a check it ends with the first that helps: the check then begins again,
// which is the proof of the next step, and comes back here if that fails.
func (s *Setup) Run(ctx context.Context) error {
	s.tried = map[string]Reached{}
	return s.applyRemedies(ctx)
}

func (s *Setup) applyRemedies(ctx context.Context) error {
	lastTurn := map[int]Reached{}
	for n := 0; n < len(remedies) && len(s.Best.Repairs) < mostSetupRepairs && s.err == nil && ctx.Err() == nil; n++ {
		then, hadTurn := lastTurn[n]
		if remedies[n].guesses && (s.Reached.NoGuesses || hadTurn && !s.Reached.beats(then)) {
			continue
		}
		before := len(s.Best.Repairs)
		remedies[n].apply(s)
		lastTurn[n] = s.Reached
		if len(s.Best.Repairs) == before {
			continue
		}
		if s.check != nil {
			break
		}
		n = -1
	}
	return s.err
}
