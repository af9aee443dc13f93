package harness

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/history"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// ErrTargetFile means that the target file does not describe the service correctly, so that the result of a run would be wrong.
var ErrTargetFile = errors.New("the target file does not fit the service")

const (
	askWithin   = 30 * time.Second // bound on one request while there are no faults; some frameworks load their code at the first one
	shownWithin = 3 * time.Second  // bound on the wait until a source shows an execution; a log may be late
	answerLimit = 1 << 20          // bytes of an answer
	shownAnswer = 160              // bytes of an answer in a message
)

// CheckNote is one line of the result of CheckTarget.
type CheckNote struct {
	Kind CheckNoteKind
	Text string
}

// CheckNoteKind says what a remark means.
type CheckNoteKind int

// The kinds of remarks.
const (
	Works    CheckNoteKind = iota
	Fails                  // a run would have no result, or a wrong one
	Unjudged               // a run works, but cannot judge something
	Broken                 // a run works, and will find that the service breaks a rule
)

// CheckTarget starts the target or connects to it, sends a few requests, and reads the evidence. It calls say for everything that works or fails. dir
// takes logs. An error means that the target could not be started or reached, or that the target file does not fit it.
func CheckTarget(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string, say func(CheckNote)) (err error) {
	if t, err = t.With(scenarios.Scenario{}.Subject, ""); err != nil {
		return err
	}
	bed, err := testbed.Open(ctx, testbed.Options{Target: t, Dir: dir, Postgres: postgres, Population: target.UserSpec{Users: 2, Cash: "1000.00"}, Follow: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, bed.Close(ctx)) }()
	c := targetCheck{run: &run{Options: Options{Target: t, Dir: dir}, bed: bed, contract: t.StatedContract()}, say: say}
	c.endpoint, _ = c.Target.Endpoint(contract.ServiceRoute)
	for _, path := range bed.Paths {
		if err := path.Proxy.SetController(&c.statements); err != nil {
			return err
		}
	}
	for _, step := range []func(context.Context) error{c.checkAddress, c.readAlways, c.readEvidence, c.sendFirst, c.sendAgain, c.findRepeated, c.sendForEachUser, c.sendOther, c.sendWithoutKey} {
		if err := step(ctx); err != nil {
			return err
		}
		if c.failed {
			return nil
		}
	}

	return c.predict(ctx)
}

// targetCheck is the state of CheckTarget.
type targetCheck struct {
	*run
	endpoint *target.Endpoint
	say      func(CheckNote)
	failed   bool
	key      string // of the first request

	statements explore.Observer
	answer     answer
	tableless  bool // a table of the evidence is missing before the first request
}

func (c *targetCheck) addSuccess(format string, args ...any) {
	c.say(CheckNote{Works, fmt.Sprintf(format, args...)})
}

func (c *targetCheck) addFailure(format string, args ...any) {
	c.failed = true
	c.say(CheckNote{Fails, fmt.Sprintf(format, args...)})
}

// answer is one answer of the target.
type answer struct {
	status int
	marked bool // it has the header that marks replays
	body   []byte
}

// ask sends one request under a key.
func (r *run) ask(ctx context.Context, base string, e *target.Endpoint, kind target.Kind, user target.Account, key string) (answer, error) {
	return r.askAs(ctx, base, e, kind, user, key, key)
}

// askAs sends the request that belongs to a key, under the key that is sent: "" sends none.
func (r *run) askAs(ctx context.Context, base string, e *target.Endpoint, kind target.Kind, user target.Account, key, sent string) (answer, error) {
	position := ""
	if e.UsesPosition() && len(user.Positions) > 0 {
		position = fmt.Sprint(user.Positions[0])
	}
	request, headers := r.Target.Sent(e, kind, sent, target.Values{Key: key, Position: position, Saved: r.bed.Saved(target.Sender{Key: key, User: user.ID})}, user.Headers)
	return r.send(ctx, e.Method, strings.TrimSuffix(base, "/")+request.Path, request.Body, headers)
}

