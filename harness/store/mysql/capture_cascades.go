package mysqlstore

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// The binary log lacks what foreign keys do to the rows that refer to a deleted or renamed one. The capture keeps a
// copy of such rows, and does to them what InnoDB has done.

// foreignKey is one that writes to its own table.
type foreignKey struct {
	name, parent       string
	columns, refers    []string
	onUpdate, onDelete string // CASCADE, SET NULL, or a rule that writes nothing
}

func (k foreignKey) equal(other foreignKey) bool {
	return k.parent == other.parent && k.onUpdate == other.onUpdate && k.onDelete == other.onDelete &&
		slices.Equal(k.columns, other.columns) && slices.Equal(k.refers, other.refers)
}

// cascade is a foreign key with the rows of its table.
type cascade struct {
	foreignKey
	table capture.Table
	rows  map[string]capture.RowSet // by the values of the key
}

// listForeignKeys gives the tables their foreign keys that write.
func (s *mysqlServer) listForeignKeys(ctx context.Context, tables map[string]*mysqlTable) error {
	rules := map[[2]string][2]string{}
	err := eachRow(ctx, s.db, `SELECT constraint_schema, table_name, constraint_name, update_rule, delete_rule
		FROM information_schema.referential_constraints
		WHERE (update_rule IN ('CASCADE', 'SET NULL') OR delete_rule IN ('CASCADE', 'SET NULL')) AND `+s.scope("constraint_schema"),
		func(v []string) error {
			rules[[2]string{s.tableName(v[0], v[1]), v[2]}] = [2]string{v[3], v[4]}
			return nil
		})
	if err != nil || len(rules) == 0 {
		return err
	}
	return eachRow(ctx, s.db, `SELECT table_schema, table_name, constraint_name, column_name,
		referenced_table_schema, referenced_table_name, referenced_column_name FROM information_schema.key_column_usage
		WHERE referenced_table_name IS NOT NULL AND `+s.scope("table_schema")+` ORDER BY 1, 2, 3, ordinal_position`,
		func(v []string) error {
			name := s.tableName(v[0], v[1])
			t := tables[name]
			rule, writes := rules[[2]string{name, v[2]}]
			if t == nil || !writes {
				return nil
			}
			if n := len(t.cascades); n == 0 || t.cascades[n-1].name != v[2] {
				key := foreignKey{name: v[2], parent: s.tableName(v[4], v[5]), onUpdate: rule[0], onDelete: rule[1]}
				t.cascades = append(t.cascades, &cascade{key, t.Table, map[string]capture.RowSet{}})
			}
			c := t.cascades[len(t.cascades)-1]
			c.columns, c.refers = append(c.columns, v[3]), append(c.refers, v[6])
			return nil
		})
}

// followCascades reads the rows of the tables with such keys, unless it has them from the log.
func (s *mysqlServer) followCascades(ctx context.Context, tables map[string]*mysqlTable) error {
	if err := s.listForeignKeys(ctx, tables); err != nil {
		return err
	}
	referring := map[string][]*cascade{}
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		t, known := tables[name], s.tables[name]
		same := func(a, b *cascade) bool { return a.equal(b.foreignKey) }
		switch {
		case len(t.cascades) == 0 || t.rows != nil: // a comparison shows all
			t.cascades = nil
		case known != nil && slices.Equal(known.columns, t.columns) && slices.EqualFunc(known.cascades, t.cascades, same):
			t.cascades = known.cascades
		default:
			rows, err := t.readRows(ctx, s.db)
			if err != nil {
				return err
			}
			for _, row := range rows.Without(nil) {
				t.keep(nil, row)
			}
		}
		for _, c := range t.cascades {
			referring[c.parent] = append(referring[c.parent], c)
		}
	}
	s.referring = referring
	return nil
}

// keep makes a write in the copy of a table. The copy may have it already, if it was read after the log.
func (t *mysqlTable) keep(before, after []byte) {
	for _, c := range t.cascades {
		if key := keyOf(before, c.columns); c.rows[key][string(before)] > 1 {
			c.rows[key][string(before)]--
		} else if delete(c.rows[key], string(before)); len(c.rows[key]) == 0 {
			delete(c.rows, key)
		}
		key := keyOf(after, c.columns)
		if key == "" {
			continue
		}
		if c.rows[key] == nil {
			c.rows[key] = capture.RowSet{}
		}
		if len(t.Key) == 0 || c.rows[key][string(after)] == 0 {
			c.rows[key][string(after)]++
		}
	}
}

func membersOf(row []byte) (members map[string]json.RawMessage) {
	_ = json.Unmarshal(row, &members) // no row has no members
	return members
}

// keyOf joins the values of some columns. It is "" if one is NULL, because such a key refers to nothing.
func keyOf(row []byte, columns []string) string {
	members := membersOf(row)
	var values []string
	for _, column := range columns {
		value := string(members[column])
		if value == "" || value == "null" {
			return ""
		}
		values = append(values, value)
	}
	return strings.Join(values, ",")
}

// appendWrite adds the changes of a write, and those that foreign keys have made of it.
func (s *mysqlServer) appendWrite(changes []effect.Change, w write) []effect.Change {
	changes = w.table.AppendWrite(changes, w.tx, w.before, w.after)
	if t := s.tables[w.table.Name]; t != nil {
		t.keep(w.before, w.after)
	}
	if w.unchecked {
		return changes
	}
	for _, c := range s.referring[w.table.Name] {
		key := keyOf(w.before, c.refers)
		if key == "" || key == keyOf(w.after, c.refers) {
			continue
		}
		for _, row := range c.rows[key].Without(nil) {
			// An earlier row of this loop may have led to this one.
			if after := c.follow(row, w.after); c.rows[key][string(row)] > 0 && !bytes.Equal(row, after) {
				changes = s.appendWrite(changes, write{table: c.table, tx: w.tx, before: row, after: after})
			}
		}
	}
	return changes
}

// follow returns what becomes of a row when the row that it refers to gets new values, or with nil is deleted.
func (k foreignKey) follow(row, parent []byte) []byte {
	rule := k.onUpdate
	if parent == nil {
		rule = k.onDelete
	}
	switch {
	case rule == "SET NULL":
		parent = nil
	case rule != "CASCADE":
		return row
	case parent == nil:
		return nil
	}
	members, values := membersOf(row), membersOf(parent)
	for i, column := range k.columns {
		members[column] = values[k.refers[i]]
	}
	after, _ := json.Marshal(members) // they were JSON before
	return after
}
