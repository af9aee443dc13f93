package statement

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/sqlc-dev/oliphant/parser"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// read parses SQL by PostgreSQL's grammar. What it refuses, the database refuses too, or it is newer than the parser.
func read(sql string, ts []token) (out []Statement) {
	defer func() {
		if recover() != nil { // a fault of the parser must not end the test
			out = []Statement{{Kind: Other}}
		}
	}()
	if isTooNested(ts) {
		return []Statement{{Kind: Other}}
	}
	text, err := parser.ParseToJSON(sql)
	if err != nil {
		return []Statement{{Kind: Other}}
	}
	var tree struct {
		Statements []struct {
			Statement map[string]any `json:"stmt"`
		} `json:"stmts"`
	}
	if err := json.Unmarshal([]byte(text), &tree); err != nil {
		return []Statement{{Kind: Other}}
	}
	literals := map[int]int{}
	for _, t := range ts {
		if t.kind == textToken || t.kind == numberToken {
			literals[t.at] = len(literals) + 1
		}
	}
	out = []Statement{}
	for _, one := range tree.Statements {
		r := reader{literals: literals}
		for kind, fields := range one.Statement {
			r.statement(kind, fields.(node))
		}
		out = append(out, r.found)
	}
	return out
}

// node is a node of the parse tree: its fields by name. A field whose type is not fixed holds a node with a single field, which names the type.
type node = map[string]any

// typeAndFields returns the type and the fields of a value whose type is not fixed.
func typeAndFields(v any) (kind string, fields node) {
	if n, ok := v.(node); ok && len(n) == 1 {
		for kind, inner := range n {
			if fields, ok := inner.(node); ok && kind[0] >= 'A' && kind[0] <= 'Z' {
				return kind, fields
			}
		}
	}
	return "", nil
}

func list(v any) []any {
	out, _ := v.([]any)
	return out
}

func text(v any) string {
	out, _ := v.(string)
	return out
}

// names reads a list of strings, such as the parts of a function's name.
func names(v any) (out []string) {
	for _, part := range list(v) {
		_, s := typeAndFields(part)
		out = append(out, text(s["sval"]))
	}
	return out
}

// stringLiteral reads a string constant.
func stringLiteral(v any) string {
	_, n := typeAndFields(v)
	value, _ := n["sval"].(node)
	return text(value["sval"])
}

// nameOf is the name by which a query knows a table: its alias, or its own name.
func nameOf(relation node) string {
	if alias, ok := relation["alias"].(node); ok {
		return text(alias["aliasname"])
	}
	return text(relation["relname"])
}

type reader struct {
	found    Statement
	literals map[int]int // numbers of literals, from 1, by their offset
	ctes     []string    // names that WITH clauses have given to queries so far
}

func (r *reader) statement(kind string, n node) {
	switch kind {
	case "SelectStmt", "InsertStmt", "UpdateStmt", "DeleteStmt", "MergeStmt":
		r.found.Kind = Rows
		r.query(kind, n)
	case "TransactionStmt":
		r.transaction(n)
	case "VariableSetStmt":
		r.setting(n)
	case "ListenStmt":
		r.found.Kind, r.found.Listens = Setting, true
	case "VariableShowStmt", "UnlistenStmt", "DeallocateStmt", "ClosePortalStmt", "DiscardStmt":
		r.found.Kind = Setting
	case "DeclareCursorStmt":
		r.statement(typeAndFields(n["query"]))
	case "NotifyStmt":
		r.found.Kind, r.found.Calls = Rows, []Call{{Name: "pg_notify"}}
	case "DoStmt":
		r.found.Calls = []Call{{Name: "do"}}
	case "CallStmt":
		call, _ := n["funccall"].(node)
		r.found.Kind = Rows
		r.call(call)
		r.walk(call["args"])
	case "CreateStmt", "CreateTableAsStmt", "CreateSchemaStmt", "AlterTableStmt", "RenameStmt", "DropStmt", "IndexStmt", "ViewStmt":
		relation, _ := n["relation"].(node)
		r.found.Schema = text(relation["relpersistence"]) != "t" // a temporary table belongs to its session
		if kind == "CreateStmt" && r.found.Schema && isIndependentTable(n) {
			r.found.Kind = Creates
			r.table(relation, schedule.Inserts)
		}
	case "TruncateStmt":
		r.found.Schema = true
		if restart, _ := n["restart_seqs"].(bool); !restart {
			r.found.Kind = Empties
			for _, relation := range list(n["relations"]) {
				_, relation := typeAndFields(relation)
				r.table(relation, schedule.Sees|schedule.Locks|schedule.Deletes|schedule.Claims)
			}
		}
	}
}