// send sends a request once, on a connection of its own.
func (r *run) send(ctx context.Context, method, url string, body []byte, headers http.Header) (answer, error) {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(r.patience, askWithin))
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return answer{}, err
	}
	req.GetBody, req.Close = nil, true
	req.Header = headers
	resp, err := (&http.Client{CheckRedirect: contract.NoRedirects}).Do(req)
	if err != nil {
		return answer{}, err
	}
	defer resp.Body.Close()
	got, err := io.ReadAll(io.LimitReader(resp.Body, answerLimit))
	if resp.StatusCode/100 == 3 { // the page says more than the body does
		got = []byte("redirect to " + resp.Header.Get("Location"))
	}
	return answer{contract.StatusOf(resp.StatusCode, resp.Header, got), r.contract.HasReplayMarker(resp.Header.Get), got}, err
}

// String is the answer, shortened for messages.
func (a answer) String() string {
	text := strings.Join(strings.Fields(history.Text(a.body)), " ")
	return strings.TrimSpace(fmt.Sprintf("%d %s", a.status, strings.ToValidUTF8(text[:min(len(text), shownAnswer)], "")))
}

// refusal says which field of the target file to correct if a request under a fresh key failed; "" if it succeeded.
func (a answer) refusal() string {
	switch {
	case contract.Success(a.status):
		return ""
	case a.status == http.StatusUnauthorized || a.status == http.StatusForbidden:
		return fmt.Sprintf("auth: the service refused the user: %s; check auth, or users[0].headers", a)
	case a.status == http.StatusNotFound || a.status == http.StatusMethodNotAllowed:
		return fmt.Sprintf("request.path: the service knows no such endpoint: %s; check request.method and request.path", a)
	case a.status/100 == 3:
		return fmt.Sprintf("request.path: the service answered %s; write that path instead", a)
	case a.status >= http.StatusInternalServerError:
		return fmt.Sprintf("request: the service failed: %s; see its log, and request.body", a)
	}
	return fmt.Sprintf("request.body: the service refused the request: %s; check request.body, request.headers, key.header and key.format", a)
}

// countExecutions counts the executions of a key in every source that shows the endpoint's effects. If all is true, it waits until each source shows
// one, and returns how late the last of them was. A log that is read from a file may be late although the effect was not.
func (r *run) countExecutions(ctx context.Context, e *target.Endpoint, key string, all bool) (counts map[string]int, late time.Duration, err error) {
	waiting, cancel := context.WithTimeout(ctx, max(shownWithin, 2*r.Target.Effects()))
	defer cancel()
	tick := time.NewTicker(sampleEvery)
	defer tick.Stop()
	first := owner{key: key, user: 1, route: e.Name()}
	own := owners{key: {first}, target.Token(key): {first}}
	began, counts := time.Now(), map[string]int{}
	for looks := 0; ; looks++ {
		missing := false
		for _, name := range r.Target.Evidence.Sources() {
			if r.Target.ExecutionsPerRequest(name, e) == 0 || all && counts[name] > 0 {
				continue
			}
			list, err := r.readSource(ctx, name, own)
			if err != nil {
				return counts, late, sourceError(r.Target, "evidence."+name+": ", err)
			}
			counts[name] = len(own.findOwners(list, r.scope, r.rowsIn(name)))
			missing = missing || counts[name] == 0
			if counts[name] > 0 && looks > 0 && name != target.SourceFile {
				late = time.Since(began)
			}
		}
		if !all || !missing {
			return counts, late, nil
		}
		select {
		case <-tick.C:
		case <-waiting.Done():
			return counts, late, nil
		}
	}
}

// checkCounts says which field to correct if a source does not show exactly one execution for one request; "" if all do.
func (r *run) checkCounts(ctx context.Context, e *target.Endpoint, counts map[string]int, key string) string {
	for _, name := range r.Target.Evidence.Sources() {
		switch n, counted := counts[name]; {
		case !counted:
		case n == 0:
			shown := ""
			if list, err := r.readSource(ctx, name, owners{}); err == nil && len(list) > 0 {
				shown = fmt.Sprintf(" (the last execution that it shows has the key %q)", list[len(list)-1].Name)
			}
			if name == target.SourceProvider {
				return noCharge(r.Target, key, shown)
			}
			return fmt.Sprintf("evidence.%s: shows no execution of a successful request (key %s, token %s)%s; check that it reads the right place, and that it returns the key or the token",
				name, key, target.Token(key), shown)
		case n > r.Target.ExecutionsPerRequest(name, e):
			return fmt.Sprintf("evidence.%s: shows %d executions for one request (key %s). If the query returns a row too many, correct it. Otherwise the service executes each request several times", name, n, key)
		}
	}
	return ""
}

