package effect

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"
)

// outcomeForHash is "asks", "assumes" or "passes". Any other result fails the test.
func outcomeForHash(t *testing.T, got Comparison) string {
	t.Helper()
	wantQuestionAboutHash(t, t.Name(), got, len(got.Differences) > 0)
	switch {
	case len(got.Differences) > 0:
		return "asks"
	case len(got.Assumed) == 1 && strings.Contains(got.Assumed[0], ".pin"):
		return "assumes"
	case len(got.Assumed) > 0:
		t.Errorf("assumed %q", got.Assumed)
	}
	return "passes"
}

func TestACodeIsFoundInAPageOrAText(t *testing.T) {
	letters := [3]string{"KQX", "PLM", "ZRT"}
	for name, c := range map[string]struct {
		page    string
		members [3]string
		want    string
	}{
		"HTML":              {"<ul>LIST</ul><p>Your code is <b>MEMBER</b>.", sixDigits, "asks"},
		"a field":           {`<input readonly value="MEMBER">`, letters, "asks"},
		"XML":               {`<?xml version="1.0"?><locker><pin>MEMBER</pin></locker>`, letters, "asks"},
		"text":              {"thank you.\nCode: MEMBER.", sixDigits, "asks"},
		"one word":          {"MEMBER\n", letters, "asks"},
		"a CSRF token":      {`<meta content="MEMBER"><input type="hidden" value="MEMBER"><script>t="MEMBER"</script>`, letters, "assumes"},
		"an id":             {`<a href="/orders/MEMBER">Order #MEMBER</a>`, [3]string{"17", "40", "41"}, "passes"},
		"a price":           {"<p>Total: $MEMBER", [3]string{"3.60", "9.00", "1.44"}, "passes"},
		"a balance":         {"<p>MEMBER left", [3]string{"9,700", "8,950", "8,830"}, "passes"},
		"a time":            {"<p>Placed on 14 Nov at MEMBER", [3]string{"22:13:08", "22:13:11", "22:13:19"}, "passes"},
		"the latest orders": {"<ul><li>MEMBER</ul>", [3]string{"f17e<li>kq", "f40e<li>f17e", "f41e<li>f40e"}, "passes"},
		"a growing list":    {"<ul>LIST</ul>Thank you very much", letters, "passes"},
	} {
		t.Run(name, func(t *testing.T) {
			l := lockers{members: c.members, page: c.page}
			race := l.window(Tested, 0, "ohha")
			race.Faultless, race.Successes = true, []string{race.Answer}
			got := []string{
				outcomeForHash(t, l.model("oha", "h").Controls()),
				outcomeForHash(t, l.model("oha", "").Compare(race)),
				outcomeForHash(t, l.model("oha", "").Controls()),
			}
			if !slices.Equal(got, []string{c.want, c.want, "passes"}) {
				t.Errorf("in a replay, in a race and left alone it %q, want %s", got, c.want)
			}
		})
	}
}

// layout says how lockers keep their text.
type layout struct {
	store        Store
	besideAnswer bool
	form         string // "uuid", "plain", or "" for a salted hash
}

// apply rewrites a window of lockers. row has the columns around the text, from one window to the next.
func (l layout) apply(w Window, row map[string]string) Window {
	var own, others []Change
	for _, c := range w.Changes {
		if c.Table == "orders" || c.Table == "answers" && !l.besideAnswer {
			others = append(others, c)
			continue
		}
		c.Store, c.Table, c.Row, c.Old, c.Expires = l.store, "lockers", w.Key, nil, l.store == Redis
		if len(row) > 0 {
			c.Old, _ = json.Marshal(row)
		}
		switch pin := gjson.GetBytes(c.New, "pin").Str; {
		case pin == "":
			row["body"] = w.Answer
		case l.form == "uuid":
			row["pin"] = pin[:8] + "-bbfd-4b2d-9b5d-" + pin[8:20]
		case l.form == "plain" && row["pin"] == "":
			row["pin"] = fmt.Sprintf("%x", sha256.Sum256([]byte(gjson.Get(w.Answer, "more").Str)))
		default:
			row["pin"] = pin
		}
		c.New, _ = json.Marshal(row)
		own = append(own, c)
	}
	if l.store != Postgres && len(own) > 0 {
		net := own[0]
		for _, c := range own {
			net.Tx, net.New = "", c.New
			if l.store == Redis && len(own) > 1 {
				net.Writes = append(net.Writes, c.New)
			}
		}
		own = []Change{net}
	}
	w.Changes = append(others, own...)
	return w
}

func TestAHashIsFollowedBesideTheAnswerAndInAStoreOfKeys(t *testing.T) {
	beside, inKey := layout{Postgres, true, ""}, layout{Redis, false, ""}
	for name, c := range map[string]struct {
		layout
		replay, race, fault, want string
	}{
		"a replay beside the answer":     {layout: beside, replay: "h", want: "asks"},
		"a plain hash beside the answer": {layout: layout{Postgres, true, "plain"}, replay: "h", want: "asks"},
		"a duplicate beside the answer":  {layout: beside, race: "ohah", want: "asks"},
		"a retry beside the answer":      {layout: beside, fault: "ohah", want: "asks"},
		"an owner that stays":            {layout: beside, race: "oha", want: "passes"},
		"a takeover after a fault":       {layout: beside, fault: "ohha", want: "passes"},
		"a takeover in a race":           {layout: beside, race: "ohha", want: "assumes"},
		"a request id beside the answer": {layout: layout{Postgres, true, "uuid"}, replay: "h", want: "assumes"},
		"a race in a key":                {layout: inKey, race: "ohha", want: "asks"},
		"a plain hash in a key":          {layout: layout{Redis, false, "plain"}, race: "ohha", want: "asks"},
		"a race in the answer's key":     {layout: layout{Redis, true, ""}, race: "ohah", want: "asks"},
		"a takeover of the answer's key": {layout: layout{Redis, true, ""}, race: "ohha", want: "assumes"},
		"one write to a key":             {layout: inKey, race: "oha", want: "passes"},
		"an owner in a key":              {layout: layout{Redis, false, "uuid"}, race: "ohha", want: "assumes"},
		"a retry in a key":               {layout: inKey, fault: "ohha", want: "assumes"},
		"only net changes":               {layout: layout{SQLite, false, ""}, race: "ohha", want: "assumes"},
		"an id in net changes":           {layout: layout{SQLite, false, "uuid"}, race: "oha", want: "passes"},
	} {
		judge := func(members [3]string) Comparison {
			l := lockers{members: members}
			window := func(kind Kind, n int, steps string, row map[string]string) Window {
				return c.apply(l.window(kind, n, steps), row)
			}
			facts := Facts{Declared: Declared{NoEvidence: true}, Started: time.Unix(1_700_000_000, 0)}
			for n := range members {
				row := map[string]string{}
				facts.Controls = append(facts.Controls, window(Fresh, n, "oha", row), window(Repetition, n, c.replay, row))
			}
			if c.replay != "" {
				return Classify(facts).Controls()
			}
			w := window(Tested, 0, c.race+c.fault, map[string]string{})
			w.Faultless, w.Successes = c.fault == "", []string{w.Answer}
			return Classify(facts).Compare(w)
		}
		t.Run(name, func(t *testing.T) {
			if got := outcomeForHash(t, judge(sixDigits)); got != c.want {
				t.Errorf("it %s, want %s", got, c.want)
			}
			if got := outcomeForHash(t, judge([3]string{"5", "6", "7"})); got != "passes" {
				t.Errorf("without a code it %s", got)
			}
		})
	}
}
