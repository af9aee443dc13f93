package exploration

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file lists the ways to send a request for another party, so that it takes another lock.

// idPattern needs no escape in a path, a form or JSON.
const idPattern = `[\w.@-]+`

// These have the groups of valueInBody. The name is empty for a segment.
var (
	idInPath = regexp.MustCompile(`(?:/|(\w+)=)(` + idPattern + `)`)
	idInBody = regexp.MustCompile(`(\w+)(?:"\s*:\s*"?|=)(` + idPattern + `)`)
)

var wholeID = regexp.MustCompile(`^` + idPattern + `$`)

// sentValue is a value of the path or the body.
type sentValue struct {
	name, text string
	inPath     bool
	pattern    *regexp.Regexp
	position   int
}

func (v sentValue) replacedBy(other string) *variation {
	change := func(text string) string {
		all := v.pattern.FindAllStringSubmatchIndex(text, -1)
		if v.position >= len(all) {
			return text
		}
		return text[:all[v.position][4]] + other + text[all[v.position][5]:]
	}
	return &variation{name: v.name, inPath: v.inPath, change: change}
}

func (v sentValue) shiftedBy(by int) *variation {
	change := func(text string) string { return shifted(text, v.pattern, v.position, by) }
	return &variation{name: v.name, inPath: v.inPath, change: change}
}

func (c *requestGroup) sentValues() (all []sentValue) {
	request := c.endpoints[1].Render(target.Usual, c.values(1))
	for position, m := range idInPath.FindAllStringSubmatch(request.Path, mostVaried) {
		all = append(all, sentValue{"path", m[2], true, idInPath, position})
	}
	for position, m := range idInBody.FindAllStringSubmatch(string(request.Body), mostVaried) {
		all = append(all, sentValue{m[1], m[2], false, idInBody, position})
	}
	return all
}

// otherParties has the values of other rows, then the other users, and then the neighbours of a value that a lock holds
// and no changed row does. The next value may be the receiver, so it tries the one after that too.
func (s *limitSearch) otherParties(ctx context.Context, reads []duty.SharedRead) (all []*variation) {
	var guessed []*variation
	for _, sent := range s.sentValues() {
		stored := s.storedBeside(ctx, sent.text)
		for _, other := range stored {
			all = append(all, sent.replacedBy(other))
		}
		isLocked := func(r duty.SharedRead) bool { return strings.Contains(strings.Join(r.Behind, " "), sent.text) }
		if len(stored) == 0 && slices.ContainsFunc(reads, isLocked) {
			guessed = append(guessed, sent.shiftedBy(1), sent.shiftedBy(2), sent.shiftedBy(-1))
		}
	}
	for user := 1; user < min(len(s.x.bed.Target.Users), len(s.x.bed.Accounts.Users), mostVaried); user++ {
		all = append(all, &variation{name: "user", user: user})
	}
	return append(all, guessed...)
}

// storedBeside lists what other rows hold where a changed row holds a value.
func (s *limitSearch) storedBeside(ctx context.Context, value string) (others []string) {
	for old, now := range updatesIn(s.undone) {
		lasting := duty.Lasting(old.Row, now)
		for _, column := range slices.Sorted(maps.Keys(lasting)) {
			if lasting[column] != value || len(others) >= capture.MostSampled {
				continue
			}
			rows, err := s.x.pins.Rows(ctx)
			if err != nil {
				return others
			}
			values, _ := rows.Similar(ctx, old, column) // some types cannot be compared; then the read stays without a rival
			for _, other := range values {
				if other != value && wholeID.MatchString(other) && !slices.Contains(others, other) {
					others = append(others, other)
				}
			}
		}
	}
	return others
}