// noCharge says how to describe a service whose payments the provider cannot show by the client's key.
func noCharge(t target.Target, key, shown string) string {
	rows := ""
	if len(t.Evidence.Sources()) == 1 {
		rows = ", and write evidence.executions"
	}
	return fmt.Sprintf("evidence.provider: shows no charge under the key %s, although the request was answered with success%s; if the service makes a key of its own for the provider, replace evidence.provider by "+
		`calls: {%s: {answers: [{request: POST /v1/charges, status: 201, body: '{"id": "{{unique}}"}'}], once: [POST /v1/charges]}}%s`, key, shown, t.Evidence.Provider.Env, rows)
}

// singleRequests is how many requests a process gets before the traffic if each fails, or is shown with several executions.
const singleRequests = 5

// checkTarget sends one request to each process before the traffic. It must succeed, and the evidence must show it: otherwise the target file is wrong, and
// so would be any verdict. Rows that name their operation need no such check.
func (r *run) checkTarget(ctx context.Context) error {
	if r.Target.Evidence.By == target.ByOperation {
		return nil
	}
	if err := r.awaitCompanions(ctx); err != nil {
		return err
	}
	for _, base := range r.bed.URLs() {
		// A wrong query shows several executions of every request. If it does so of some only, the service is wrong, and the run goes on to show it. A service
		// that has just started may also fail once.
		why, again := "", true
		for n := 0; n < singleRequests && again; n++ {
			var err error
			if why, again, err = r.checkRequest(ctx, base); err != nil {
				return err
			}
		}
		if why != "" {
			return fmt.Errorf("%w: %s: %s", ErrTargetFile, r.Target.File(), why)
		}
	}
	// By now all tables exist, even if the first request has created them.
	if _, err := evidence.ReadAlways(ctx, r.bed.EvidenceDSN(), r.Target.AlwaysQueries()); err != nil {
		return sourceError(r.Target, "", err)
	}
	return nil
}

// awaitCompanions sends requests until one has its effect in time: a worker that is still starting would be taken for a slow queue.
func (r *run) awaitCompanions(ctx context.Context) error {
	if len(r.Target.Companions) == 0 {
		return nil
	}
	for range warmUps {
		if why, _, err := r.checkRequest(ctx, r.bed.URLs()[0]); err != nil || why == "" {
			return err
		}
	}
	return nil // checkTarget says what is wrong
}

// checkRequest sends one request under a fresh key. why says which field to correct if it failed or is not shown once. again says that another request may tell
// more: this one failed with 5xx, or is shown more often.
func (r *run) checkRequest(ctx context.Context, base string) (why string, again bool, err error) {
	endpoint, _ := r.Target.Endpoint(contract.ServiceRoute)
	key, err := r.newKey(ctx, r.bed.Accounts.Users[0])
	if err != nil {
		return "", false, err
	}
	a, err := r.ask(ctx, base, endpoint, target.Usual, r.bed.Accounts.Users[0], key)
	if err != nil {
		return "", false, fmt.Errorf("%w: %s: %s does not answer: %w", testbed.ErrUnreachable, r.Target.File(), base, err)
	}
	if why := a.refusal(); why != "" {
		return why, a.status >= http.StatusInternalServerError, nil
	}
	counts, late, err := r.countExecutions(ctx, endpoint, key, true)
	for name, n := range counts {
		again = again || n > r.Target.ExecutionsPerRequest(name, endpoint)
	}
	r.late = r.late || late > 0
	return cmp.Or(r.checkCounts(ctx, endpoint, counts, key), checkLateness(r.Target, late)), again, err
}

// checkAddress checks that a running service listens.
func (c *targetCheck) checkAddress(ctx context.Context) error {
	if !c.Target.Running() {
		c.addSuccess("start: %s of %s ready on %s", processes(len(c.bed.Replicas)), strings.Join(c.Target.Start.Command, " "), strings.Join(c.bed.URLs(), ", "))
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	for n, base := range c.bed.URLs() {
		u, err := url.Parse(base)
		if err != nil {
			return err
		}
		port := cmp.Or(u.Port(), map[string]string{"https": "443"}[u.Scheme], "80")
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(u.Hostname(), port))
		if err != nil {
			return fmt.Errorf("%w: %s: url[%d]: %w; start the service, or correct url", testbed.ErrUnreachable, c.Target.File(), n, err)
		}
		c.addSuccess("url[%d]: something listens at %s", n, base)
		_ = conn.Close() // nothing was sent on it
	}
	return nil
}

