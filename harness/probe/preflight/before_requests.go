package preflight

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file has the steps of the check that send no request.

// checkAddress checks that a running service listens.
func (c *targetCheck) checkAddress(ctx context.Context) error {
	if doubt := c.Bed.SchemaDoubt(); doubt != "" {
		c.say(CheckNote{Unjudged, "not checked: the migrations: " + doubt})
	}
	if c.Target.Consumes() {
		c.addSuccess("start: %s of %s, reading %s", service.Processes(len(c.Bed.Replicas)), strings.Join(c.Target.Start.Command, " "), c.Target.Message.Queue)
		return nil
	}
	if !c.Target.Running() {
		c.addSuccess("start: %s of %s ready on %s", service.Processes(len(c.Bed.Replicas)), strings.Join(c.Target.Start.Command, " "), strings.Join(c.Bed.URLs(), ", "))
		c.addNetwork()
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, service.AskWithin)
	defer cancel()
	for n, base := range c.Bed.URLs() {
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
func (c *targetCheck) readAlways(ctx context.Context) (err error) {
	if c.live.Always, err = service.ReadAlwaysAtStart(ctx, c.Bed.EvidenceDSN(), c.Target); err != nil {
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
	counts, _, err := c.CountExecutions(ctx, c.endpoint, c.Target.Key.NewKey(), false)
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
