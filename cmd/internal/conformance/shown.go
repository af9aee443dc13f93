package conformance

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

const (
	mostShown = 5   // exchanges of a requirement
	textLimit = 140 // characters of a body
)

// before is an operation with those that must end before it is sent, in order.
func (p *scenarioRun) before(id int64) (ids []int64) {
	for ; id != 0; id = p.ops[id-1].After {
		ids = append([]int64{id}, ids...)
	}
	return ids
}

// exampleOf is an example of a situation: the first operation that probes it, with those that lead to it. Those of one instant belong together.
func (p *scenarioRun) exampleOf(s contract.Situation) []int64 {
	i := slices.IndexFunc(p.ops, func(o history.Operation) bool { return o.Spelling == s.Probe() })
	switch {
	case i < 0:
		return nil
	case p.ops[i].Group != 0:
		return p.group(p.ops[i].Group)
	}
	return p.before(p.ops[i].ID)
}

// group is the operations of one instant; those of the first instant for 0.
func (p *scenarioRun) group(group int64) (ids []int64) {
	for _, o := range p.ops {
		if group == 0 {
			group = o.Group
		}
		if o.Group == group {
			ids = append(ids, o.ID)
		}
	}
	return ids
}

// counterexampleOperations are the operations of the first counterexample of a finding, with those that lead to them.
func (p *scenarioRun) counterexampleOperations(f verdict.Finding) (ids []int64) {
	if len(f.Violations) == 0 {
		return nil
	}
	for _, ref := range f.Violations[0].Ops {
		for _, id := range p.before(ref.Op) {
			if !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// pair is the answers of two operations, the last ones of ids. An answer that is missing has the status 0.
func (p *scenarioRun) pair(ids []int64) (first, again history.Attempt) {
	if len(ids) < 2 {
		return first, again
	}
	for i, a := range []*history.Attempt{&first, &again} {
		if list := p.attempts[ids[len(ids)-2+i]]; len(list) > 0 {
			*a = list[0]
		}
	}
	return first, again
}

// attemptsOf are the attempts of some operations.
func (p *scenarioRun) attemptsOf(ids []int64) (list []history.Attempt) {
	for _, id := range ids {
		list = append(list, p.attempts[id]...)
	}
	return list
}

// last is the status of the last answer that shows the outcome; 0 if there is none.
func (o outcome) last() int {
	list := o.from.attemptsOf(o.shown)
	if len(list) == 0 {
		return 0
	}
	return list[len(list)-1].Status
}

// succeeded reports whether the last of the shown answers is a success.
func (o outcome) succeeded() bool {
	list := o.from.attemptsOf(o.shown)
	return len(list) > 0 && o.from.succeeded(list[len(list)-1])
}

// describeOperations are the operations with their answers, for people.
func (p *scenarioRun) describeOperations(ids []int64, header string) (list []verdict.Exchange) {
	for n, id := range ids[:min(len(ids), mostShown)] {
		o, sent := p.ops[id-1], ""
		if n > 0 && same(o, p.ops[ids[n-1]-1]) {
			sent = "the same again"
			if o.Group != 0 {
				sent = "the same at the same time"
			}
		} else {
			sent = o.Method + " " + o.Path
			for _, key := range o.Keys {
				sent += ", " + header + ": " + key
			}
			if len(o.Keys) == 0 {
				sent += ", no " + header
			}
			if len(o.Body) > 0 {
				sent += ", " + shorten(o.Body)
			}
		}
		answer := "no answer"
		if attempts := p.attempts[id]; len(attempts) > 0 && attempts[0].Status != 0 {
			answer = strings.TrimSpace(fmt.Sprintf("%d %s", attempts[0].Status, shorten(attempts[0].Body)))
		}
		list = append(list, verdict.Exchange{Sent: sent, Answer: answer})
	}
	return list
}

// same says whether two operations are sent as equal requests.
func same(a, b history.Operation) bool {
	return a.Method+a.Path == b.Method+b.Path && string(a.Body) == string(b.Body) && slices.Equal(a.Keys, b.Keys) && a.User == b.User
}

func shorten(body []byte) string {
	text := []rune(strings.Join(strings.Fields(history.Text(body)), " "))
	if len(text) > textLimit {
		return string(text[:textLimit]) + "…"
	}
	return string(text)
}

// commands are lines for a shell that send the same operations. Headers that identify the user are variables, since the page may be published.
func (s *service) commands(p *scenarioRun, ids []int64) (lines []string) {
	keys, last := map[string]string{}, "" // variables by key, and the key before
	base := "$URL"
	if s.target.Running() {
		base = s.target.URL[0]
	} else {
		lines = append(lines, "URL=http://127.0.0.1:8080   # of your service")
	}
	together, shown := false, ids[:min(len(ids), mostShown)]
	for _, id := range shown {
		o := p.ops[id-1]
		command := "curl -i -X " + o.Method + " " + shellescape.Quote(base+o.Path)
		if !s.target.Running() {
			command = "curl -i -X " + o.Method + ` "$URL"` + shellescape.Quote(o.Path)
		}
		e, _ := s.target.Endpoint(o.Route)
		headers := e.RequestHeaders(s.userHeaders(o.User))
		for _, name := range slices.Sorted(maps.Keys(headers)) {
			if name == "Content-Type" {
				command += " -H " + shellescape.Quote(name+": "+headers.Get(name))
			} else {
				variable := strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
				if o.User != p.ops[shown[0]-1].User {
					variable += "_2" // of the second user
				}
				command += fmt.Sprintf(` -H "%s: $%s"`, name, variable)
			}
		}
		for _, sent := range o.Keys {
			key := strings.Trim(sent, `"`)
			if keys[key] == "" {
				keys[key] = fmt.Sprintf("KEY%d", len(keys)+1)
				value := "$(uuidgen)"
				if at := onlyDifference(last, key); at >= 0 && slices.Contains(lines, keys[last]+"=$(uuidgen)") { // the new keys differ there, too
					lines[slices.Index(lines, keys[last]+"=$(uuidgen)")] = fmt.Sprintf("%s=$(uuidgen | sed s/./%c/%d)", keys[last], last[at], at+1)
					value = fmt.Sprintf(`$(echo "$%s" | sed s/./%c/%d)`, keys[last], key[at], at+1)
				}
				lines = append(lines, keys[key]+"="+value)
				last = key
			}
			command += fmt.Sprintf(` -H "%s: %s"`, s.target.Key.Header, strings.ReplaceAll(strings.ReplaceAll(sent, `"`, `\"`), key, "$"+keys[key]))
		}
		if len(o.Body) > 0 {
			command += " -d " + shellescape.Quote(string(o.Body))
		}
		if o.Group != 0 {
			command, together = command+" &", true
		}
		lines = append(lines, command)
	}
	if together {
		lines = append(lines, "wait")
	}
	return lines
}

// onlyDifference is where two keys differ; -1 if they do not differ in exactly one character.
func onlyDifference(a, b string) int {
	if len(a) != len(b) {
		return -1
	}
	at := -1
	for i := range len(a) {
		if a[i] != b[i] {
			if at >= 0 {
				return -1
			}
			at = i
		}
	}
	return at
}

// userHeaders are the headers that identify a user.
func (s *service) userHeaders(user int64) map[string]string {
	accounts := s.target.ListedAccounts()
	i := slices.IndexFunc(accounts.Users, func(a target.Account) bool { return a.ID == user })
	if i < 0 {
		return s.target.Auth
	}
	return accounts.Users[i].Headers
}
