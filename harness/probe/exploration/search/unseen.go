package search

import (
	"context"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
)

// notSeen says what requests may have told each other without a statement. Even if all of them have sent statements, they may have met in another
// store between two statements, unless the target file says that they meet only in the database.
func (x *Searcher) notSeen(r schedule.Result) (out []string) {
	storm := "idemstorm run race"
	if given := x.Opts.Target.PathArgument(); given != "" {
		storm += " --target " + given
	}
	if x.Opts.Serve != nil {
		storm = "idemtest.Run"
	}
	for _, u := range r.Unseen {
		answer, schedules := fmt.Sprintf("was answered %d (%s)", u.Status, u.Class), "schedules"
		if u.Status == 0 {
			answer = "ended (" + u.Class + ")"
		}
		if u.Schedules == 1 {
			schedules = "schedule"
		}
		out = append(out, fmt.Sprintf("%s %s without sending a statement, in %d %s", r.Actors[u.Actor], answer, u.Schedules, schedules))
	}
	if len(out) > 0 {
		where := "the memory of the server, or a store whose connection is closed by now"
		if len(x.Stores) > 0 {
			where = service.Listed(x.Stores)
		}
		return append(out, "the requests may have met in "+where+". The explorer orders what goes to PostgreSQL, and to a store that the target file declares, such as redis: {env: REDIS_URL}.\n"+
			"Storms judge the rows, whatever the store is: "+storm)
	}
	known := slices.DeleteFunc(slices.Clone(x.Stores), func(s service.Store) bool { return s.Kind == "" })
	if x.Opts.Target.Reduction || len(known) == 0 {
		return nil
	}
	return []string{"the server is connected to " + service.Listed(known) + ", and requests may share data there.\n" +
		"If they do not, write reduction: true. If they do, use: " + storm}
}

// findUpsertRaces names commands that may create a document twice if two requests send them at the same time. No order of commands shows that.
func (x *Searcher) findUpsertRaces(ctx context.Context) (out []string) {
	stores := store.Having[store.Upserter](x.Bed.Attached())
	for _, upsert := range x.Stage.Upserts() {
		if !slices.ContainsFunc(stores, func(s store.Upserter) bool { return s.IsUnique(ctx, upsert) }) {
			out = append(out, "two requests that upsert "+upsert+" at the same time may both create a document, because no unique index has these fields.\n"+
				"The explorer cannot stop inside a command. To test this, use: idemstorm run race")
		}
	}
	return out
}
