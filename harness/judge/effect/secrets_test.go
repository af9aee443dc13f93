package effect

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
	"time"
)

// lockers is a service that answers with one more member, and keeps a generated text that may be its salted hash.
type lockers struct {
	members [3]string // in JSON, of each execution
	page    string    // the answer around that member; "" for JSON
	expires bool
	writes  int
	row     []byte
}

var lockerIDs, lockerCents = [3]int{17, 40, 41}, [3]int{300, 750, 120}

func (l *lockers) answer(n int) string {
	if l.page != "" {
		return strings.NewReplacer("MEMBER", strings.Trim(l.members[n], `"`), "LIST", strings.Repeat("<li>a parcel", n)).Replace(l.page)
	}
	return fmt.Sprintf(`{"id":%d,"more":%s}`, lockerIDs[n], l.members[n])
}

// window has a change for each letter: o inserts the order, h writes the text, and a stores the answer.
func (l *lockers) window(kind Kind, n int, steps string) Window {
	w := Window{Kind: kind, Key: "key:" + strings.Repeat("abc"[n:n+1]+"7", 12), Answer: l.answer(n), End: time.Unix(1_700_000_000, 0)}
	for _, step := range steps {
		l.writes++
		c := Change{Store: Postgres, Tx: fmt.Sprint(l.writes), Row: fmt.Sprint(lockerIDs[n])}
		switch step {
		case 'o':
			l.row, w.Done = nil, 1
			c.Table, c.New = "orders", fmt.Appendf(nil, `{"id":%s,"cents":%d,"ref":"f%[1]se-b%[1]s"}`, c.Row, lockerCents[n])
		case 'h':
			c.Table, c.Old, c.Expires = "lockers", l.row, l.expires
			c.New = fmt.Appendf(nil, `{"pin":"%x"}`, sha256.Sum256([]byte(c.Tx)))
			l.row = c.New
		case 'a':
			c.Table, c.Row, c.New = "answers", w.Key, fmt.Appendf(nil, `{"body":%q}`, w.Answer)
		}
		w.Changes = append(w.Changes, c)
	}
	return w
}

func (l *lockers) model(execution, replay string, once ...string) *Model {
	facts := Facts{Declared: Declared{NoEvidence: true, Once: once}, Started: time.Unix(1_700_000_000, 0)}
	for n := range l.members {
		facts.Controls = append(facts.Controls,
			l.window(Fresh, n, execution), l.window(Repetition, n, replay), l.window(Repetition, n, replay))
	}
	return Classify(facts)
}

func wantQuestionAboutHash(t *testing.T, name string, got Comparison, want bool) {
	t.Helper()
	asks := len(got.Differences) == 1 && got.Differences[0].Existing && strings.HasSuffix(got.Differences[0].Sentence, guessedHash)
	if asks != want || !asks && len(got.Differences) > 0 || len(got.Effects()) > 0 || !got.Complete() {
		t.Errorf("%s: want a question: %v\n%+v", name, want, got)
	}
}

var sixDigits = [3]string{`"482913"`, `"071556"`, `"930248"`}

func TestAReplayThatMayReplaceASaltedHashIsAQuestion(t *testing.T) {
	for name, c := range map[string]struct {
		members [3]string
		asks    bool
	}{
		"digits":          {sixDigits, true},
		"a number":        {[3]string{`4829`, `1715`, `9302`}, true},
		"letters":         {[3]string{`"KQX"`, `"PLM"`, `"ZRT"`}, true},
		"a sentence":      {[3]string{`"Code: 482 913"`, `"Code: 071 556"`, `"Code: 930 248"`}, true},
		"a flag":          {[3]string{`true`, `false`, `false`}, false},
		"a time":          {[3]string{`1700000600123`, `1700000600456`, `1700000600999`}, false},
		"a link":          {[3]string{`"/orders/F17E-B17"`, `"/orders/F40E-B40"`, `"/orders/F41E-B41"`}, false},
		"a padded id":     {[3]string{`"R0017"`, `"R0040"`, `"R0041"`}, false},
		"a count":         {[3]string{`5`, `6`, `7`}, false},
		"a price":         {[3]string{`360`, `900`, `144`}, false},
		"a running total": {[3]string{`9700`, `8950`, `8830`}, false},
	} {
		for _, expires := range []bool{false, true} {
			l := lockers{members: c.members, expires: expires}
			wantQuestionAboutHash(t, name, l.model("oha", "h").Controls(), c.asks)
			wantQuestionAboutHash(t, name+", left alone", l.model("oha", "").Controls(), false)
		}
	}
	l := lockers{members: sixDigits, row: []byte(`{"pin":"none"}`)}
	wantQuestionAboutHash(t, "the only change", l.model("h", "h").Controls(), true)
}

func TestARaceOrAFaultThatMayReplaceASaltedHashIsAQuestion(t *testing.T) {
	for name, c := range map[string]struct {
		steps           string
		faultless, asks bool
	}{
		"one write":                        {"oha", true, false},
		"a duplicate":                      {"ohha", true, true},
		"a retry before the stored answer": {"ohha", false, false},
		"a retry after it":                 {"ohah", false, true},
	} {
		l := lockers{members: sixDigits}
		w := l.window(Tested, 0, c.steps)
		w.Faultless, w.Successes = c.faultless, []string{w.Answer}
		wantQuestionAboutHash(t, name, l.model("oha", "").Compare(w), c.asks)
		if got := l.model("oha", "", "lockers.pin").Compare(w); len(got.Effects()) > 0 != c.asks {
			t.Errorf("%s, under once: %+v", name, got)
		}
	}
}
