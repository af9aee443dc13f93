package target

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"golang.org/x/net/http/httpguts"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

var (
	variableName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)
	headerName   = regexp.MustCompile("^[!#$%&'*+.^_`|~0-9A-Za-z-]+$") // a token of RFC 9110
	methods      = []string{"GET", "POST", "PUT", "PATCH", "DELETE"}
)

// longestRecovery bounds how long keys are asked for after each fault.
const longestRecovery = 5 * time.Minute

// validate refuses a target that cannot be run. The error begins with the field and says what to write.
func (t Target) validate() error {
	for _, check := range []func() error{
		t.validateStart, t.validateDatabase, t.validateSetup, t.validateCompanions, t.validateStores, t.validateCalls, t.validateReset, t.validateEndpoints, t.validateIdentity, t.validateRewind, t.validateHeaders, t.validateContract, t.validateMeanings, t.validateEvidence, t.validateAlways, t.validateComparison,
		t.validateAllow, t.validateSeal, t.validateFiles, t.validateData,
	} {
		if err := check(); err != nil {
			return err
		}
	}
	if err := t.validateAccepted(); err != nil {
		return err
	}
	if mayBe := t.Jobs.MayBe; mayBe != "" && mayBe != MayBeLost {
		return fmt.Errorf("jobs.may_be: %q is unknown; write lost, or leave it out", mayBe)
	}
	for i, l := range t.JobLibraries {
		if err := l.Validate(); err != nil {
			return fmt.Errorf("job_libraries[%d].%w", i, err)
		}
	}
	locks := t.LockLifetime
	if locks == noLock {
		locks = ""
	}
	for _, field := range []struct{ name, text string }{{"recovers_within", t.RecoversWithin}, {"lock_lifetime", locks}, {"effects_within", t.EffectsWithin}} {
		if d, err := time.ParseDuration(field.text); field.text != "" && (err != nil || d <= 0 || d > longestRecovery) {
			return fmt.Errorf("%s: %q is no time up to %v; write one such as 2s", field.name, field.text, longestRecovery)
		}
	}
	return nil
}

