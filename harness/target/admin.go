package target

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

const adminWithin = 5 * time.Second

// CanSetFlags says whether flags can be changed while the server runs.
func (t Target) CanSetFlags() bool { return t.Admin.Flags != "" }

// CanSetClock says whether the server's clock can be changed while it runs.
func (t Target) CanSetClock() bool { return t.Admin.Clock != "" }

// SetFlag changes a flag of this server process.
func (r *Replica) SetFlag(ctx context.Context, name string, value bool) error {
	return r.put(ctx, r.target.Admin.Flags, map[string]bool{name: value})
}

// SetClock makes the clock of this server process wrong by an offset such as "5s".
func (r *Replica) SetClock(ctx context.Context, offset string) error {
	return r.put(ctx, r.target.Admin.Clock, map[string]string{"offset": offset})
}

func (r *Replica) put(ctx context.Context, path string, body any) error {
	ctx, cancel := context.WithTimeout(ctx, adminWithin)
	defer cancel()
	data, err := json.Marshal(body)
	if err != nil {
		return fmt.Errorf("set %s of replica %d: %w", path, r.Number, err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, r.URL()+path, bytes.NewReader(data))
	if err != nil {
		return fmt.Errorf("set %s of replica %d: %w", path, r.Number, err)
	}
	fields, err := r.addresses.fields("", r.Number)
	if err != nil {
		return err
	}
	for name, value := range r.target.Admin.Headers {
		req.Header.Set(name, fillAddresses(value, fields))
	}
	req.Close = true // one request in a whole run needs no connection to keep
	resp, err := seal.Client.Do(req)
	if err != nil {
		return fmt.Errorf("set %s of replica %d: %w", path, r.Number, err)
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("set %s of replica %d: it answered %s", path, r.Number, resp.Status)
	}
	return nil
}
