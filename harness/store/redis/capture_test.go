package redisstore

import (
	"strings"
	"testing"
	"time"
)

func TestAnEntryCountsUnlessRedisDropsIt(t *testing.T) {
	s := &redisServer{streams: map[string]entryID{}, produced: producers{}}
	for _, c := range []struct {
		args       string
		at         uint64
		added      int
		unreadable bool
	}{
		{"IDMP shop a * n 1", 1, 1, false},
		{"IDMP shop a * n 2", 2, 0, false},
		{"IDMP desk a * n 1", 3, 1, false},
		{"NOMKSTREAM IDMPAUTO shop MAXLEN ~ 9 * n 1", 4, 1, false},
		{"IDMPAUTO shop * n 1", 5, 0, false},
		{"IDMP shop a * n 1", 2 * producedKeptFor, 1, false},
		{"NEWER 5 * n 1", 2 * producedKeptFor, 0, true},
	} {
		changes, err := s.appendEntry(nil, command{at: c.at, args: strings.Fields("XADD parcels " + c.args)}, nil)
		if len(changes) != c.added || (err != nil) != c.unreadable {
			t.Errorf("%s: got %v, %v", c.args, changes, err)
		}
	}
}

func TestOnlyAnAddedTimeProlongsAKey(t *testing.T) {
	const hour = 3_600_000
	aMinuteAgo := time.Now().Add(-time.Minute)
	set := deadline{}.next(hour-50_000, aMinuteAgo)
	restored := set.next(hour/2, time.Now())
	if set.next(hour, time.Now()).prolongs(set) || restored.next(hour, time.Now()).prolongs(restored) {
		t.Error("a renewal counts as a change")
	}
	if !set.next(2*hour, time.Now()).prolongs(set) {
		t.Error("an added hour counts as none")
	}
}
