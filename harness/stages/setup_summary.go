package stages

import (
	"context"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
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

// show shows the block, and the step that has failed, if f is not nil. Each comes once.
func (s *setupSummary) show(ctx context.Context, o Options, f *preflight.Failure) {
	of := o.Target
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isOpen {
		b := describeSetup(of)
		usual := len(b)
		b.add(rowNote, slices.Concat(projectNotes(ctx, of, o.BinDir), s.held[rowNote])...)
		b.add(rowSaved, s.held[rowSaved]...)
		if !o.KnownSetup || len(b) > usual || f != nil || len(of.Data) > 0 { // what is copied can differ each time
			o.tell(service.Redact(of, b).String())
		}
		s.isOpen = false
	}
	if f != nil && f.Step != "" && f.Step != s.failedStep {
		o.tell(describeFailure(*f).String())
		s.failedStep = f.Step
	}
}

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
