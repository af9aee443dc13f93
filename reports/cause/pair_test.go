package cause

import (
	"slices"
	"strings"
	"testing"
)

func TestTheAdviceOfAPairNamesTheRouteWithoutTheLock(t *testing.T) {
	const (
		hold, sell = "POST /hold", "POST /sell"
		read       = " SELECT state FROM seats => state = free"
		lock       = " SELECT state FROM seats FOR UPDATE => state = free"
		write      = " UPDATE seats SET state = $1"
		count      = " SELECT count(*) FROM orders => count = 0"
	)
	for name, c := range map[string]struct {
		steps         []string
		culprit, says string
	}{
		"the second lacks it": {[]string{"1t" + lock, "2" + read, "1t" + write, "1t COMMIT", "2" + write}, sell, "Let POST /sell lock that row too"},
		"the first lacks it":  {[]string{"1" + read, "2t" + lock, "2t" + write, "2t COMMIT", "1" + write}, hold, "Let POST /hold lock that row too"},
		"the other only sets": {[]string{"1" + read, "2" + write, "1" + write}, hold, "Let POST /hold read the row"},
		"no transaction":      {[]string{"2" + lock, "1" + write, "2" + write}, sell, "outside a transaction"},
		"each locks its own": {
			[]string{"1t" + lock, "1t" + count, "2t" + lock, "2t" + count, "2t INSERT INTO orders VALUES ($1)", "2t COMMIT", "1t INSERT INTO orders VALUES ($1)", "1t COMMIT"},
			"", lockShared,
		},
		"both lack it":          {[]string{"1" + read, "2" + read, "1" + write, "2" + write}, "", lockInBoth},
		"a row that is to come": {[]string{"1" + count, "2" + read, "2" + order, "1" + write}, "", lockShared},
	} {
		s := play("serializable", c.steps...)
		s.Actors = []string{hold, sell}
		if got := OfSchedule(s); got.Culprit != c.culprit || !strings.Contains(got.String(), c.says) {
			t.Errorf("%s: %q: %s", name, got.Culprit, got)
		}
	}
}

func TestAWriteInAWithCountsUnlessItsStatementChangedNothing(t *testing.T) {
	const (
		read  = " SELECT 1 FROM coupons WHERE fresh"
		write = " WITH c AS (UPDATE coupons SET fresh = false RETURNING id) INSERT INTO gifts SELECT id FROM c"
	)
	got := OfSchedule(play(twice, "1"+read, "2"+read, "1"+write, "2"+write))
	if got.Advice != updateOnce || !slices.Equal(got.Cited, []int{3, 4}) {
		t.Error(got)
	}
	if got := OfSchedule(play(twice, "1"+write, "2"+write+" => INSERT 0 0")); got.Facts != "" {
		t.Error(got)
	}
}

func TestAStallIsNamedAlthoughNoWorkIsDoubled(t *testing.T) {
	got := OfSchedule(play("recovers", "1r SET k … NX", "3er k", "2r SET k … NX", "2"+order, "1"+order+" => 23505", "1r DEL k"))
	if !got.Outlived || got.Advice != join(takeAsDone, releaseOwn) || !slices.Contains(got.Steps, 2) {
		t.Error(got)
	}
}

func TestTwoRequestsThatFindNoDocumentAreTheCause(t *testing.T) {
	const find, insert = " find pets filter {name} => none", " insert pets documents [{name}]"
	s := play(twice, "1"+find, "2"+find, "1"+insert, "2"+insert)
	if got := OfSchedule(withDocuments(s)); got.Advice != insertFirst || !strings.Contains(got.Facts, "found nothing in pets (") {
		t.Error(got)
	}
}
