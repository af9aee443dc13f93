package preflight

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/sandbox/launch"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// repairs lists what is tried after a refusal, in this order. Each function offers alternatives, or nothing.
var repairs = []func(*refusal) []Repair{
	alwaysSendKey, speakTLS, awaitAnswers, setUpOnce, followRedirect, acceptRedirect, sign, loadSeed, addRows, varyValue, giveMessageID,
}

// addLine is a repair that adds to a field.
func addLine(why, field, value string) Repair {
	fix := result.Fix{Field: field, Value: value}
	return Repair{Why: why, Line: fix.Line(), edit: adding(fix)}
}

func speakTLS(r *refusal) []Repair {
	if !r.servesTLS {
		return nil
	}
	return []Repair{addLine("The service serves HTTPS.", "start", "{tls: true}")}
}

func awaitAnswers(r *refusal) []Repair {
	if !r.wasLoading {
		return nil
	}
	return []Repair{addLine("The service opens its port before it answers.", "start", "{ready: "+launch.ReadyByAnswer+"}")}
}

// refusedStep is the setup request that was refused after it had worked for another key.
func (r *refusal) refusedStep() (place int, found bool) {
	var refused interface{ SetupStep() int }
	if !r.afterSuccess || !errors.As(r.err, &refused) {
		return 0, false
	}
	return refused.SetupStep(), true
}

// setUpOnce sends a setup request once for all keys. So it does with the earlier ones, whose values it may use.
func setUpOnce(r *refusal) []Repair {
	last, found := r.refusedStep()
	if !found {
		return nil
	}
	return []Repair{onceUpTo(r.target, last)}
}

// SettingUpOnce is the repair for a rate limit that has refused a setup request. If the request then works only
// once, the next check lets the data go back. The result is nil without a setup for each key.
func SettingUpOnce(t target.Target) []Repair {
	steps := t.Steps(target.SetupForKey)
	if len(steps) == 0 {
		return nil
	}
	once, _ := AsWritten(t).with(onceUpTo(t, steps[len(steps)-1]))
	return once.Repairs
}

func onceUpTo(t target.Target, last int) Repair {
	var edits []edit
	for _, place := range t.Steps(target.SetupForKey) {
		if place > last {
			break
		}
		forRun := func(t target.Target) bool { return t.Setup[place].For == target.SetupForRun }
		if t.Setup[place].For != "" {
			edits = append(edits, replacing(`for: *key`, forRun, "for: run"))
		} else {
			edits = append(edits, replacing(`( *)(- )?request:`, forRun, "$1${2}for: run\n$1  request:", "$1${2}for: run, request:"))
		}
	}
	step := t.Setup[last].Request
	return Repair{
		Why: fmt.Sprintf("The setup request to %s does not work for each key.", step.Path), Line: "for: run", edit: inTurn(edits...), proof: doesTheSame,
	}
}

// redirect is the page to which the service has sent the request; nil for other answers.
func (r *refusal) redirect() *url.URL {
	for _, line := range r.answer.Received.Headers {
		if location, is := strings.CutPrefix(line, "Location: "); is && r.answer.Status/100 == 3 {
			page, _ := url.Parse(location)
			return page
		}
	}
	return nil
}

// followRedirect takes another spelling of the path, such as one with a slash at its end. It never takes another host.
func followRedirect(r *refusal) []Repair {
	old, _, _ := strings.Cut(r.target.Request.Path, "?")
	page := r.redirect()
	if page == nil || page.Path == old || !strings.EqualFold(path.Base(page.Path), path.Base(old)) {
		return nil
	}
	wanted := page.EscapedPath() + strings.TrimPrefix(r.target.Request.Path, old)
	return []Repair{{
		Why: fmt.Sprintf("The service redirects %s to %s.", old, page.Path), Line: "path: " + wanted, proof: doesTheSame,
		edit: replacing(regexp.QuoteMeta(old), func(t target.Target) bool { return t.Request.Path == wanted }, literal(page.EscapedPath())),
	}}
}

func acceptRedirect(r *refusal) []Repair {
	if r.redirect() == nil {
		return nil
	}
	meanings := r.target.StatedContract().Meanings
	repair := addLine("The service executes the request, and answers with a redirect.",
		"answers", meanings.Declaration(r.answer.Received, "success"))
	repair.proof = savesItsKey
	return []Repair{repair}
}

