package pgstore

import (
	"context"
	_ "embed"
	"fmt"
	"maps"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/notify"
)

//go:embed capture_notify.sql
var replaceNotifySQL string

// restoreNotifySQL leaves the replacement where something depends on it. It then works without the log.
const restoreNotifySQL = `DO $$ BEGIN
	DROP FUNCTION pg_catalog.pg_notify(text, text);
	ALTER FUNCTION pg_catalog.` + notify.Builtin + `(text, text) RENAME TO pg_notify;
EXCEPTION WHEN dependent_objects_still_exist THEN NULL;
END $$`

// storedSQL lists the code in the database that may notify. Lower ids belong to PostgreSQL itself.
const storedSQL = `SELECT code FROM (
	SELECT pg_get_functiondef(oid) FROM pg_proc WHERE oid >= 16384 AND prokind IN ('f', 'p') AND proname <> 'pg_notify'
		AND prolang NOT IN (SELECT oid FROM pg_language WHERE lanname IN ('c', 'internal'))
		AND (prosrc = '' OR prosrc ILIKE '%notify%')
	UNION ALL SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE oid >= 16384 AND ev_action::text ~ 'NOTIFY|:funcid 3036 '
) AS stored (code)`

// ownChannel carries the messages of read-only transactions.
const ownChannel = "idemstorm_capture"

// notifications are those of one database. Calls of pg_notify are in the log. The statement NOTIFY runs no code of
// ours, so the capture listens on the channels that such statements name.
type notifications struct {
	logged   bool // pg_notify was replaced
	channels map[string]bool
	heard    []*pgconn.Notification // and not yet returned
	// surplus counts how much more often a message was logged than heard. On a channel that is listened on, a call of
	// pg_notify shows in both ways, perhaps at different reads.
	surplus map[pgconn.Notification]int
}

func (d *postgresDatabase) installNotify(ctx context.Context) error {
	if d.log.follows { // by a superuser, in a database of the run
		sql := strings.NewReplacer("BUILTIN", notify.Builtin, "CHANNEL", ownChannel).Replace(replaceNotifySQL)
		if err := d.execute(ctx, capture.LongPatience, d.own(sql)); err != nil {
			return fmt.Errorf("follow pg_notify: %w", err)
		}
		d.notifications.logged = true
	}
	rows, _ := d.conn.Query(ctx, storedSQL)
	stored, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return fmt.Errorf("find NOTIFY in functions and rules: %w", err)
	}
	uses := d.uses.Seen()
	for _, code := range stored {
		uses = append(uses, notify.Find(code)...)
	}
	return d.listen(ctx, uses)
}

// listen makes sure that the notifications of some uses are seen. It fails if the connection has ended.
func (d *postgresDatabase) listen(ctx context.Context, uses []notify.Use) error {
	n, added := &d.notifications, map[string]bool{}
	for _, use := range uses {
		switch channel := cutName(use.Channel); {
		case use.Call && n.logged, n.channels[channel]:
		case channel == "" && use.Call:
			d.unseen("the messages of pg_notify on a channel whose name is computed, because the database user is no superuser")
		case channel == "" || len(n.channels)+len(added) >= notify.MostChannels:
			d.unseen("the messages of NOTIFY on a channel whose name is computed; those of pg_notify are captured")
		default:
			added[channel] = true
		}
	}
	if _, err := d.conn.Exec(ctx, listenSQL(added)); err != nil {
		return fmt.Errorf("listen for notifications: %w", err)
	}
	maps.Copy(n.channels, added)
	return nil
}

// cutName shortens a name as PostgreSQL does.
func cutName(name string) string {
	const longest = 63
	return strings.ToValidUTF8(name[:min(len(name), longest)], "")
}

func listenSQL(channels map[string]bool) string {
	var sql strings.Builder
	sql.WriteString("LISTEN " + ownChannel)
	for channel := range channels {
		sql.WriteString("; LISTEN " + pgx.Identifier{channel}.Sanitize())
	}
	return sql.String()
}

// listenAgain belongs to a new connection.
func (d *postgresDatabase) listenAgain(ctx context.Context) error {
	n := &d.notifications
	if n.channels == nil {
		n.channels, n.surplus = map[string]bool{}, map[pgconn.Notification]int{}
	} else if len(n.channels) > 0 {
		d.unseen("the messages of NOTIFY statements right after PostgreSQL had ended its connections")
	}
	_, err := d.conn.Exec(ctx, listenSQL(n.channels))
	return err
}

// appendLogged adds a call of pg_notify, unless it was heard before.
func (n *notifications) appendLogged(changes []effect.Change, tx string, m pgconn.Notification) []effect.Change {
	if n.channels[m.Channel] && !n.isFirst(m, 1) {
		return changes
	}
	return append(changes, capture.Message("NOTIFY "+m.Channel, tx, m.Payload))
}

// appendHeard adds what was heard, unless it was logged before.
func (n *notifications) appendHeard(changes []effect.Change) []effect.Change {
	for _, m := range n.heard {
		if m.Channel == ownChannel {
			m.Channel, m.Payload, _ = strings.Cut(m.Payload, "\x01")
			changes = n.appendLogged(changes, "", *m)
		} else if n.isFirst(*m, -1) {
			changes = append(changes, capture.Message("NOTIFY "+m.Channel, "", m.Payload))
		}
	}
	n.heard = nil
	return changes
}

// isFirst notes that a message has shown in one way, and reports whether it has not shown in the other before.
func (n *notifications) isFirst(m pgconn.Notification, way int) bool {
	before := n.surplus[m]
	if n.surplus[m] += way; n.surplus[m] == 0 {
		delete(n.surplus, m)
	}
	return before*way >= 0
}
