package controls

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// listings are the folders of a service at one moment, by path.
type listings map[string]capture.Listing

func (l *Learner) listFolders() listings {
	all := listings{}
	for _, folder := range l.bed.Folders() {
		if all[folder.Path] = folder.List(); all[folder.Path].Partial {
			l.observer.NotChecked(fmt.Sprintf("the files of the service beyond the %d nearest to its folder", capture.MostFiles))
		}
	}
	return all
}

// since lists the files that were written between two moments.
func (l listings) since(before listings) (changes []capture.FileChange) {
	for path, now := range l {
		if earlier, listed := before[path]; listed {
			changes = append(changes, now.Since(earlier)...)
		}
	}
	slices.SortStableFunc(changes, func(a, b capture.FileChange) int { return strings.Compare(a.Table, b.Table) })
	return changes
}

// beforeControl looks at the files, if the control needs that. Only repetitions record files: without a view, the
// other windows may lack the folder for themselves. The first control shows whether the service writes files at all.
func (l *Learner) beforeControl(kind effect.Kind) listings {
	if kind == effect.Repetition || kind == effect.Fresh && (l.isFirstFresh() || l.Thorough && len(l.workFiles) > 0) {
		return l.listFolders()
	}
	return nil
}

func (l *Learner) isFirstFresh() bool { return slices.Index(l.sent, effect.Fresh) >= len(l.sent)-1 }

// filesOfControl returns the files that have grown during a repetition. It may send a request.
func (l *Learner) filesOfControl(ctx context.Context, kind effect.Kind, before listings) (changes []effect.Change) {
	if len(before) == 0 {
		return nil
	}
	now := l.listFolders()
	written := now.since(before)
	if slices.ContainsFunc(written, func(c capture.FileChange) bool { _, known := l.logs[c.Table]; return c.Grew && !known }) {
		l.findLogs(ctx, now, written)
	}
	l.keepWorkFiles(kind, written)
	for _, c := range written {
		if !l.logs[c.Table] {
			l.noteFile(c.Table)
		}
		if c.Grew && kind == effect.Repetition {
			changes = append(changes, c.Change(l.logs[c.Table]))
		}
	}
	return changes
}

// keepWorkFiles leaves out a cache, which fills once, and what a repetition writes, which gets a question of its own.
func (l *Learner) keepWorkFiles(kind effect.Kind, written []capture.FileChange) {
	var grown []string
	for _, c := range written {
		if c.Grew && !l.logs[c.Table] {
			grown = schedule.AddNew(grown, c.Table)
		}
	}
	if kind == effect.Fresh && l.isFirstFresh() {
		l.workFiles = grown
		return
	}
	l.workFiles = slices.DeleteFunc(l.workFiles, func(table string) bool { return slices.Contains(grown, table) != (kind == effect.Fresh) })
}

// Gaps adds to those of the observer the files that behave as work, unless the target file or a question deals with them.
// The learner must be Thorough.
func (l *Learner) Gaps() []duty.Gap {
	gaps, facts := slices.Clone(l.observer.Gaps()), l.observer.Facts()
	for _, table := range l.workFiles {
		place := effect.Place{Table: table}
		isAsked := slices.ContainsFunc(facts.Open, func(p effect.OpenPlace) bool { return p.Place == place })
		if facts.Declared.NoEvidence && !isAsked && !place.In(l.bed.Target.NotCompared) {
			gaps = append(gaps, unwatched(table))
		}
	}
	return gaps
}

func unwatched(table string) duty.Gap { return duty.Gap{Obstacle: duty.Unwatched, At: table} }

// noteFile names a file that requests write. A service without an SQL database may keep its effects in {{data_dir}}.
func (l *Learner) noteFile(table string) {
	t, place := l.bed.Target, effect.Place{Table: table}
	mayBeStore := strings.HasPrefix(table, "file {{data_dir}}") && !t.UsesSQL()
	if mayBeStore && l.observer.Facts().Declared.NoEvidence && !place.In(t.NotCompared) {
		why := fmt.Sprintf("%s write to the %s, which is not compared. If it holds effects, write evidence that lists them.",
			l.bed.Target.Words().Subject, table)
		l.observer.LeaveOpen(place, why, "it holds none")
		return
	}
	l.observer.NotChecked(unwatched(table).Text())
}

// findLogs asks for a page that does not exist. A file that then gets the name of that page is a log of requests.
func (l *Learner) findLogs(ctx context.Context, before listings, candidates []capture.FileChange) {
	page := "idemstorm-" + uuid.NewString()
	for _, c := range candidates {
		if _, known := l.logs[c.Table]; c.Grew && !known {
			l.logs[c.Table] = false
		}
	}
	undecided := func(c capture.FileChange) bool { return c.Grew && !l.logs[c.Table] }
	_ = l.observer.Without(ctx, func() error {
		for _, url := range l.bed.URLs() { // each process may have a log of its own
			get(ctx, url+"/"+page)
		}
		wait.ForLateWrite(ctx, func() bool {
			for _, c := range l.listFolders().since(before) {
				if strings.Contains(c.Appended, page) {
					l.logs[c.Table] = true
				}
			}
			return slices.ContainsFunc(candidates, undecided)
		})
		return nil
	})
}

// get sends a request whose answer does not matter. It follows no redirect.
func get(ctx context.Context, url string) {
	ctx, cancel := context.WithTimeout(ctx, service.ShownWithin)
	defer cancel()
	if request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil); err == nil {
		if answer, err := seal.Transport(&http.Transport{DisableKeepAlives: true}).RoundTrip(request); err == nil {
			_ = answer.Body.Close() // it was not read
		}
	}
}
