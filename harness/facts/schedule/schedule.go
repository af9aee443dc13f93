// Package schedule holds the results of an exploration as plain data: schedules, their outcomes, and how much was explored.
//
// Package explore writes them, and package reports shows them.
//
// Comments cite the sections of the contract in docs/reference/bundled-server.md.
package schedule

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
)

// Schema is the version of the schedule file.
const Schema = 1

// Schedule is one played schedule, to be read, drawn, and played again. Setup says how the system must be put together for that.
type Schedule struct {
	Schema      int               `json:"schema"`
	Name        string            `json:"name"`
	Setup       map[string]string `json:"setup,omitempty"` // flags of the command that reproduces it
	Actors      []string          `json:"actors"`          // lane by lane
	Preemptions int               `json:"preemptions"`
	Steps       []Taken           `json:"steps"`
	Breaks      int               `json:"breaks,omitempty"`  // number of the step that a drawing marks as the one that made it wrong, from 1
	GaveUp      bool              `json:"gave_up,omitempty"` // a request waited for another one until it gave up
	Outcome     Outcome           `json:"outcome"`
	// Switches are the orderings that matter in a schedule of long requests. A replay follows them instead of Steps.
	Switches []Switch `json:"switches,omitempty"`
	// InTurn says what the actors do differently when they do not overlap. It lacks those that never ran last.
	InTurn []InTurn `json:"in_turn,omitempty"`
}

// InTurn compares one actor of a race with a schedule in which it began after the others had ended.
type InTurn struct {
	Actor      int             `json:"actor"`
	SkipsWrite bool            `json:"skips_write,omitempty"` // it then leaves out a write
	Reads      []DifferentRead `json:"reads,omitempty"`       // those that then have another result
}

// DifferentRead is a step of a race whose result differs when the actors run one after the other.
type DifferentRead struct {
	Step      int     `json:"step"`                 // from 1
	OtherRows bool    `json:"other_rows,omitempty"` // the number of rows differs, or the kind of reply
	Values    *Values `json:"values,omitempty"`     // otherwise the columns that differ, as the race has read them
}

// Switch gives the turn to another actor.
type Switch struct {
	After     string `json:"after"`               // a step, by actor, form and occurrence; "" is the beginning
	To        int    `json:"to"`                  // the actor; -n is the n-th key that may expire
	Overtakes bool   `json:"overtakes,omitempty"` // the step runs ahead of those that its request sends at the same time
}

// Taken is one released step of a schedule, with what it brought about.
type Taken struct {
	Step    Step      `json:"step"`
	Switch  bool      `json:"switch,omitempty"` // a preemption: the actor of the step before could have gone on
	Choices int       `json:"choices"`          // how many steps were held
	Ended   []Ended   `json:"ended,omitempty"`
	Blocked []Blocked `json:"blocked,omitempty"` // who waits afterwards
	Answers []Answer  `json:"answers,omitempty"`
	Folded  bool      `json:"folded,omitempty"` // the terminal leaves it out
}

// ViolationIndex is the index of the step that caused the violation, or -1.
func (s *Schedule) ViolationIndex() int { return s.Breaks - 1 }

// Save writes a schedule as JSON, whole or not at all.
func (s *Schedule) Save(path string) error { return atomicfile.WriteJSON(path, s, "  ") }

// Load reads what Save wrote.
func Load(path string) (*Schedule, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read schedule: %w", err)
	}
	if err := atomicfile.Refuse(path, data, Schema); err != nil {
		return nil, err
	}
	var s Schedule
	if err := json.Unmarshal(data, &s); err != nil {
		return nil, fmt.Errorf("read schedule %s: %w", path, err)
	}
	if s.Schema != Schema {
		return nil, fmt.Errorf("read schedule %s: its schema is %d, and this version reads %d", path, s.Schema, Schema)
	}

	// A file that was edited by hand may name actors that do not exist.
	for i, taken := range s.Steps {
		actors := []int{taken.Step.Actor}
		for _, e := range taken.Ended {
			actors = append(actors, e.Step.Actor)
		}
		for _, b := range taken.Blocked {
			actors = append(append(actors, b.Step.Actor), b.On...)
		}
		for _, a := range taken.Answers {
			actors = append(actors, a.Actor)
		}
		for _, actor := range actors {
			if actor < 0 || actor >= len(s.Actors) {
				return nil, fmt.Errorf("read schedule %s: step %d names actor %d, but the schedule has %d actors", path, i+1, actor, len(s.Actors))
			}
		}
	}
	return &s, nil
}
