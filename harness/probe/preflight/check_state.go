package preflight

import (
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// targetCheck is the state of CheckTarget.
type targetCheck struct {
	*service.Client
	ops        operation.Runner
	live       evidence.Set
	endpoint   *target.Endpoint
	say        func(CheckNote)
	suspect    func(result.Suspicion)
	proposal   func(Proposal)
	asks       func(CheckNoteKind, result.Question) // may be nil
	controlled func(Controls) bool                  // may be nil
	idle       func(does string)                    // may be nil
	learned    func(calibration.Calibration)        // may be nil
	ofRoute    func(result.Fix) result.Fix          // may be nil
	replay     *Replay                              // may be nil
	started    time.Time
	failed     bool
	hasEnough  bool     // it has ended early, although each request did its work
	decided    bool     // by a finding, whose lines the next stage looks for on this testbed
	key        string   // of the first request
	refused    *refusal // nil if the first requests have got through
	inVain     []string // statements of the first requests that have found no row
	whyRefused string   // is said after the search for repairs
	reached    Reached  // by the last request under a new key
	starts     starts
	trials     *trials  // nil if no repair can be written
	repairs    []Repair // with which the test must begin again

	servers        int   // that the testbed must have after the first requests
	hasJustStarted bool  // some of them
	unstarted      error // why one did not start

	meter       service.PaceMeter
	fresh       atomic.Int64 // requests under new keys
	sent        fault.Use    // see beginFresh
	controls    controls.Set
	model       *effect.Model // of the controls; nil before them
	keyStore    effect.KeyStore
	invented    invented
	answer      service.Answer // to the first request
	again       service.Answer // to its repetition
	reloaded    bool           // the servers have served other routes
	calibrates  bool           // the stages of a test follow, and send duplicates at once themselves
	mayDecide   bool           // see Listener
	scheduler   bool           // Listener.HasScheduler
	requiresKey bool           // it has refused a request without one, so the controls need none
	silentStart bool           // see Serving
	tableless   bool           // the target file has no schema, and the database has no table, or not those of the evidence

	findsProfile bool // see Listener
	triedPollers bool // see quickenPollers
	triedSleeps  bool // it has sent an operation at each speed
}

func newCheck(ops operation.Runner, p operation.Purpose) *targetCheck {
	return &targetCheck{Client: ops.Client(p), ops: ops}
}

func ownTestbed(t target.Target, dir string) pool.Needs {
	users := target.UserSpec{Users: 2, Cash: "1000.00"}
	return pool.Needs{Options: testbed.Options{Target: t, Dir: dir, Lazy: true, Follow: true, Params: true, Population: users}, Own: true}
}

func (c *targetCheck) addSuccess(format string, args ...any) {
	c.say(CheckNote{Works, fmt.Sprintf(format, args...)})
}

// addNetwork says whether a service that is to be sealed is so.
func (c *targetCheck) addNetwork() {
	switch line := strings.Replace(unnamed.Network(c.Target).String(), "Network", "network", 1); {
	case c.Bed.Sealed():
		c.say(CheckNote{Works, line})
	case c.Target.WantsSeal() && line != "":
		c.say(CheckNote{Unjudged, line})
	}
}

func (c *targetCheck) addFailure(format string, args ...any) {
	c.failed = true
	c.say(CheckNote{Fails, fmt.Sprintf(format, args...)})
}

// ask says a note that is a question.
func (c *targetCheck) ask(note CheckNote, q result.Question) {
	if c.failed = c.failed || note.Kind == Fails; c.asks == nil {
		c.say(note)
		return
	}
	c.asks(note.Kind, q)
}

// learn passes something on to later probes, with the waits that were measured so far.
func (c *targetCheck) learn(news calibration.Calibration) {
	if c.learned != nil {
		news.Waits = c.ops.Waits()
		c.learned(news)
	}
}