// isIndependentTable tells whether a new table uses no other one, as foreign keys, parents and partitions do.
func isIndependentTable(create node) bool {
	for name := range create {
		if !slices.Contains([]string{"relation", "tableElts", "oncommit", "if_not_exists", "options"}, name) {
			return false
		}
	}
	return !slices.ContainsFunc(list(create["tableElts"]), func(element any) bool {
		kind, n := typeAndFields(element)
		constraints := list(n["constraints"])
		if kind == "Constraint" {
			constraints = []any{element}
		} else if kind != "ColumnDef" {
			return true
		}
		return slices.ContainsFunc(constraints, func(c any) bool {
			_, constraint := typeAndFields(c)
			return text(constraint["contype"]) == "CONSTR_FOREIGN"
		})
	})
}

func (r *reader) transaction(n node) {
	switch text(n["kind"]) {
	case "", "TRANS_STMT_BEGIN", "TRANS_STMT_START":
		r.found.Kind = Begin
		r.isolation(n["options"])
	case "TRANS_STMT_SAVEPOINT", "TRANS_STMT_RELEASE":
		r.found.Kind = Savepoint
	case "TRANS_STMT_ROLLBACK_TO":
		r.found.Kind = Rollback
	case "TRANS_STMT_COMMIT", "TRANS_STMT_ROLLBACK":
		if chained, _ := n["chain"].(bool); !chained {
			r.found.Kind = Commit
			if text(n["kind"]) == "TRANS_STMT_ROLLBACK" {
				r.found.Kind = Abort
			}
		}
	}
}

// isolation finds an isolation level above READ COMMITTED among the options of a transaction.
func (r *reader) isolation(options any) {
	for _, option := range list(options) {
		_, element := typeAndFields(option)
		if text(element["defname"]) == "transaction_isolation" {
			r.found.Snapshot = r.found.Snapshot || !strings.HasPrefix(stringLiteral(element["arg"]), "read")
		}
	}
}

// setting reads SET. Other values of search_path and role lead to other tables, but each name stands for the tables of all schemas.
func (r *reader) setting(n node) {
	r.found.Kind = Setting
	name := strings.ToLower(text(n["name"]))
	switch {
	case name == "transaction" || name == "session characteristics":
		r.isolation(n["args"])
	case strings.HasSuffix(name, "transaction_isolation"):
		for _, arg := range list(n["args"]) {
			r.found.Snapshot = r.found.Snapshot || !strings.HasPrefix(stringLiteral(arg), "read")
		}
	}
	local, _ := n["is_local"].(bool)
	r.found.Session = !local && text(n["kind"]) != "VAR_RESET_ALL" && name != "transaction" && !slices.Contains(harmlessSettings, name)
}

// harmlessSettings change neither the meaning of statements nor what they see.
var harmlessSettings = []string{
	"application_name", "client_encoding", "client_min_messages", "datestyle", "extra_float_digits", "idle_in_transaction_session_timeout",
	"intervalstyle", "lock_timeout", "standard_conforming_strings", "statement_timeout", "timezone", "bytea_output", "tcp_keepalives_idle",
}

