package stages

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// This file shows the set-up in one block, when it has ended:
//
//	Set-up
//	  Server   npm start
//	  Workers  npm run worker (found in the project)
//	  Stores   PostgreSQL at localhost:5432 (DB_URL in .env)
//	  Schema   schema.sql (from the target file)
//	  Data     no seed was run

// The labels of the rows that are collected during the set-up.
const (
	rowNote  = "Note"
	rowSaved = "Saved"
)

// setupSummary holds the messages of a set-up until its block is shown. It is safe for concurrent use.
type setupSummary struct {
	mu         sync.Mutex
	isOpen     bool
	held       map[string][]string // by label
	failedStep string              // that was shown last
}

// summary is that of all routes.
func (t *Test) summary() *setupSummary {
	if t.route != nil {
		return &t.route.parent.setup
	}
	return &t.setup
}

// openSummary returns a context whose testbeds give their notes to the block. Older target files keep their output.
func (t *Test) openSummary(ctx context.Context) context.Context {
	if t.o.Tell == nil || !target.Has(t.o.Target, target.GuidedSetup) || t.o.Target.Running() {
		return ctx
	}
	t.setup.open()
	return testbed.WithNotes(ctx, func(line string) bool { return t.setup.hold(rowNote, line) })
}

func (s *setupSummary) open() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isOpen, s.held, s.failedStep = true, map[string][]string{}, ""
}

func (s *setupSummary) isShown() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.isOpen
}

// hold reports whether the block has a message. Otherwise the caller shows it.
func (s *setupSummary) hold(label, text string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isOpen && !slices.Contains(s.held[label], text) {
		s.held[label] = append(s.held[label], text)
	}
	return slices.Contains(s.held[label], text)
}

// showSetup shows the block, and the step that has failed. Each comes once.
func (t *Test) showSetup(ctx context.Context) {
	s, of := t.summary(), t.o.Target
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isOpen {
		b := describeSetup(of)
		b.add(rowNote, slices.Concat(projectNotes(ctx, of, t.o.BinDir), s.held[rowNote])...)
		b.add(rowSaved, s.held[rowSaved]...)
		t.tell(service.Redact(of, b).String())
		s.isOpen = false
	}
	f := t.failure.Load()
	if f != nil && f.Step != "" && f.Step != s.failedStep && (target.Has(of, target.GuidedSetup) || len(f.Tried)+len(f.Offers) > 0) {
		t.tell(describeFailure(*f).String())
		s.failedStep = f.Step
	}
}

// tellOwnWorker names a worker that only the private file of a route has got.
func (t *Test) tellOwnWorker(written target.Target) {
	if t.route != nil && t.route.file != t.o.File && len(written.Companions) > len(t.o.Target.Companions) {
		t.tellOfRoute(preflight.CommandLine(written.Companions[0].Command) + " takes its jobs.")
	}
}

// block is a heading and its rows.
type block []string

func (b *block) add(label string, texts ...string) {
	for _, text := range texts {
		if text != "" {
			*b = append(*b, fmt.Sprintf("  %-8s %s", label, strings.Join(strings.Fields(text), " ")))
			label = ""
		}
	}
}

func (b block) String() string { return strings.Join(b, "\n") }

func describeFailure(f preflight.Failure) block {
	b := block{"Set-up failed: " + f.Step}
	if f.GoesOn {
		b = block{"Set-up incomplete: " + f.Step}
	}
	b.add("Error", f.LastError)
	b.add("Tried", f.Tried...)
	b.add("Logs", f.Logs)
	b.add("Next", f.Next)
	return b
}