// validateStart checks how the service is started or reached.
func (t Target) validateStart() error {
	s := t.Start
	switch {
	case t.Running() && len(s.Command) > 0:
		return errors.New("url: start.command is given too; keep url for a service that runs already, or start for one that idemstorm starts")
	case t.Running() && (t.Schema.File != "" || t.Schema.SQL != "" || len(t.Schema.Command) > 0):
		return errors.New("schema: the service runs already, and its database is not touched; leave it out with url")
	}
	for i, text := range t.URL {
		u, err := url.Parse(text)
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" || u.RawQuery != "" {
			return fmt.Errorf("url[%d]: %q is no base URL; write one such as http://127.0.0.1:3000", i, text)
		}
	}
	for _, variable := range []struct{ store, field, name, example string }{
		{"redis", "env", t.Redis.Env, "REDIS_URL"}, {"redis", "address_env", t.Redis.AddressEnv, "REDIS_ADDR"}, {"mysql", "env", t.MySQL.Env, "DATABASE_URL"},
	} {
		switch {
		case variable.name != "" && t.Running():
			return fmt.Errorf("%s.%s: the service runs already and cannot be told the address; leave %[1]s out, or write start instead of url", variable.store, variable.field)
		case variable.name != "" && !variableName.MatchString(variable.name):
			return fmt.Errorf("%s.%s: %q is no name of a variable; write one such as %s", variable.store, variable.field, variable.name, variable.example)
		}
	}
	for _, command := range []struct {
		field string
		words []string
		more  []string // placeholders
	}{
		{"start.command", s.Command, nil}, {"schema.command", t.Schema.Command, nil}, {"seed.command", t.Seed.Command, []string{"users", "positions", "cash", "seed"}},
	} {
		for i, word := range command.words {
			if err := knownAddresses(word, slices.Concat(addressFields, command.more)); err != nil {
				return fmt.Errorf("%s[%d]: %w", command.field, i, err)
			}
		}
	}
	if t.Running() {
		return nil
	}
	switch {
	case len(s.Command) == 0 || s.Command[0] == "":
		return errors.New("start.command: missing; write the program and its arguments, such as [node, server.js], or url: [http://127.0.0.1:3000] for a service that runs already")
	case s.Replicas < 0 || s.Replicas > 16:
		return fmt.Errorf("start.replicas: %d is not between 1 and 16; write a number of processes such as 2", s.Replicas)
	case s.TLS && (s.Ready != "tcp" || t.Consumes()):
		return errors.New("start.tls: only the requests to a server use it, so it needs ready: tcp and no message; leave one of them out")
	case s.Ready != "tcp" && s.Ready != "http" && !strings.HasPrefix(s.Ready, "/"):
		return fmt.Errorf("start.ready: %q is neither a path nor tcp; write a path that answers 2xx, such as /healthz, or tcp, or http for any answer but 503", s.Ready)
	case unix.SignalNum(s.Stop) == 0:
		return fmt.Errorf("start.stop: %q is no signal; write SIGTERM, SIGINT or SIGQUIT", s.Stop)
	case s.PortEnv == s.DatabaseEnv && s.PortEnv != NoVariable:
		return fmt.Errorf("start.port_env: %q takes the database's URL already; write another", s.PortEnv)
	}
	for _, variable := range []struct{ field, name, example string }{
		{"database_env", s.DatabaseEnv, "DATABASE_URL"}, {"store_env", s.StoreEnv, "KEYS_DATABASE_URL"}, {"redis_env", s.RedisEnv, "REDIS_ADDR"}, {"port_env", s.PortEnv, "PORT"},
	} {
		if variable.name != "" && !variableName.MatchString(variable.name) {
			return fmt.Errorf("start.%s: %q is no name of a variable; write one such as %s", variable.field, variable.name, variable.example)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Env)) {
		if !variableName.MatchString(name) {
			return fmt.Errorf("start.env: %q is no name of a variable; write one such as LOG_LEVEL", name)
		}
		if err := knownAddresses(s.Env[name], addressFields); err != nil {
			return fmt.Errorf("start.env.%s: %w", name, err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Options)) {
		if !slices.Contains(optionNames, name) {
			return fmt.Errorf("start.options: %q is unknown; write one of %s", name, strings.Join(optionNames, ", "))
		}
	}
	given := 0
	for _, is := range []bool{t.Schema.File != "", t.Schema.SQL != "", len(t.Schema.Command) > 0} {
		if is {
			given++
		}
	}
	if given > 1 {
		return errors.New("schema: more than one of file, sql and command is given; keep one")
	}
	return nil
}

func (t Target) validateDatabase() error {
	d := t.Database
	if d == (Database{}) {
		return nil
	}
	if !t.Running() {
		return errors.New("database: the service that idemstorm starts gets a database of its own; leave it out with start")
	}
	u, err := url.Parse(d.URL)
	switch {
	case d.URL == "":
		return errors.New("database.url: missing; write one such as postgres://user@127.0.0.1:5432/shop")
	case err != nil || u.Host == "" || u.Scheme != "postgres" && u.Scheme != "postgresql":
		return errors.New("database.url: it is no URL of a PostgreSQL database; write one such as postgres://user@127.0.0.1:5432/shop")
	case d.Listen != "" && !d.Disposable:
		return errors.New("database.disposable: missing; faults strike only a database that is declared disposable: write true if its contents may be lost, or leave out listen")
	}
	if host, port, err := net.SplitHostPort(d.Listen); d.Listen != "" && (err != nil || port == "" || !loopback.Is(host)) {
		return fmt.Errorf("database.listen: %q is no address on the loopback interface; write one such as 127.0.0.1:6543", d.Listen)
	}
	return nil
}