// query reads SELECT, INSERT, UPDATE, DELETE or MERGE, with the queries inside it.
func (r *reader) query(kind string, n node) {
	outer := len(r.ctes)
	r.with(n["withClause"])
	switch kind {
	case "SelectStmt":
		r.readSelect(n)
	case "InsertStmt":
		r.readInsert(n)
	case "UpdateStmt":
		r.changes(n, schedule.Sees|schedule.Locks|schedule.Claims, n["fromClause"])
	case "DeleteStmt":
		r.changes(n, schedule.Sees|schedule.Locks|schedule.Deletes|schedule.Claims, n["usingClause"])
	case "MergeStmt":
		r.changes(n, schedule.Sees|schedule.Locks|schedule.Deletes|schedule.Inserts|schedule.Claims, nil)
	}
	r.ctes = r.ctes[:outer]
}

// with reads the queries of a WITH clause. Each one sees the names before it, and a recursive one sees them all.
func (r *reader) with(v any) {
	clause, _ := v.(node)
	recursive, _ := clause["recursive"].(bool)
	var later []string
	for _, one := range list(clause["ctes"]) {
		_, cte := typeAndFields(one)
		later = append(later, text(cte["ctename"]))
	}
	if recursive {
		r.ctes = append(r.ctes, later...)
	}
	for i, one := range list(clause["ctes"]) {
		_, cte := typeAndFields(one)
		r.walk(cte["ctequery"])
		if !recursive {
			r.ctes = append(r.ctes, later[i])
		}
	}
}

// walk reads any part of a query: the tables, functions and queries in it.
func (r *reader) walk(v any) {
	if all, ok := v.([]any); ok {
		for _, one := range all {
			r.walk(one)
		}
		return
	}
	kind, n := typeAndFields(v)
	switch kind {
	case "":
		if fields, ok := v.(node); ok {
			r.fields(fields)
		}
		return
	case "SelectStmt", "InsertStmt", "UpdateStmt", "DeleteStmt", "MergeStmt":
		r.query(kind, n)
		return
	case "RangeVar":
		r.table(n, schedule.Sees)
		return
	case "FuncCall":
		r.call(n)
	}
	r.fields(n)
}

// fields reads the fields of a node, apart from some, in a fixed order.
func (r *reader) fields(n node, except ...string) {
	for _, name := range slices.Sorted(maps.Keys(n)) {
		if !slices.Contains(except, name) {
			r.walk(n[name])
		}
	}
}

func (r *reader) call(n node) {
	name := names(n["funcname"])
	call := Call{Name: name[len(name)-1]}
	if len(name) > 1 {
		call.Schema = name[0]
	}
	if args := list(n["args"]); call.Name == "set_config" && len(args) > 0 {
		call.Of = stringLiteral(args[0])
	}
	if !slices.Contains(r.found.Calls, call) {
		r.found.Calls = append(r.found.Calls, call)
	}
}

// table adds a table that a statement names, unless the name is that of a query in WITH. It returns the table's place, or -1.
func (r *reader) table(n node, as schedule.Access) int {
	t := Table{Schema: withoutID(text(n["schemaname"])), Name: withoutID(text(n["relname"])), As: as} // the same for all texts of one form
	if t.Schema == "" && slices.Contains(r.ctes, t.Name) {
		return -1
	}
	r.found.Tables = append(r.found.Tables, t)
	return len(r.found.Tables) - 1
}

// source is a table in a FROM clause, and the name by which conditions know it.
type source struct {
	at    int
	alias string
}

// from reads a FROM clause, and lists its own tables.
func (r *reader) from(v any) (sources []source) {
	kind, n := typeAndFields(v)
	switch {
	case v == nil:
	case kind == "RangeVar":
		if at := r.table(n, schedule.Sees); at >= 0 {
			sources = append(sources, source{at, nameOf(n)})
		}
	case kind == "JoinExpr":
		sources = append(r.from(n["larg"]), r.from(n["rarg"])...)
		r.walk(n["quals"])
	case kind == "":
		for _, one := range list(v) {
			sources = append(sources, r.from(one)...)
		}
	default:
		r.walk(v)
	}
	return sources
}