// recordedSignature finds a signature that the request has as a fixed header. fields are those of webhook, with %s for
// the secret; "" for none. signatures are its headers, and sure says that they are those of a known sender.
func (r *refusal) recordedSignature() (fields string, signatures []string, sure bool) {
	headers := r.target.Request.Headers
	if r.target.Webhook.Active() || r.answer.Status < http.StatusBadRequest {
		return "", nil, false
	}
	names := slices.Sorted(maps.Keys(headers))
	if signer, signatures := r.target.Webhook.Recognise(names); signer.Sender != "" {
		return "{sender: " + signer.Sender + `, secret: "%s"}`, signatures, true
	}
	for _, name := range names {
		m := digest.FindStringSubmatch(headers[name])
		if m == nil || !namesSignature.MatchString(name) {
			continue
		}
		if form, known := digestForms[len(m[2])]; known {
			return fmt.Sprintf(`{sender: hmac, secret: "%%s", headers: {%s: "%s{{signature}}"}%s}`, name, m[1], form), []string{name}, false
		}
	}
	return "", nil, false
}

var (
	namesSignature = regexp.MustCompile(`(?i)^[\w-]*(sign|hmac)[\w-]*$`)
	// digest matches a signature, after a prefix such as sha256=.
	digest = regexp.MustCompile(`^(\w{1,10}[=,])?([A-Za-z0-9+/]+={0,2})$`)
	// digestForms are the fields of webhook that the length of a signature shows.
	digestForms = map[int]string{
		40: ", hash: sha1", 64: "", 128: ", hash: sha512",
		28: ", hash: sha1, encoding: base64", 44: ", encoding: base64", 88: ", hash: sha512, encoding: base64",
	}
)

// signingSecret matches the variables that may hold the secret of a webhook. The service's answer decides among them.
var signingSecret = regexp.MustCompile(`(?i)(hook|sign|endpoint|hmac).*(secret|key)|secret.*(hook|sign)|^secret(_key)?$`)

// sign replaces a recorded signature, which fits no other event. The file gets the name of the secret, never its value.
func sign(r *refusal) (offers []Repair) {
	fields, signatures, _ := r.recordedSignature()
	if fields == "" {
		return nil
	}
	for _, v := range r.target.Project().Named(signingSecret) {
		repair := addLine("The service checks the signature of a webhook.", "webhook", fmt.Sprintf(fields, "${"+v.Name+"}"))
		var edits []edit
		for _, name := range signatures { // the signer replaces them, but their variables would still have to be set
			isGone := func(t target.Target) bool { return t.Request.Headers[name] == "" }
			edits = append(edits, ifPossible(replacing(`(?m)^ +`+regexp.QuoteMeta(name)+`:.*\n`, isGone, "")))
		}
		if v.Source != project.Environment && v.Source != r.target.EnvFile {
			if r.target.EnvFile != "" {
				continue
			}
			edits = append(edits, adding(result.Fix{Field: "env_file", Value: v.Source}))
			repair.Line += " and env_file: " + v.Source
		}
		repair.edit = inTurn(append(edits, repair.edit)...)
		offers = append(offers, repair)
	}
	return offers
}

const draftedMark = "  drafted: true   # most values are made up; remove this line once the rows are like real ones\n"

// addRows takes the drafted row, unless the file would then hold a secret.
func addRows(r *refusal) []Repair {
	sql, before := strings.Join(r.missing.Statements, "\n"), r.target.Reset.SQL
	if sql == "" || r.lacksValues() || r.target.Redactor().Text(sql) != sql || strings.Contains(before, sql) {
		return nil
	}
	const indent = "    "
	lines := indent + strings.ReplaceAll(sql, "\n", "\n"+indent) + "\n"
	hasRows := func(t target.Target) bool {
		return strings.Count(t.Reset.SQL, "\n") == strings.Count(before+lines, "\n")
	}
	write := appendingSQL(before, sql)
	if before == "" {
		write = replacing(`\n?\z`, hasRows, "\nreset:\n"+draftedMark+"  sql: |\n"+literal(lines))
	} else if !r.target.Reset.Drafted {
		write = inTurn(write, replacing(`(?m)^  sql: \|`, func(t target.Target) bool { return t.Reset.Drafted }, draftedMark+"${0}"))
	}
	why := fmt.Sprintf("The request needs a row in %s.", r.missing.Table)
	if r.missing.Empty != "" {
		why = fmt.Sprintf("The request needs more than 0 in %s.%s.", r.missing.Table, r.missing.Empty)
	}
	return []Repair{{
		Why: why, edit: write, proof: doesTheSame,
		Line: fmt.Sprintf("reset: {drafted: true, sql: %q}", strings.Join(r.missing.Statements, " ")),
	}}
}

