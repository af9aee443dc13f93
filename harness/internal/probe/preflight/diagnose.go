package preflight

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/probe/service"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// This file says why a first request did not get through. It only words a failure of the check, and decides nothing.

const diagnoseWithin = 3 * time.Second

const plainHTTPOnly = "start.command: the service serves HTTPS, and the test speaks plain HTTP to a service that it starts; " +
	"start it without TLS, as behind a proxy"

// servesTLS reports whether a service that the test has started completes a TLS handshake.
func (c *targetCheck) servesTLS(ctx context.Context, base string) bool {
	u, err := url.Parse(base)
	if err != nil || u.Scheme != "http" || c.Target.Running() || c.Target.Consumes() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, diagnoseWithin)
	defer cancel()
	dialer := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}} // nothing is sent on the connection
	conn, err := dialer.DialContext(ctx, "tcp", u.Host)
	if err == nil {
		_ = conn.Close()
	}
	return err == nil
}

// diagnose adds to why, or replaces it, if more is known about a refusal than its status. began is when the request was
// sent, and afterSuccess tells that the same request has succeeded under another key.
func (c *targetCheck) diagnose(ctx context.Context, why, base string, a service.Answer, began time.Time, afterSuccess bool) string {
	switch {
	case c.Target.Consumes() || a.Status < http.StatusBadRequest:
		return why
	case afterSuccess:
		return why + ". The same request succeeded under another key. If it names something that can be used only once, " +
			"such as a seat or an order number, write {{unique}} in that value"
	case a.Status == http.StatusBadRequest && c.servesTLS(ctx, base):
		return plainHTTPOnly
	case !c.Target.Webhook.Active() && hasHeader(c.Target.Request.Headers, "Stripe-Signature"):
		return fmt.Sprintf("webhook: the service refused the request: %s; a recorded signature fits no other event, so remove "+
			"the header Stripe-Signature, and write webhook: {sender: stripe, secret: \"${STRIPE_WEBHOOK_SECRET}\"}", a)
	}
	var sent []string
	for _, s := range c.statements.Between(began, time.Now()) {
		sent = append(sent, s.SQL)
	}
	database := store.As[store.Drafter](c.Bed.SQLStore())
	if database == nil {
		return why
	}
	ctx, cancel := context.WithTimeout(ctx, diagnoseWithin)
	defer cancel()
	table, insert := database.EmptyTable(ctx, tablesRead(sent))
	if table == "" {
		return why
	}
	found := fmt.Sprintf("the request found no row in %s, which is empty. If it needs one, write reset: {sql: %q}", table, insert)
	if a.Status == http.StatusNotFound {
		return fmt.Sprintf("reset: the service answered %s; %s. Otherwise check request.method and request.path", a, found)
	}
	return why + ". Also, " + found
}

func hasHeader[V any](headers map[string]V, wanted string) bool {
	for name := range headers {
		if strings.EqualFold(name, wanted) {
			return true
		}
	}
	return false
}

// readsTable may also match what is no table. The database sorts that out.
var readsTable = regexp.MustCompile("(?i)\\b(?:from|join|update)\\s+((?:(?:\\w+|\"[^\"]+\")\\.)?(?:\\w+|\"[^\"]+\"))")

// tablesRead lists the tables in which some statements look for rows, those of the last statement first.
func tablesRead(statements []string) (tables []string) {
	const most = 20
	for _, sql := range slices.Backward(statements) {
		for _, m := range readsTable.FindAllStringSubmatch(sql, most) {
			if !slices.Contains(tables, m[1]) && len(tables) < most {
				tables = append(tables, m[1])
			}
		}
	}
	return tables
}