func (r *reader) readSelect(n node) {
	if n["intoClause"] != nil {
		r.found.Kind, r.found.Schema = Other, true
	}
	for _, side := range []string{"larg", "rarg"} {
		if query, ok := n[side].(node); ok {
			r.query("SelectStmt", query)
		}
	}
	first := len(r.found.Tables)
	sources := r.from(n["fromClause"])
	last := len(r.found.Tables)
	r.fields(n, "withClause", "larg", "rarg", "fromClause", "lockingClause", "intoClause")
	var locks schedule.Access
	for _, clause := range list(n["lockingClause"]) {
		_, locking := typeAndFields(clause)
		switch text(locking["strength"]) {
		case "LCS_FORUPDATE":
			locks |= schedule.Locks | schedule.Deletes
		case "LCS_FORKEYSHARE":
			locks |= schedule.Refers
		default:
			locks |= schedule.Locks
		}
	}
	sorted := sortColumns(n)
	for _, s := range sources {
		t := &r.found.Tables[s.at]
		t.Sorted = sorted
		t.Rows = r.conditions(n["whereClause"], s.alias, len(sources) == 1)
	}
	for i := first; i < last; i++ { // a lock reaches into the queries in FROM too
		r.found.Tables[i].As |= locks
	}
}

// changes reads UPDATE, DELETE and MERGE.
func (r *reader) changes(n node, as schedule.Access, from any) {
	relation, _ := n["relation"].(node)
	at := r.table(relation, as)
	if at < 0 { // WITH gives this name to a query, and the database refuses the statement
		r.found.Kind = Other
		return
	}
	others := r.from(from)
	r.fields(n, "withClause", "relation", "fromClause", "usingClause")
	t := &r.found.Tables[at]
	t.Columns = columns(n["targetList"])
	t.Rows = slices.DeleteFunc(r.conditions(n["whereClause"], nameOf(relation), len(others) == 0), func(c Condition) bool { return slices.Contains(t.Columns, c.Column) })
}

// columns lists the columns that an INSERT or UPDATE writes.
func columns(v any) (out []string) {
	for _, target := range list(v) {
		_, result := typeAndFields(target)
		out = append(out, text(result["name"]))
	}
	return out
}

func (r *reader) readInsert(n node) {
	relation, _ := n["relation"].(node)
	at := r.table(relation, schedule.Inserts|schedule.Claims)
	if at < 0 {
		r.found.Kind = Other
		return
	}
	r.walk(n["selectStmt"])
	r.walk(n["returningClause"])
	written := columns(n["cols"])
	r.found.Tables[at].Columns = written
	if conflict, ok := n["onConflictClause"].(node); ok {
		r.walk(conflict["targetList"])
		r.walk(conflict["whereClause"])
		if text(conflict["action"]) == "ONCONFLICT_UPDATE" {
			// The row that is in the way need not have the other values of the new one.
			r.found.Tables = append(r.found.Tables, Table{
				Schema: r.found.Tables[at].Schema, Name: r.found.Tables[at].Name, As: schedule.Sees | schedule.Locks | schedule.Claims, Columns: columns(conflict["targetList"]),
			})
		}
	}
	_, values := typeAndFields(n["selectStmt"])
	if rows := list(values["valuesLists"]); len(rows) == 1 {
		_, row := typeAndFields(rows[0])
		for i, value := range list(row["items"]) {
			if i < len(written) {
				if c, ok := r.value(value); ok {
					c.Column = written[i]
					r.found.Tables[at].Rows = append(r.found.Tables[at].Rows, c)
				}
			}
		}
	}
}