// readAlways checks that the team's own queries return no row before the first request.
func (c *targetCheck) readAlways(ctx context.Context) error {
	if err := c.checkAlways(ctx); err != nil {
		return err
	}
	for _, q := range c.live.Always {
		if q.Count > 0 {
			c.say(CheckNote{Unjudged, fmt.Sprintf("always.%s will not be judged: it returns a row already: %s; correct the query, or the data", q.Name, q.First())})
		} else {
			c.addSuccess("always.%s: returns no row", q.Name)
		}
	}
	return nil
}

// readEvidence checks that the sources can be read, and show nothing for a key that was never sent.
func (c *targetCheck) readEvidence(ctx context.Context) error {
	if file := c.Target.Evidence.File; file.Path != "" && !file.Stdout() {
		return nil // the first request creates a log that is not there yet
	}
	counts, _, err := c.countExecutions(ctx, c.endpoint, c.Target.Key.NewKey(), false)
	if evidence.TableMissing(err) && !c.Target.HasSchema() {
		c.tableless = true
		return nil
	}
	if err != nil {
		return err
	}
	for _, name := range c.Target.Evidence.Sources() {
		if counts[name] != 0 {
			c.addFailure("evidence.%s: shows %d executions for a key that was never sent", name, counts[name])
			return nil
		}
		c.addSuccess("evidence.%s: answers, and shows nothing for a key that was never sent", name)
	}
	return nil
}

// sendFirst sends one request to each process, and looks for the first of them in the evidence.
func (c *targetCheck) sendFirst(ctx context.Context) error {
	for n, base := range c.bed.URLs() {
		key, err := c.newKey(ctx, c.bed.Accounts.Users[0])
		if err != nil {
			return err
		}
		a, err := c.ask(ctx, base, c.endpoint, target.Usual, c.bed.Accounts.Users[0], key)
		if err != nil {
			return fmt.Errorf("%w: %s: %s does not answer: %w; start the service, or correct url", testbed.ErrUnreachable, c.Target.File(), base, err)
		}
		if why := a.refusal(); why != "" {
			if c.tableless && a.status >= http.StatusInternalServerError {
				why = fmt.Sprintf("schema: the service failed: %s; the database lacks a table of evidence.executions, so write schema with the file or the command that creates the tables", a)
			}
			for _, path := range c.bed.CallPaths {
				if refused := path.Proxy.Refused(); refused != "" {
					why = fmt.Sprintf("calls: the service failed: %s; its call to %s failed too: %s", a, path.Service, refused)
				}
			}
			if c.acceptsUnquotedKeys(ctx, base) {
				why = "key.format: the service refuses a key in quotation marks, and takes one without them; write key: {format: uuid4}"
			}
			c.addFailure("%s", why)
			return nil
		}
		if n == 0 {
			c.key, c.answer = key, a
			if steps := len(c.Target.Setup); steps > 0 {
				c.addSuccess("setup: %d request(s) were answered, and have every value that is saved", steps)
			}
		}
		c.addSuccess("request: %s %s at %s was answered %s", c.endpoint.Method, c.endpoint.Path, base, a)
	}
	counts, late, err := c.countExecutions(ctx, c.endpoint, c.key, true)
	if err != nil {
		return err
	}
	if why := c.checkCounts(ctx, c.endpoint, counts, c.key); why != "" {
		c.addFailure("%s", why)
		return nil
	}
	if late > 0 {
		if late, err = c.measureLateness(ctx, late); err != nil {
			return err
		}
		if why := checkLateness(c.Target, late); why != "" {
			c.addFailure("%s", why)
			return nil
		}
		c.addSuccess("effects_within: the executions of several requests appeared up to %v after their answers", late.Round(time.Millisecond))
	}
	for _, name := range c.Target.Evidence.Sources() {
		c.addSuccess("evidence.%s: shows the one execution", name)
	}
	return nil
}

// acceptsUnquotedKeys tells whether a request succeeds as soon as its key has no quotation marks.
func (c *targetCheck) acceptsUnquotedKeys(ctx context.Context, base string) bool {
	if c.Target.Key.Format != target.KeyQuoted {
		return false
	}
	defer func(usual target.KeyFormat) { c.Target.Key.Format = usual }(c.Target.Key.Format)
	c.Target.Key.Format = target.KeyUUID4
	key, err := c.newKey(ctx, c.bed.Accounts.Users[0])
	if err != nil {
		return false
	}
	a, err := c.ask(ctx, base, c.endpoint, target.Usual, c.bed.Accounts.Users[0], key)
	return err == nil && contract.Success(a.status)
}

