package replay

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// changes reads words: +table, -table, table/column, key=name, cache=name, expired=name, call=path, and unread.
func changes(words string) (list []effect.Change) {
	for word := range strings.FieldsSeq(words) {
		c := effect.Change{Store: effect.Postgres, Table: word[1:], New: []byte("{}")}
		kind, name, _ := strings.Cut(word, "=")
		switch table, column, updates := strings.Cut(word, "/"); {
		case word == "unread":
			c = effect.Change{Store: Unread, Table: "no connection"}
		case kind == "call":
			c.Store, c.Table = effect.Calls, name
		case name != "":
			c.Store, c.Table, c.Row, c.Expires = effect.Redis, "Redis", name, kind != "key"
		case updates:
			c.Table, c.Old, c.New = table, []byte(`{"`+column+`": 1}`), []byte(`{"`+column+`": 2}`)
		}
		if word[0] == '-' || kind == "expired" {
			c.Old, c.New = c.New, nil
		}
		list = append(list, c)
	}
	return list
}

func compare(recorded, replayed string) Difference {
	withoutJobs := func(all []effect.Change) []effect.Change {
		return slices.DeleteFunc(slices.Clone(all), func(c effect.Change) bool { return c.Table == "jobs" })
	}
	return Compare(Recorded{Status: 200, Changes: changes(recorded)},
		Replayed{Status: 200, Changes: changes(replayed), NotCompared: []string{"log", "users.seen"}, WithoutJobs: withoutJobs})
}

func TestAReplayThatLeavesOutAChangeIsToldWhich(t *testing.T) {
	for _, c := range [][3]string{
		{"+refunds orders/status", "orders/status", "also added a row to refunds."},
		{"orders/status orders/cents", "orders/status", "also changed orders.cents."},
		{"+carts", "carts/total", "also added a row to carts."},
		{"-carts", "+carts", "also deleted a row from carts."},
		{"+orders +audit.orders", "+orders", "also added a row to audit.orders."},
		{"call=refunds", "call=returns", "also sent refunds."},
		{"+orders key=stock:7", "+orders", "also changed Redis.stock:*."},
		{"+orders +jobs", "+orders", "also added a row to jobs."},
		{"cache=code:7", "", "also changed Redis."},
		{"+a +b +c +d +e", "", "row to c, and 2 more."},
		{"unread", "+orders", "could not be read: no connection"},
	} {
		if d := compare(c[0], c[1]); !d.Exists() || !strings.Contains(d.Describe("200"), c[2]) {
			t.Errorf("%q: %+v", c, d.Missing)
		}
	}
}

func TestWhatDiffersBetweenAnyTwoExecutionsIsNoDifference(t *testing.T) {
	for why, c := range map[string][2]string{
		"late work":             {"+orders", "+orders call=mail"},
		"a cache":               {"+orders cache=prices", "+orders"},
		"a key that expires":    {"expired=limit", ""},
		"a drawn session":       {"cache=sess:aB-cd", "cache=sess:x_Yz"},
		"new ids":               {"key=cart:7 +shop_7.carts", "key=cart:1000001 +shop_1000001.carts"},
		"another database":      {"+shop-test.users", "+users"},
		"a table without a key": {"-totals +totals", "totals/sum"},
		"a replaced row":        {"carts/total", "-carts +carts"},
		"a faster worker":       {"+jobs jobs/state", "+jobs"},
		"not_compared":          {"+orders +log users/seen", "+orders"},
	} {
		if d := compare(c[0], c[1]); d.Exists() {
			t.Errorf("%s: %s", why, d.Describe("200"))
		}
	}
}

func TestAnotherSuccessIsADifferenceAndTheWorstOne(t *testing.T) {
	d, lacksWork := Compare(Recorded{Status: 201}, Replayed{Status: 200}), compare("+orders", "")
	if !d.Exists() || !strings.Contains(d.Describe("200"), "got 201, but its replay got 200") || d.Less(lacksWork) || !lacksWork.Less(d) {
		t.Errorf("%+v", d)
	}
}

func TestOnlyASecondRecordingOfTheSameWorkClearsADifference(t *testing.T) {
	look := func(own, unrest string) Look { return Look{changes(own), changes(unrest), changes("+mails")} }
	for why, c := range map[string]struct {
		recorded string
		looks    []Look
		want     bool
	}{
		"an earlier job wrote it":   {"+orders +mails", []Look{look("+orders", "")}, true},
		"another test goes on":      {"+orders +mails", []Look{look("+orders +mails", "+mails")}, true},
		"its own write is late":     {"+orders +refunds", []Look{look("+orders", "")}, false},
		"one of two is late":        {"+orders +mails +refunds", []Look{look("+orders", "")}, false},
		"it comes again":            {"+orders +mails", []Look{look("+orders", ""), look("+orders +mails", "")}, false},
		"it has a drawn name":       {"+orders key=ab", []Look{look("+orders key=cd", "")}, false},
		"the request was not sent":  {"+orders +mails", nil, false},
		"the request did no work":   {"+orders +mails", []Look{look("", "")}, false},
		"the look failed":           {"+mails", []Look{look("unread", "")}, false},
		"the first read failed":     {"unread", []Look{look("+orders", "")}, true},
		"and the second shows more": {"unread", []Look{look("+orders +mails", "")}, false},
	} {
		if got := compare(c.recorded, "+orders").IsForeign(c.looks); got != c.want {
			t.Errorf("%s: got %t", why, got)
		}
	}
}

func TestAReplayMayLeaveOutOnlyAGETWithoutAQuery(t *testing.T) {
	for call, differs := range map[string]bool{
		`{"method": "GET", "path": "/versions", "body": ""}`:         false,
		`{"method": "GET", "path": "/send", "body": {"to": "5550"}}`: true,
		`{"method": "POST", "path": "/versions", "body": ""}`:        true,
	} {
		recorded := append(changes("+refunds"), effect.Change{Store: effect.Calls, Table: "a call", New: []byte(call)})
		keep := func(all []effect.Change) []effect.Change { return all }
		d := Compare(Recorded{Changes: recorded}, Replayed{Changes: changes("+refunds"), WithoutJobs: keep})
		if d.Exists() != differs {
			t.Errorf("%s: %+v", call, d)
		}
	}
}
