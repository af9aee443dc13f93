// Package replay compares what a request did when it was recorded with what it does when it is sent again. It is pure.
package replay

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Recorded is what a request did when it was recorded.
type Recorded struct {
	Status  int
	Sight   Sight
	Changes []effect.Change // while it was open
	Foreign []Place         // of those changes, the ones that were not its own; see Difference.IsForeign
}

// Replayed is what it has done when it was sent again.
type Replayed struct {
	Status      int
	Changes     []effect.Change
	NotCompared []string // of the target file
	// WithoutJobs drops the records of job libraries. Which of those change depends on how far a worker has got.
	WithoutJobs func([]effect.Change) []effect.Change
}

// Difference is what a replay has done otherwise.
type Difference struct {
	Recorded, Replayed int     // statuses
	Missing            []Place // none if the statuses differ

	replayed, shared []Place // of the replay, and of both
}

// Compare asks for the same status, and for each recorded place. A replay may change more, because a recording sees
// neither late work nor what the tests mock.
func Compare(then Recorded, now Replayed) Difference {
	d := Difference{Recorded: then.Status, Replayed: now.Status}
	if d.OfStatus() {
		return d
	}
	wanted := slices.DeleteFunc(withoutCaches(then.Changes), func(c effect.Change) bool {
		return isPlainRead(c) || effect.Place{Table: c.TableName()}.In(now.NotCompared)
	})
	if len(now.WithoutJobs(now.Changes)) < len(now.Changes) {
		wanted = now.WithoutJobs(wanted)
	}
	d.replayed = placesOf(now.Changes)
	missing := lacking(placesOf(wanted), d.replayed)
	d.shared = slices.DeleteFunc(placesOf(wanted), func(p Place) bool { return slices.Contains(missing, p) })
	d.Missing = slices.DeleteFunc(missing, func(p Place) bool { return slices.Contains(then.Foreign, p) || p.In(now.NotCompared) })
	return d
}

// isPlainRead reports whether a change is a GET call without a query. It changes nothing, and a process may send it only
// once, as a development server does that asks for updates while a person clicks.
func isPlainRead(c effect.Change) bool {
	if c.Store != effect.Calls {
		return false
	}
	query := delta.At(c.New, "body")
	return delta.At(c.New, "method").Text() == http.MethodGet && !query.IsObject() && query.Text() == ""
}

// OfStatus reports whether the statuses differ.
func (d Difference) OfStatus() bool { return d.Recorded != d.Replayed }

// Exists reports whether anything differs.
func (d Difference) Exists() bool { return d.OfStatus() || len(d.Missing) > 0 }

func (d Difference) isUnread() bool { return len(d.Missing) > 0 && d.Missing[0].Store == Unread }

// Less reports whether this replay has come nearer to the recording than another one.
func (d Difference) Less(other Difference) bool {
	return !d.OfStatus() && (other.OfStatus() || len(d.Missing) < len(other.Missing))
}

// Describe says what differs. answer is that of the replay, for people.
func (d Difference) Describe(answer string) string {
	if d.OfStatus() {
		return fmt.Sprintf("the recorded request got %d, but its replay got %s", d.Recorded, answer)
	}
	if d.isUnread() {
		return "the replay cannot be compared, because the recorded changes could not be read: " + d.Missing[0].Table
	}
	const mostNamed = 3
	var did []string
	for _, p := range d.Missing {
		if !slices.ContainsFunc(d.Missing, func(part Place) bool { return p.Store.HoldsKeys() && strings.HasPrefix(part.Table, p.Table+".") }) {
			did = append(did, string(p.verb)+" "+p.String())
		}
	}
	if more := len(did) - mostNamed; more > 0 {
		did = append(did[:mostNamed], fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf("the replay does less than the recorded request, which also %s. The replay got %s", strings.Join(did, ", "), answer)
}
