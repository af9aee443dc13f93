package preflight

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/answerlimit"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file says why a first request did not get through. It only words a failure of the check, and decides nothing.

// explain returns the failure of the check, or an error if the request got no answer.
func (c *targetCheck) explain(ctx context.Context, r *refusal) (why string, _ error) {
	switch _, worksOnce := r.refusedStep(); {
	case r.servesTLS:
		return "start.tls: the service serves HTTPS; write start: {tls: true}", nil
	case worksOnce:
		return "", fmt.Errorf("%w. It has worked for another key%s%s", r.err, c.adviseOnce(), r.quotes())
	case r.inSetup:
		return "", fmt.Errorf("%w%s%s", r.err, r.seedProposal()+r.dataProposal(), r.quotes())
	case errors.Is(r.err, answerlimit.Err):
		return fmt.Sprintf("request: %v", r.err), nil
	case errors.Is(r.err, target.ErrMisfit):
		return "", r.err
	case r.err != nil && c.Target.Consumes():
		return "", service.Unsettled(c.Target, r.err)
	case r.err != nil && !c.Target.Running():
		whole := service.MarkLogs(c.Bed) // it may have failed before the request
		for i := range whole {
			whole[i].Offset = 0
		}
		r.logged = whole.LastError()
		return "", fmt.Errorf("%w: %s: start.command: the service has opened its port, but does not answer: %w%s", testbed.ErrUnreachable, c.Target.File(), r.err, r.quotes())
	case r.err != nil:
		return "", fmt.Errorf("%w: %s: %s does not answer: %w; start the service, or correct url", testbed.ErrUnreachable, c.Target.File(), r.base, r.err)
	case c.acceptsUnquotedKeys(ctx, r.base):
		return "key.format: the service refuses a key in quotation marks, and takes one without them; write key: {format: uuid4}", nil
	}
	return c.withSurroundings(r, r.diagnosis()) + r.mayHaveRun() + r.seedProposal() + r.dataProposal() + r.quotes(), nil
}

// diagnosis names the field to correct, if more is known about a refusal than its status.
func (r *refusal) diagnosis() string {
	a := r.answer
	why := a.Refusal(r.target)
	switch fields, signatures, sure := r.recordedSignature(); {
	case r.target.Consumes() || a.Status < http.StatusBadRequest:
		return why
	case r.afterSuccess && !r.mayRepeatValue():
		return why + ". The same request succeeded under another key. If the service simulates failures, switch that off"
	case r.afterSuccess:
		return why + ". The same request succeeded under another key. If it names something that can be used only once, " +
			"such as a seat or an order number, write {{unique}} in that value, or let setup create one for each key"
	case sure, fields != "" && (a.Status == http.StatusUnauthorized || a.Status == http.StatusForbidden || mentionsSignature.Match(a.Body)):
		return fmt.Sprintf("webhook: the service refused the request: %s; a recorded signature fits no other body, so remove the header %s, "+
			"set WEBHOOK_SECRET to the service's secret, and write webhook: "+fields, a, signatures[0], "${WEBHOOK_SECRET}")
	case r.missing.Table == "" || r.missing.Empty != "":
		return why
	}
	found := fmt.Sprintf("the request found no row in %s. If it needs one, write reset: {drafted: true, sql: %q}",
		r.missing.Table, strings.Join(r.missing.Statements, " "))
	if a.Status == http.StatusNotFound {
		return fmt.Sprintf("reset: the service answered %s; %s. Otherwise check request.method and request.path", a, found)
	}
	return why + ". Also, " + found
}

var mentionsSignature = regexp.MustCompile(`(?i)signat|hmac`)

// withSurroundings adds to a diagnosis, or replaces it, if the schema, a call or a connection explains an answer.
func (c *targetCheck) withSurroundings(r *refusal, why string) string {
	a := r.answer
	if c.tableless && (a.Status >= http.StatusInternalServerError || r.storeError != "") {
		why = fmt.Sprintf("schema: the service failed: %s; its database lacks the tables. Write schema with the file or the command "+
			"that creates them, or add --schema FILE or --migrate COMMAND to the curl line", a)
	}
	if doubt := c.Bed.SchemaDoubt(); doubt != "" && a.Status >= http.StatusInternalServerError {
		why = fmt.Sprintf("schema: the service failed: %s; %s", a, doubt)
	}
	if trouble, sure := c.Bed.CallTrouble(); sure {
		why = fmt.Sprintf("calls: the service failed: %s; %s", a, trouble)
	} else if r.gotInventedAnswer { // the likeliest cause comes first
		why = fmt.Sprintf("calls: the service failed: %s; %s. Otherwise: %s", a, trouble, why)
	} else if trouble != "" {
		why += ". Also, " + trouble
	}
	if lacks, _ := c.Bed.Attached().Unsupported(); lacks != "" {
		why += ". Also, " + lacks
	}
	if refusals := c.Bed.Guard().Refusals(); refusals != "" {
		why += ". " + refusals
	}
	return why
}

// hasRun is a further sentence about a request that does no work in a copy of the user's data.
const hasRun = ". It may have run already in your data, and no new key makes it run again. If so, name a row that it has not used yet"

func (r *refusal) mayHaveRun() string {
	if len(r.target.Data) == 0 || r.afterSuccess || r.answer.Status/100 != 4 || r.answer.Status == http.StatusUnauthorized {
		return ""
	}
	return hasRun
}

// quotes are further sentences with the words of the database and of the log; "" for none.
func (r *refusal) quotes() (text string) {
	hide := r.target.Redactor().Text // before a secret is cut in two
	if r.storeError != "" {
		text += ". The database answered: " + r.storeError
	}
	if r.failedSQL != "" {
		text += ", in: " + shortStatement(hide(r.failedSQL))
	}
	if r.logged != "" {
		const most = 200
		text += fmt.Sprintf(". The log says: %.*s", most, strings.Join(strings.Fields(hide(r.logged)), " "))
	}
	return text
}

// seedProposal is a further sentence about a seed of the project that the request may need; "" for none.
func (r *refusal) seedProposal() string {
	for _, seed := range r.seeds() {
		if seed.Command != "" {
			return fmt.Sprintf(". The project has a seed: to run it, write reset: {command: %q}, or add --seed-with %[1]q to the curl line", seed.Command)
		}
	}
	return ""
}