var variableReference = regexp.MustCompile(`\$\{(\w+)\}`)

// withReferences writes the variables of a target file in place of their values, such as an API key.
func withReferences(t target.Target, d store.Draft) store.Draft {
	text, _ := specfile.Read(t.File()) // without a file, there are none
	for _, m := range variableReference.FindAllStringSubmatch(string(text), -1) {
		if value := cmp.Or(os.Getenv(m[1]), t.Project().Lookup(m[1])); value != "" {
			for i, sql := range d.Statements {
				d.Statements[i] = strings.ReplaceAll(sql, "'"+value+"'", "'"+m[0]+"'")
			}
		}
	}
	return d
}

func (r *refusal) lacksValues() bool {
	return slices.ContainsFunc(r.missing.Statements, func(sql string) bool { return strings.Contains(sql, store.UnknownValue) })
}

var namesDuplicate = regexp.MustCompile(`(?i)unique|duplicate`)

// mayRepeatValue needs a sign of the cause for a 5xx. If a service fails at random, any new value may seem to help.
func (r *refusal) mayRepeatValue() bool {
	explained := r.storeError != "" || namesDuplicate.MatchString(r.logged+string(r.answer.Body))
	return r.afterSuccess && r.err == nil && (r.answer.Status < http.StatusInternalServerError || explained)
}

// varyValue offers a new value for each key, in one field at a time.
func varyValue(r *refusal) []Repair {
	if !r.mayRepeatValue() {
		return nil
	}
	return generateValues(r.target, "The service takes each %s only once.")
}

// generateValues lists a repair for each fixed value of a request. why has %s for the name of the value.
func generateValues(of target.Target, why string) (offers []Repair) {
	const mostValues = 20
	offer := func(name, old string, fits func(t target.Target, value string) bool) {
		writing := func(value string) edit {
			wanted := func(t target.Target) bool { return fits(t, value) }
			return replacing(regexp.QuoteMeta(old), wanted, literal(value), literal(`"`+value+`"`))
		}
		value := uniqueLike(old)
		r := Repair{Why: fmt.Sprintf(why, name), Line: name + ": " + value, varies: true, proof: doesTheSame, edit: writing(value)}
		if number, err := strconv.Atoi(old); err == nil {
			r.number, r.raise = number, writing(strconv.Itoa(number+1))
		}
		offers = append(offers, r)
	}
	fixed := fixedValues(of)
	for _, f := range fixed[:min(len(fixed), mostValues)] {
		text := textAround(of, f)
		at, _ := f.Offset()
		offer(f.Key, f.Raw, func(t target.Target, value string) bool {
			return textAround(t, f) == text[:at]+value+text[at+len(f.Raw):]
		})
	}
	for _, name := range slices.Sorted(maps.Keys(of.Request.Headers)) {
		if old := of.Request.Headers[name]; of.ManyOperations() != nil && !of.Consumes() && plainID.MatchString(old) && !strings.EqualFold(name, "Host") {
			offer(name, old, func(t target.Target, value string) bool { return t.Request.Headers[name] == value })
		}
	}
	return offers
}

// plainID matches the value of a header that may be an id.
var plainID = regexp.MustCompile(`^[\w.:-]+$`)

var mailAddress = regexp.MustCompile(`^(.+?)((?:@|%40).+)$`)

// uniqueLike is a placeholder for values that look like an example.
func uniqueLike(example string) string {
	const uuidLength, uniqueLength = 36, 12
	switch {
	case strings.Trim(example, "0123456789") == "":
		return "{{number:100000000-999999999}}"
	case len(example) == uuidLength && uuid.Validate(example) == nil:
		return example[:uuidLength-uniqueLength] + "{{unique}}"
	case mailAddress.MatchString(example):
		return mailAddress.ReplaceAllString(example, "$1{{unique}}$2")
	}
	return example + "{{unique}}"
}