// measureLateness sends more requests at once, and returns how late the latest execution was.
func (c *targetCheck) measureLateness(ctx context.Context, longest time.Duration) (time.Duration, error) {
	const requests = 5
	late := make([]time.Duration, requests)
	group, ctx := errgroup.WithContext(ctx)
	for i := range late {
		group.Go(func() error {
			key, err := c.newKey(ctx, c.bed.Accounts.Users[0])
			if err != nil {
				return err
			}
			if _, err := c.ask(ctx, c.bed.URLs()[0], c.endpoint, target.Usual, c.bed.Accounts.Users[0], key); err != nil {
				return fmt.Errorf("%w: %w", testbed.ErrUnreachable, err)
			}
			_, found, err := c.countExecutions(ctx, c.endpoint, key, true)
			late[i] = found
			return err
		})
	}
	err := group.Wait()
	return max(longest, slices.Max(late)), err
}

// sendAgain sends the first request once more, and checks whether it was executed again and whether the answer is what the contract says.
func (c *targetCheck) sendAgain(ctx context.Context) error {
	a, err := c.ask(ctx, c.bed.URLs()[0], c.endpoint, target.Usual, c.bed.Accounts.Users[0], c.key)
	if err != nil {
		return fmt.Errorf("%w: the same request again: %w", testbed.ErrUnreachable, err)
	}
	if err := pause(ctx, c.Target.Effects()); err != nil { // a worker may execute it again later
		return err
	}
	counts, _, err := c.countExecutions(ctx, c.endpoint, c.key, false)
	if err != nil {
		return err
	}
	for name, n := range counts {
		if n > c.Target.ExecutionsPerRequest(name, c.endpoint) {
			c.addFailure("key.header: the same request under the same key was executed again (evidence.%s shows %d): the service ignores the key in the %s; check key.in, key.header and key.format", name, n, c.Target.Key.In)
			return nil
		}
	}
	c.addSuccess("key: the same request again was answered %s, and left no second execution", a)
	row, marker := c.contract.Promise(contract.Repeated), c.contract.Marker
	switch same := a.status == c.answer.status; {
	case row.Does == contract.Unstated && a.status/100 == 4:
		c.say(CheckNote{Unjudged, fmt.Sprintf("contract.replay: the retry of a successful request was refused with %d. If this is intended, write contract: {replay: {does: refuses, status: [%d]}}. Otherwise a run may report that the key never got a final answer", a.status, a.status)})
	case row.Does == contract.Unstated:
	case row.Does == contract.Refuses && !row.Allows(a.status):
		c.addFailure("contract.replay: it %s, and the answer was %d; correct the row, or leave it out if the service replays", row, a.status)
	case row.Does == contract.Replays && !contract.Success(a.status) && c.contract.Refuses(contract.OtherRequest, a.status):
		c.say(CheckNote{Broken, fmt.Sprintf("contract.replay: the retry was refused with %s, as a different request. The service probably compares a value that changes with each request. A run will report this as a violation", a)})
	case row.Does == contract.Replays && !contract.Success(a.status):
		c.addFailure("contract.replay: the same request again was refused with %d; write contract.replay: {does: refuses, status: [%d]}", a.status, a.status)
	case row.Does == contract.Replays && len(row.Status) == 0 && !same:
		c.addFailure("contract.replay: the first answer was %d and this is %d; write contract.replay: {does: replays, status: [%d]}", c.answer.status, a.status, a.status)
	case row.Does == contract.Replays && marker.Stated() && !a.marked:
		c.addFailure("contract.replay.marker: the replay has no header %s: %s; write the header that it has, or none", marker.Header, marker.Value)
	case marker.Stated() && c.answer.marked:
		c.addFailure("contract.replay.marker: the first answer has the header %s: %s too, so it does not mark replays; write another header, or none", marker.Header, marker.Value)
	case row.Does == contract.Replays && !marker.Stated() && !bytes.Equal(a.body, c.answer.body):
		c.say(CheckNote{Unjudged, "replay-fidelity: the retry got another body than the first request. If more differs than white space and order, a run will report a violation"})
	}
	return nil
}

