package mongostore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

func TestAStepNamesItsCollectionAndWhatItMet(t *testing.T) {
	driver := at(store.Spec{}, "")
	for _, c := range []struct {
		command, answer, object string
		none, duplicate         bool
	}{
		{"find pets filter", `cursor {"firstBatch":[]}`, "pets", true, false},
		{"insert pets documents", "n 1 ok 1.0", "pets", false, false},
		{"insert pets documents", `n 0 writeErrors [{"errmsg":"E11000 duplicate key"}]`, "pets", true, true},
		{"findAndModify pets query", `lastErrorObject {"n":0,"updatedExisting":false} value null`, "pets", true, false},
		{"update pets updates", `errorLabels ["TransientTransactionError"] ok 0.0 code 112`, "pets", true, false},
		{"commitTransaction in db", "ok 1.0", "", false, false},
	} {
		s, o := step.Step{Text: c.command}, step.Outcome{Tags: []string{c.answer}}
		driver.CompleteStep(&s)
		driver.CompleteOutcome(&o)
		if s.Object != c.object || o.None != c.none || o.Duplicate != c.duplicate {
			t.Errorf("%s: %q, %+v", c.command, s.Object, o)
		}
	}
}

func TestAStepSaysThatItCounts(t *testing.T) {
	for command, counts := range map[string]bool{
		"count pets query": true, `aggregate pets pipeline [{"$group":{"n":{"$sum":1}}}]`: true, "find count filter": false,
	} {
		s := step.Step{Full: command}
		at(store.Spec{}, "").CompleteStep(&s)
		if s.Counts != counts {
			t.Errorf("%s: %t", command, s.Counts)
		}
	}
}

func TestAPollThatFindsWorkDiffersFromAnIdleOne(t *testing.T) {
	for answer, found := range map[string]bool{
		`lastErrorObject {"n":1,"updatedExisting":true} value {"_id":7}`: true, `cursor {"firstBatch":[{"_id":7}]}`: true,
		`lastErrorObject {"n":0,"updatedExisting":false} value null`: false, `cursor {"firstBatch":[]}`: false,
	} {
		o := step.Outcome{Tags: []string{answer}}
		at(store.Spec{}, "").CompleteOutcome(&o)
		if o.Found != found {
			t.Errorf("%s: %t", answer, o.Found)
		}
	}
}
