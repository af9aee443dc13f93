package evidence

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// These bounds apply to everything that is read over HTTP. At the end of a run a server may hang.
const (
	fetchWithin  = 30 * time.Second
	fetchLimit   = 1 << 30  // bytes
	inflateLimit = 64 << 20 // bytes of a compressed answer, which costs its sender almost nothing
)

// FromProvider reads the payment provider's ledger: GET base/v1/charges, a JSON array. An empty ledger is an empty slice.
func FromProvider(ctx context.Context, base string) ([]Charge, error) {
	body, err := fetch(ctx, strings.TrimSuffix(base, "/")+"/v1/charges")
	if err != nil {
		return nil, fmt.Errorf("read the provider's ledger: %w", err)
	}
	var lines []ledgerLine
	if err := json.Unmarshal(body, &lines); err != nil {
		return nil, fmt.Errorf("read the provider's ledger: %w", err)
	}
	charges := make([]Charge, 0, len(lines))
	for _, l := range lines {
		charges = append(charges, Charge{
			ID: string(l.ID), Key: l.Key, User: l.User.number(), AmountCents: l.AmountCents, Operation: l.Operation.number(),
		})
	}
	return charges, nil
}

// ledgerLine is a charge as the provider writes it. Ids are strings or numbers, as in the request for the charge.
type ledgerLine struct {
	ID          textOrNumber `json:"id"`
	Key         string       `json:"key"`
	User        textOrNumber `json:"user_id"`
	AmountCents int64        `json:"amount_cents"`
	Operation   textOrNumber `json:"operation_id"`
}

// textOrNumber is the text of a JSON string or number.
type textOrNumber string

// UnmarshalJSON accepts a string, a number or null.
func (l *textOrNumber) UnmarshalJSON(b []byte) error {
	if bytes.Equal(b, []byte("null")) {
		return nil
	}
	if len(b) > 0 && b[0] == '"' {
		return json.Unmarshal(b, (*string)(l))
	}
	var n json.Number
	if err := json.Unmarshal(b, &n); err != nil {
		return err
	}
	*l = textOrNumber(n)
	return nil
}

// number returns the id as a number, 0 if it is none, such as another client's trace id.
func (l textOrNumber) number() int64 {
	n, err := strconv.ParseInt(string(l), 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// fetch reads a URL. The optional functions set headers.
func fetch(ctx context.Context, url string, set ...func(http.Header)) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchWithin)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	for _, headers := range set {
		headers(req.Header)
	}
	req.Close = true // each address is read once, so an idle connection would be of no use
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	limit := fetchLimit
	if res.Uncompressed {
		limit = inflateLimit
	}
	body, err := io.ReadAll(io.LimitReader(res.Body, int64(limit)+1))
	if len(body) > limit {
		return nil, fmt.Errorf("GET %s: the answer is larger than the limit of %d MiB; list only the executions of the test", url, limit>>20)
	}
	if err != nil {
		return nil, fmt.Errorf("GET %s: %w", url, err)
	}
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s", url, res.Status)
	}
	return body, nil
}
