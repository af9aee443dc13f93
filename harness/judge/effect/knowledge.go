package effect

import "sync"

// knowledge is all that the controls teach about the places of a service. It has no behaviour of its own. Each part
// lists in its fields the parts that it reads, and these all stand above it here.
type knowledge struct {
	// What was given.
	declared Declared
	facts    *Facts

	// How a window is measured.
	names      *naming
	tables     *tableSet
	jobs       jobRecords
	timers     *timers
	timestamps *timestamps
	idColumns  *idColumns
	bookings   *bookings
	meter      *meter

	// What the measured controls show.
	controls     *controlSet
	answers      *answerSet
	dependencies *dependencies
	secrets      *secrets
	calls        *callSet
	queues       *queueSet
	sessions     *sessionEdits

	// Which changes are harmless, and which are work.
	rules   *ruleSet
	work    *workSet
	grounds *groundSet
}

// learn measures the single requests twice: first as they are, and then with the rules that they have shown.
func learn(f Facts) *knowledge {
	mt := newMeter(f)
	controls := &controlSet{declared: f.Declared}
	controls.measureSingleRequests(f, mt)
	k := newKnowledge(&f, mt, controls)
	k.secrets.forget()
	k.rules.learnOverwritten()
	k.rules.learnExpiringWork()
	mt.learn(controls.fresh, controls.agains, k.calls.findActingGETs())

	controls.measureAll(f, mt)
	k.secrets.forget()
	k.rules.replayRecord = k.rules.findReplayRecord()
	k.queues.findDrained()
	k.rules.learnOverwrites()
	k.rules.learnAttempts()
	return k
}

// newKnowledge connects the parts.
func newKnowledge(f *Facts, mt *meter, controls *controlSet) *knowledge {
	d, names, tables := f.Declared, mt.names, mt.tables
	k := &knowledge{
		declared: d, facts: f, names: names, tables: tables, jobs: mt.jobs, timers: mt.timers,
		timestamps: mt.timestamps, idColumns: mt.idColumns, bookings: mt.bookings, meter: mt, controls: controls,
	}
	k.answers = learnAnswers(d, names, controls)
	k.dependencies = &dependencies{declared: d, facts: f, names: names, tables: tables, controls: controls, answers: k.answers}
	k.secrets = &secrets{tables: tables, controls: controls, answers: k.answers, dependencies: k.dependencies}
	k.calls = &callSet{declared: d, tables: tables, controls: controls}
	k.queues = &queueSet{
		declared: d, facts: f, names: names, tables: tables, jobs: k.jobs, controls: controls, answers: k.answers,
		drained: map[string]bool{},
	}
	k.sessions = &sessionEdits{declared: d, controls: controls}
	k.rules = &ruleSet{
		declared: d, facts: f, names: names, tables: tables, controls: controls, answers: k.answers,
		dependencies: k.dependencies, secrets: k.secrets,
		overwritten: map[Place]bool{}, overwrites: map[overwrite]*rule{}, ofAttempts: map[Place]bool{},
		expiringWork: map[aspect]bool{}, signals: map[string]bool{},
	}
	k.work = &workSet{
		declared: d, facts: f, names: names, tables: tables, controls: controls, answers: k.answers,
		dependencies: k.dependencies, queues: k.queues, sessions: k.sessions, rules: k.rules,
	}
	k.work.main = sync.OnceValue(k.work.mainPlaces)
	k.grounds = &groundSet{
		declared: d, tables: tables, idColumns: k.idColumns, controls: controls, answers: k.answers,
		dependencies: k.dependencies, calls: k.calls, rules: k.rules, work: k.work,
		known: map[aspect]ground{},
	}
	if len(f.Reference) > 0 {
		k.grounds.reference = sync.OnceValue(func() *groundSet {
			return Classify(Facts{Declared: d, Started: f.Started, Controls: f.Reference}).grounds
		})
	}
	return k
}
