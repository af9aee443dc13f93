package decide

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
)

func TestWhatAFaultLosesGetsItsOwnQuestion(t *testing.T) {
	for name, c := range map[string]struct {
		store            effect.Store
		place            effect.Place
		says, recommends string
	}{
		"a mail": {effect.Calls, effect.Place{Table: mailbox.Method + " / at mail"}, "commit and send a mail", "mail: {may_be: lost}"},
		"a job":  {effect.Redis, effect.Place{Table: "Redis.mail_jobs", Column: "items"}, "A failure has lost that change", ""},
	} {
		decided := About(effect.Difference{Place: c.place, Store: c.store, Usual: true, During: effect.Tested}, effect.Declared{})
		recommends := ""
		if fix, found := decided.Recommended(); found {
			recommends = fix.Line()
		}
		if !strings.Contains(decided.Question.Text, c.says) || recommends != c.recommends {
			t.Errorf("%s: %+v", name, decided.Question)
		}
	}
}