// conditions finds the columns of a table that a WHERE clause compares with a value. alone says that columns without a table's name are of this table.
func (r *reader) conditions(where any, alias string, alone bool) (out []Condition) {
	kind, n := typeAndFields(where)
	switch kind {
	case "BoolExpr":
		if text(n["boolop"]) == "AND_EXPR" {
			for _, arg := range list(n["args"]) {
				out = append(out, r.conditions(arg, alias, alone)...)
			}
		}
	case "A_Expr":
		operator := names(n["name"])
		if text(n["kind"]) != "AEXPR_OP" || operator[len(operator)-1] != "=" {
			return nil
		}
		for _, sides := range [][2]string{{"lexpr", "rexpr"}, {"rexpr", "lexpr"}} {
			column, reference := typeAndFields(n[sides[0]])
			fields := names(reference["fields"])
			if column != "ColumnRef" || len(fields) == 1 && !alone || len(fields) == 2 && fields[0] != alias || len(fields) > 2 {
				continue
			}
			if c, ok := r.value(n[sides[1]]); ok {
				c.Column = fields[len(fields)-1]
				out = append(out, c)
			}
		}
	}
	return out
}

// value finds a parameter or a literal, with or without a cast.
func (r *reader) value(v any) (c Condition, ok bool) {
	kind, n := typeAndFields(v)
	switch kind {
	case "TypeCast": // a cast that keeps different values different
		to, _ := n["typeName"].(node)
		name := names(to["names"])
		if to["typmods"] == nil && slices.Contains([]string{"int2", "int4", "int8", "uuid", "text", "varchar"}, name[len(name)-1]) {
			return r.value(n["arg"])
		}
	case "ParamRef":
		number, _ := n["number"].(float64)
		c.Param = int(number)
	case "A_Const":
		location, _ := n["location"].(float64)
		c.Literal = r.literals[int(location)]
	}
	return c, c.Param+c.Literal > 0
}

// sortColumns lists the columns by which a query sorts or compares rows, or "*" if it depends on an order that is not known.
func sortColumns(n node) (out []string) {
	for name, field := range n {
		switch name {
		case "sortClause", "distinctClause", "windowClause":
			found := columnsIn(field)
			if len(found) == 0 { // ORDER BY 1
				found = []string{"*"}
			}
			out = append(out, found...)
		case "limitCount", "limitOffset":
			if n["sortClause"] == nil {
				out = append(out, "*")
			}
		case "targetList", "whereClause", "havingClause":
			out = append(out, comparisonColumns(field)...)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// columnsIn lists the columns in an expression.
func columnsIn(v any) (out []string) {
	if all, ok := v.([]any); ok {
		for _, one := range all {
			out = append(out, columnsIn(one)...)
		}
		return out
	}
	kind, n := typeAndFields(v)
	if kind == "ColumnRef" {
		fields := names(n["fields"])
		if fields[len(fields)-1] == "" { // *
			return []string{"*"}
		}
		return fields[len(fields)-1:]
	}
	if n == nil {
		n, _ = v.(node)
	}
	for _, field := range n {
		out = append(out, columnsIn(field)...)
	}
	return out
}

// comparisonColumns lists the columns in an expression whose values are compared other than by equality, or taken in an order.
func comparisonColumns(v any) (out []string) {
	if all, ok := v.([]any); ok {
		for _, one := range all {
			out = append(out, comparisonColumns(one)...)
		}
		return out
	}
	kind, n := typeAndFields(v)
	switch kind {
	case "SelectStmt": // has an order of its own
		return nil
	case "A_Expr":
		operator := names(n["name"])
		if len(operator) > 0 && slices.Contains([]string{"<", ">", "<=", ">=", "BETWEEN", "NOT BETWEEN", "BETWEEN SYMMETRIC"}, operator[len(operator)-1]) {
			return columnsIn(v)
		}
	case "FuncCall":
		name := names(n["funcname"])
		if slices.Contains([]string{"min", "max", "array_agg", "string_agg", "json_agg", "jsonb_agg", "json_object_agg", "jsonb_object_agg"}, name[len(name)-1]) {
			return append(columnsIn(n["args"]), columnsIn(n["agg_order"])...)
		}
	}
	if n == nil {
		n, _ = v.(node)
	}
	for _, field := range n {
		out = append(out, comparisonColumns(field)...)
	}
	return out
}