// findRepeated looks for what a repeated request changes again.
func (c *targetCheck) findRepeated(ctx context.Context) error {
	if err := c.checkRepeated(ctx); err != nil {
		return err
	}
	for _, r := range c.live.Repeated {
		if !r.Counts() {
			c.say(CheckNote{Broken, fmt.Sprintf("at-most-once: a repeated request was executed again: %s. A run will report this as a violation", r)})
		}
	}
	if c.live.Keyless != "" {
		c.say(CheckNote{Unjudged, fmt.Sprintf("key: a request without a key was answered %s, but saved nothing. All requests without a key seem to get the same stored answer. The scenario \"answers\" tests this", c.live.Keyless)})
	}
	for _, r := range c.live.Refused {
		if !r.Counts() {
			c.say(CheckNote{Broken, fmt.Sprintf("executed-not-refused: requests were refused, and each of them still changed %s by %+v. A run will report this as a violation", r.Place(), r.By)})
		}
	}
	for _, line := range unclearRepeats(c.live.Repeated) {
		c.say(CheckNote{Unjudged, "at-most-once: " + line})
	}
	for _, line := range unclearRefusedChanges(c.live.Refused) {
		c.say(CheckNote{Unjudged, "executed-not-refused: " + line})
	}
	return nil
}

// sendForEachUser sends one request for each user but the first.
func (c *targetCheck) sendForEachUser(ctx context.Context) error {
	for n, user := range c.bed.Accounts.Users {
		if n == 0 {
			continue
		}
		key, err := c.newKey(ctx, user)
		if err != nil {
			return err
		}
		a, err := c.ask(ctx, c.bed.URLs()[0], c.endpoint, target.Usual, user, key)
		if err != nil {
			return fmt.Errorf("%w: users[%d]: %w", testbed.ErrUnreachable, n, err)
		}
		name := fmt.Sprintf("user %d", user.ID)
		if n < len(c.Target.Users) {
			name = cmp.Or(c.Target.Users[n].Name, name)
		}
		if !contract.Success(a.status) {
			c.addFailure("users[%d].headers: the service refused %s: %s", n, name, a)
			return nil
		}
		c.addSuccess("users[%d]: %s is let in", n, name)
	}
	return nil
}

// sendOther sends a different body under the used key.
func (c *targetCheck) sendOther(ctx context.Context) error {
	row := c.contract.Promise(contract.OtherRequest)
	if !c.endpoint.Has(target.Other) || row.Does != contract.Refuses {
		return nil
	}
	a, err := c.ask(ctx, c.bed.URLs()[0], c.endpoint, target.Other, c.bed.Accounts.Users[0], c.key)
	switch {
	case err != nil:
		return fmt.Errorf("%w: other_body: %w", testbed.ErrUnreachable, err)
	case !row.Allows(a.status):
		c.say(CheckNote{Unjudged, fmt.Sprintf("contract.mismatch: another body under the used key was answered %s, and the contract %s: a run will call this a violation; if it is meant, correct contract.mismatch", a, row)})
	default:
		c.addSuccess("other_body: under the used key it was answered %s", a)
	}
	return nil
}

// sendWithoutKey sends a request without any key.
func (c *targetCheck) sendWithoutKey(ctx context.Context) error {
	row := c.contract.Promise(contract.KeyMissing)
	if row.Does == contract.Unstated || c.live.Keyless != "" || c.endpoint.NoKey || c.Target.Key.In == target.KeyInPath {
		return nil
	}
	key, err := c.newKey(ctx, c.bed.Accounts.Users[0])
	if err != nil {
		return err
	}
	a, err := c.askAs(ctx, c.bed.URLs()[0], c.endpoint, target.Usual, c.bed.Accounts.Users[0], key, "")
	if err != nil {
		return fmt.Errorf("%w: a request without a key: %w", testbed.ErrUnreachable, err)
	}
	if executed := contract.Success(a.status); executed == (row.Does == contract.Executes) && (executed || row.Allows(a.status)) {
		c.addSuccess("key: without a key the request was answered %s", a)
		return nil
	}
	c.say(CheckNote{Unjudged, fmt.Sprintf("contract.missing_key: a request without a key was answered %s, and the contract %s: a run will call this a violation; if it is meant, correct contract.missing_key", a, row)})
	return nil
}
