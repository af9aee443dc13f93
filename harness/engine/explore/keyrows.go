package explore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// keyRows are the rows that name one key: as evidence for the checks, and as text for people.
type keyRows struct {
	set  evidence.Set
	text []schedule.Row
}

// ownRows stands for the table of rows that the evidence of a target file has returned.
const ownRows = "evidence.executions"

// oneKeySQL restricts one of the target's queries to a key, so that a schedule reads only its own rows. JSON gives all column types one form.
const oneKeySQL = `SELECT to_jsonb(found)::text FROM (%s) AS found WHERE found.key = $1`

// readKey reads all rows of a key in one round trip. Evidence without a query stays nil, which means unknown; evidence without rows is empty.
func readKey(ctx context.Context, conn *pgx.Conn, q evidence.Queries, key string) (keyRows, error) {
	out := keyRows{set: evidence.Set{Schema: evidence.Schema}}
	batch := &pgx.Batch{}
	read := func(table, sql string, add func(row)) {
		batch.Queue(fmt.Sprintf(oneKeySQL, sql), key).Query(func(rows pgx.Rows) error {
			for rows.Next() {
				var object string
				if err := rows.Scan(&object); err != nil {
					return err
				}
				r, err := parseRow(object)
				if err != nil {
					return fmt.Errorf("%s row: %w", table, err)
				}
				add(r)
				shown := table
				if r["row"] != "" { // of a service of its own, whose executions may be anything
					shown = ownRows
				}
				out.text = append(out.text, schedule.Row{Table: shown, Text: r.String()})
			}
			return rows.Err()
		})
	}
	set := &out.set
	if q.Orders != "" {
		set.Orders = []evidence.Order{}
		read("order", q.Orders, func(r row) { set.Orders = append(set.Orders, r.order()) })
	}
	if q.Audits != "" {
		set.Audits = []evidence.Audit{}
		read("audit", q.Audits, func(r row) { set.Audits = append(set.Audits, r.audit()) })
	}
	if q.Replays != "" {
		set.Replays = []evidence.Audit{}
		read("replay audit", q.Replays, func(r row) { set.Replays = append(set.Replays, r.audit()) })
	}
	if q.Records != "" {
		set.Records = []evidence.Record{}
		read("record", q.Records, func(r row) { set.Records = append(set.Records, r.record()) })
	}
	if err := conn.SendBatch(ctx, batch).Close(); err != nil {
		return out, fmt.Errorf("read the rows of key %s: %w", key, err)
	}
	return out, nil
}

// addCharges adds the provider's charges for the key of a case. A service may put the user before the key that it passes on.
func (k *keyRows) addCharges(ctx context.Context, provider string, c Case) error {
	ledger, err := evidence.FromProvider(ctx, provider)
	if err != nil {
		return err
	}
	k.set.Charges = []evidence.Charge{}
	for _, charge := range ledger {
		if strings.Contains(charge.Key, c.Key) {
			k.text = append(k.text, schedule.Row{Table: "charge", Text: fmt.Sprintf("id %s, key %s, amount_cents %d", charge.ID, charge.Key, charge.AmountCents)})
			charge.Key, charge.User = c.Key, c.User
			k.set.Charges = append(k.set.Charges, charge)
		}
	}
	return nil
}

// row is one row as text, by column; a missing or NULL column is empty.
type row map[string]string

func parseRow(object string) (row, error) {
	if !json.Valid([]byte(object)) {
		return nil, errors.New("it is no JSON")
	}
	out := row{}
	for name, value := range delta.Read([]byte(object)).Members {
		if !value.IsNull() {
			out[name] = value.String()
		}
	}
	return out, nil
}

// shownColumns are the columns that a counterexample shows. The others are equal in all rows, or random.
var shownColumns = []string{"id", "status", "symbol", "side", "quantity", "amount_cents", "action", "code", "row"}

func (r row) String() string {
	var parts []string
	for _, name := range shownColumns {
		if r[name] != "" {
			parts = append(parts, name+" "+r[name])
		}
	}
	return strings.Join(parts, ", ")
}

func (r row) number(name string) int64 {
	n, _ := strconv.ParseInt(r[name], 10, 64) // 0 means unknown
	return n
}

func (r row) order() evidence.Order {
	var columns map[string]string
	if r["row"] != "" {
		columns = map[string]string{"row": r["row"]}
	}
	return evidence.Order{
		Columns: columns,
		ID:      r["id"], Execution: r["execution"], Leg: int(r.number("leg")), User: r.number("user"), Endpoint: r["endpoint"], Key: r["key"],
		Operation: r.number("operation"), Symbol: r["symbol"], Side: r["side"], Quantity: r.number("quantity"),
		AmountCents: r.number("amount_cents"), Status: r["status"], At: r["at"],
	}
}

func (r row) audit() evidence.Audit {
	return evidence.Audit{
		ID: r["id"], Execution: r["execution"], User: r.number("user"), Endpoint: r["endpoint"], Key: r["key"],
		Operation: r.number("operation"), Action: r["action"], Hash: r["hash"], Code: int(r.number("code")), At: r["at"],
	}
}

func (r row) record() evidence.Record {
	return evidence.Record{
		ID: r["id"], Key: r["key"], User: r.number("user"), Endpoint: r["endpoint"], Hash: r["hash"], Status: r["status"],
		Code: int(r.number("code")), Body: r["body"],
		CreatedUS: r.number("created_us"), LockedUS: r.number("locked_us"), ExpiresUS: r.number("expires_us"),
	}
}