func (t Target) validateEndpoints() error {
	if len(t.Endpoints) > 0 && (t.Request.Path != "" || t.OtherBody.Text+t.RefusedBody.Text+t.FailingBody.Text+t.SlowBody.Text != "" || len(t.OtherRequests) > 0) {
		return errors.New("request: endpoints are given too; write every endpoint under endpoints")
	}
	declared, known := t.fileEndpoints(), t.requestFields()
	if _, found := declared[t.Main]; t.Main != "" && !found {
		return fmt.Errorf("main: there is no endpoint %q; write one of %s", t.Main, strings.Join(slices.Sorted(maps.Keys(declared)), ", "))
	}
	for _, name := range slices.Sorted(maps.Keys(declared)) {
		e := declared[name]
		own, bodies := "request.", "" // fields of the only endpoint stand in two places
		if len(t.Endpoints) > 0 {
			own = "endpoints." + name + "."
			bodies = own
		}
		switch {
		case e.Method != "" && !slices.Contains(methods, e.Method):
			return fmt.Errorf("%smethod: %q is no method that changes data; write one of %s", own, e.Method, strings.Join(methods, ", "))
		case !isPathStart(e.Path):
			return fmt.Errorf("%spath: %q does not begin with a slash; write the path alone, such as /orders", own, e.Path)
		}
		texts := []struct{ field, text string }{
			{bodies + "other_body", e.OtherBody.Text},
			{bodies + "refused_body", e.RefusedBody.Text},
			{bodies + "failing_body", e.FailingBody.Text},
			{bodies + "slow_body", e.SlowBody.Text},
			{own + "path", e.Path},
			{own + "body", e.Body.Text},
		}
		for _, text := range texts {
			if _, err := parseTemplate(text.text, known); err != nil {
				return fmt.Errorf("%s: %w", text.field, err)
			}
		}
		if path, _ := parseTemplate(e.Path, known); t.Key.In == KeyInPath && !path.uses("key") && !e.NoKey {
			return fmt.Errorf("%spath: there is no {{key}} in it, where key.in: path sends the key; write one such as /payments/{{key}}", own)
		}
		if t.Key.In == KeyInBody && e.Body.form != nil && !e.NoKey {
			return errors.New("key.in: body is for JSON; write key: {in: form, name: FIELD}")
		}
		isForm := e.Body.form != nil || strings.HasPrefix(headerOf(e.Headers, "Content-Type"), urlEncoded)
		if t.Key.In == KeyInForm && !isForm && !e.NoKey {
			return fmt.Errorf("%sform: missing, where key.in: form sends the key; write one such as {item: book}", own)
		}
		for _, text := range texts {
			if t.Key.In != KeyInBody || e.NoKey || text.field == own+"path" || text.text == "" && text.field != own+"body" {
				continue
			}
			body, _ := parseTemplate(text.text, known) // parsed above
			if !t.Key.fitsInto(body.fill(nil, Values{Key: strings.Repeat("0", 36)})) {
				return fmt.Errorf("%s: must be a JSON object, because key.in: body adds the key to it; write one such as {\"item\": \"book\"}. "+
					"For an array, begin key.name with the number of an element, as in 0.request_id", text.field)
			}
		}
		for i, other := range e.OtherRequests {
			if err := t.validateOtherRequest(other, known); err != nil {
				return fmt.Errorf("%sother_requests[%d]: %w", bodies, i, err)
			}
		}
		if e.OtherBody.Text != "" && e.OtherBody.Text == e.Body.Text {
			return fmt.Errorf("%sother_body: it is the body of the request; write one that asks for something else", bodies)
		}
		for _, text := range texts[1:3] {
			if text.text != "" && text.text == e.Body.Text {
				return fmt.Errorf("%s: it is the body of the request, which must succeed; write one that does not", text.field)
			}
		}
		if e.TTL != "" {
			if d, err := time.ParseDuration(e.TTL); err != nil || d <= 0 {
				return fmt.Errorf("%sttl: %q is no time; write one such as 24h", own, e.TTL)
			}
		}
		if err := t.validateHeaderMap(own+"headers", e.Headers); err != nil {
			return err
		}
		if ev := t.Evidence; ev.By != ByToken && ev.HTTP.Token+ev.File.Token == "" && !strings.Contains(ev.File.Pattern, "<token>") {
			continue
		}
		if t.Key.In == KeyInNone && t.SetupUsesUnique() {
			continue
		}
		for _, text := range texts {
			if (text.text != "" || text.field == own+"body") && text.field != own+"path" && !strings.Contains(e.Path+text.text, "{{unique}}") {
				if text.field == own+"body" {
					return errors.New("evidence.by: there is no {{unique}} in request.body to find rows by; put it into a field that the service stores")
				}
				return fmt.Errorf("%s: there is no {{unique}} in it to find rows by; put it where request.body has it", text.field)
			}
		}
	}
	return nil
}

