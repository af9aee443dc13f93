package memory

import (
	"encoding/json"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// steps is the store of its steps and changes. schedule.Memory stands for the memory of a service.
const steps schedule.Store = "rows"

// describe lets two transactions commute if neither writes a table that the other uses.
func describe(r *turnwire.Request) *step.Step {
	var tx Transaction
	_ = json.Unmarshal(r.Data, &tx) // the server ends the connection of anything else
	s := &step.Step{Store: steps, Conn: r.Conn, Asks: string(r.Data), Wait: step.Wait{Polls: true}}
	var commands []string
	for _, c := range tx {
		commands = append(commands, string(c.Verb)+" "+c.Table)
		s.Writes = s.Writes || c.Verb.writes()
		s.Footprint = s.Footprint.Union(step.Touching(c.Table, c.Verb.writes()))
	}
	s.Form = strings.Join(commands, ", ")
	s.Text, s.Brief = s.Form, s.Form
	return s
}

func result(_ *turnwire.Request, s *step.Step, a step.Turn) step.Outcome {
	out := step.Outcome{End: a.End, After: durable.Committed}
	var reply Reply
	switch {
	case json.Unmarshal(a.Reply, &reply) != nil:
		out.Perhaps = s.Writes && step.Reached(a.End)
		out.Wrote = out.Perhaps
	case reply.Refused:
		out.Tags = []string{"refused"}
	case reply.Written > 0:
		out.Tags, out.Rows, out.Wrote = []string{"committed"}, int64(reply.Written), true
	case reply.Found != nil:
		out.Tags, out.Rows = []string{"found"}, 1
	default:
		out.Tags = []string{"no row"}
	}
	return out
}
