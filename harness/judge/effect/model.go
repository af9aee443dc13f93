package effect

import "sync"

// Model answers the questions of other packages about the effects of a service. It is not safe for concurrent use.
type Model struct {
	*knowledge
	byproducts   *byproducts
	baseline     *baseline
	describer    *describer
	bookkeeper   *bookkeeper
	controlCheck *controlCheck
	forms        func() []*form // the result of learnForms
}

// Classify learns from the controls how each place behaves, and judges the controls themselves.
func Classify(f Facts) *Model {
	k := learn(f)
	m := &Model{knowledge: k, describer: newDescriber(k)}
	m.byproducts = &byproducts{
		declared: k.declared, tables: k.tables, controls: k.controls, answers: k.answers, rules: k.rules, work: k.work,
	}
	m.baseline = &baseline{
		declared: k.declared, tables: k.tables, timestamps: k.timestamps, controls: k.controls, answers: k.answers,
		rules: k.rules, work: k.work,
	}
	finder := &queueFinder{
		declared: k.declared, tables: k.tables, controls: k.controls, answers: k.answers, dependencies: k.dependencies,
		queues: k.queues, work: k.work,
	}
	m.bookkeeper = &bookkeeper{
		declared: k.declared, tables: k.tables, timers: k.timers, controls: k.controls, queues: k.queues, rules: k.rules,
		grounds: k.grounds, baseline: m.baseline, describer: m.describer, jobQueues: finder.jobQueues,
	}
	m.controlCheck = &controlCheck{knowledge: k, baseline: m.baseline, describer: m.describer, bookkeeper: m.bookkeeper}
	m.baseline.comparison = m.controlCheck.compareControls()
	m.bookkeeper.jobQueues = sync.OnceValue(finder.jobQueues) // nothing is learned any more
	m.forms = sync.OnceValue(m.learnForms)
	return m
}