// validateHeaders checks the headers of users and of the key.
func (t Target) validateHeaders() error {
	if err := t.validateHeaderMap("auth", t.Auth); err != nil {
		return err
	}
	for i, user := range t.Users {
		field := fmt.Sprintf("users[%d].headers", i)
		if len(user.Headers) == 0 {
			return fmt.Errorf("%s: missing; write the header that identifies the user, such as {Authorization: Bearer abc}", field)
		}
		if err := t.validateHeaderMap(field, user.Headers); err != nil {
			return err
		}
	}
	named := t.Key.In == KeyInBody || t.Key.In == KeyInQuery || t.Key.In == KeyInForm
	switch {
	case !slices.Contains([]KeyPlace{KeyInHeader, KeyInBody, KeyInPath, KeyInQuery, KeyInForm, KeyInNone}, t.Key.In):
		return fmt.Errorf("key.in: %q is unknown; write header, body, path, query or form, or none", t.Key.In)
	case named && t.Key.Name == "":
		return fmt.Errorf("key.name: missing; write what holds the key in the %s, such as request_id", t.Key.In)
	case !named && t.Key.Name != "":
		return fmt.Errorf("key.name: it is for a key in the body or the query; leave it out, since this key is in %s",
			map[KeyPlace]string{KeyInHeader: "the header " + t.Key.Header, KeyInPath: "the path, where {{key}} is"}[t.Key.In])
	case t.Key.In != KeyInHeader && t.Key.Format == KeyQuoted:
		return errors.New("key.format: quoted is for a key in a header; write uuid4, uuid7 or opaque")
	case !headerName.MatchString(t.Key.Header):
		return fmt.Errorf("key.header: %q is no name of a header; write one such as Idempotency-Key", t.Key.Header)
	case !slices.Contains([]KeyFormat{KeyUUID4, KeyUUID7, KeyOpaque, KeyQuoted}, t.Key.Format):
		return fmt.Errorf("key.format: %q is unknown; write uuid4, uuid7, opaque or quoted", t.Key.Format)
	case strings.ContainsAny(t.Key.Malformed, "\r\n\x00"):
		return errors.New("key.malformed: the value has more than one line; write it on one")
	}
	if _, err := parseTemplate(t.Key.Malformed, bodyFields); err != nil {
		return fmt.Errorf("key.malformed: %w", err)
	}
	return nil
}

func (t Target) validateHeaderMap(field string, headers map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		switch value := headers[name]; {
		case !headerName.MatchString(name):
			return fmt.Errorf("%s: %q is no name of a header; write one such as X-Tenant", field, name)
		case t.Key.In == KeyInHeader && strings.EqualFold(name, t.Key.Header):
			return fmt.Errorf("%s.%s: this header takes the key; leave it out", field, name)
		case slices.Contains([]string{"Content-Length", "Transfer-Encoding", "Connection"}, http.CanonicalHeaderKey(name)):
			return fmt.Errorf("%s.%s: HTTP itself sets this header; leave it out", field, name)
		case strings.EqualFold(name, "Host") && (value == "" || !httpguts.ValidHostHeader(placeholder.ReplaceAllString(value, "0"))):
			return fmt.Errorf("%s.%s: the value is no host; write one such as shop.example or shop.example:3000", field, name)
		case strings.ContainsAny(value, "\r\n\x00"):
			return fmt.Errorf("%s.%s: the value has more than one line; write it on one", field, name)
		}
		known := t.requestFields()
		if len(t.Seed.Command) > 0 {
			known = append(known, "token")
		}
		if _, err := parseTemplate(headers[name], known); err != nil {
			return fmt.Errorf("%s.%s: %w", field, name, err)
		}
	}
	return nil
}

