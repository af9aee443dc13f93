package explore

import (
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/statement"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// background are the statements that a server sends while it handles no request, such as those of jobs and heartbeats. OwnSteps
// leaves them out.
type background struct {
	mu        sync.Mutex // guards what follows
	recording bool
	list      []string // forms
}

func (b *background) record(on bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.recording = on
}

// add records a step, unless it only begins or ends a transaction: requests send the same statements, and theirs must be held.
func (b *background) add(step *pgwire.Step) {
	form := statement.Form(step.SQL())
	if !b.records() || form == "" || idle(step) {
		return
	}
	if slices.ContainsFunc(commands(step), func(c command) bool {
		return !slices.Contains([]statement.Kind{statement.Begin, statement.Commit, statement.Abort}, c.Kind)
	}) {
		b.addForm(form)
	}
}

func (b *background) records() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.recording
}

// addForm records what a step looks like.
func (b *background) addForm(form string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.recording && !slices.Contains(b.list, form) {
		b.list = append(b.list, form)
	}
}

func (b *background) empty() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.list) == 0
}

func (b *background) has(sql string) bool {
	return !b.empty() && b.hasForm(statement.Form(sql))
}

func (b *background) hasForm(form string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Contains(b.list, form)
}