// validateContract checks that each success status has one meaning, and that a contract has a profile.
func (t Target) validateContract() error {
	a := t.Answers
	success := map[int]string{}
	for n, list := range []struct {
		field    string
		statuses []int
	}{
		{"executed", a.Executed}, {"replayed", a.Replayed}, {"in_flight", a.InFlight}, {"mismatch", a.Mismatch}, {"failed", a.Failed},
	} {
		for i, status := range list.statuses {
			field := fmt.Sprintf("answers.%s[%d]", list.field, i)
			other, taken := success[status]
			switch {
			case status < 200 || status > 599:
				return fmt.Errorf("%s: %d is no status of an answer; write one from 200 to 599", field, status)
			case n < 2 && status >= 400:
				return fmt.Errorf("%s: %d is an error status; move it to in_flight, mismatch or failed", field, status)
			case taken && other != list.field:
				return fmt.Errorf("%s: %d is also under %s; remove it from both if it can mean both", field, status, other)
			case n < 2:
				success[status] = list.field
			}
		}
	}

	c := t.Contract
	_, known := contract.FindProfile(c.Profile)
	switch {
	case c.Exact && (c.Profile != "adr0138" || c.stated()):
		return errors.New("contract.exact: true goes with profile adr0138 and no other field of contract; leave one of them out")
	case c.onlyRefusesReplays():
		if err := c.rows()[contract.Repeated].validate(contract.Repeated); err != nil {
			return fmt.Errorf("contract.%s.%w", contract.Repeated, err)
		}
		return nil
	case c.Profile == "" && c.stated():
		return fmt.Errorf("contract.profile: missing; write one of %s", strings.Join(contract.ProfileNames(), ", "))
	case c.Profile == "":
		return nil
	case !known:
		return fmt.Errorf("contract.profile: %q is unknown; write one of %s", c.Profile, strings.Join(contract.ProfileNames(), ", "))
	case t.Answers.stated():
		return errors.New("answers: contract.profile says what answers mean; leave one of the two out")
	}
	rows := c.rows()
	for _, situation := range contract.Situations {
		if err := rows[situation].validate(situation); err != nil {
			return fmt.Errorf("contract.%s.%w", situation, err)
		}
	}
	if marker := c.Replay.Marker; marker != "" && marker != noMarker {
		header, value, found := strings.Cut(marker, ":")
		if !found || !headerName.MatchString(header) || strings.TrimSpace(value) == "" || strings.ContainsAny(value, "\r\n\x00") {
			return fmt.Errorf("contract.replay.marker: %q is no header with its value; write one such as \"Idempotency-Replayed: true\", or none", marker)
		}
	}
	return nil
}

func (r Row) validate(s contract.Situation) error {
	var words []string
	for _, does := range s.Choices() {
		words = append(words, string(does))
	}
	words = append(words, anything)
	if r.Does != "" && !slices.Contains(words, r.Does) {
		return fmt.Errorf("does: %q is not possible here; write one of %s", r.Does, strings.Join(words, ", "))
	}
	for i, status := range r.Status {
		if status < 200 || status > 599 {
			return fmt.Errorf("status[%d]: %d is no status of an answer; write one from 200 to 599", i, status)
		}
		if r.Does == string(contract.Refuses) && status < 400 {
			return fmt.Errorf("status[%d]: %d is not a refusal; write a status from 400, or change does", i, status)
		}
	}
	return nil
}
