package statement

import "testing"

// A service may have tables of its own for each tenant.
func TestNamesWithUUIDsAreTheSameInEverySchedule(t *testing.T) {
	for _, pair := range [][2]string{
		{`INSERT INTO "orders_0b6d7b8e-1c1b-4f0e-9d3e-2f1f0c9b7a11" VALUES (1)`, `INSERT INTO "orders_7c9d3f52-88aa-4a4e-8a9c-0e5d1b2c3d4e" VALUES (2)`},
		{`SELECT * FROM t_0b6d7b8e1c1b4f0e9d3e2f1f0c9b7a11.orders`, `SELECT * FROM t_7c9d3f5288aa4a4e8a9c0e5d1b2c3d4e.orders`},
	} {
		if a, b := Form(pair[0]), Form(pair[1]); a != b {
			t.Errorf("%q is not %q", a, b)
		}
		if a, b := Parse(pair[0]).Statements[0].Tables[0], Parse(pair[1]).Statements[0].Tables[0]; a.Schema != b.Schema || a.Name != b.Name {
			t.Errorf("%+v is not %+v", a, b)
		}
	}
}

func TestAQuotedNameMayHoldQuotes(t *testing.T) {
	if got, want := Form(`SELECT "a""b" FROM "c"`), `select "a""b" from "c"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Django numbers its savepoints, PDO its prepared statements, and other drivers their cursors.
func TestNamesThatADriverNumbersAreTheSameInEverySchedule(t *testing.T) {
	for _, pair := range [][2]string{
		{`SAVEPOINT "s139741273600064_x4"`, `SAVEPOINT "s139741273600064_x5"`},
		{"RELEASE SAVEPOINT s1_x4", "RELEASE SAVEPOINT s2_x9"},
		{"RELEASE s1_x4;", "RELEASE s2_x9;"},
		{"ROLLBACK TO SAVEPOINT s1_x4", "ROLLBACK TO SAVEPOINT s2_x9"},
		{"ROLLBACK WORK TO s1_x4", "ROLLBACK WORK TO s2_x9"},
		{"PREPARE pdo_stmt_00000003 AS SELECT id FROM t1", "PREPARE pdo_stmt_00000014 AS SELECT id FROM t1"},
		{"EXECUTE pdo_stmt_00000003(7)", "EXECUTE pdo_stmt_00000014(8)"},
		{"DEALLOCATE pdo_stmt_00000003", "DEALLOCATE pdo_stmt_00000014"},
		{"DEALLOCATE PREPARE s3", "DEALLOCATE PREPARE s14"},
		{"DECLARE c_7f2 CURSOR FOR SELECT 1", "DECLARE c_1a CURSOR FOR SELECT 1"},
		{"FETCH FORWARD 10 FROM c_7f2", "FETCH FORWARD 10 FROM c_1a"},
		{"CLOSE c_7f2", "CLOSE c_1a"},
		{"SAVEPOINT a1; INSERT INTO orders VALUES (1)", "SAVEPOINT a2; INSERT INTO orders VALUES (2)"},
	} {
		if a, b := Form(pair[0]), Form(pair[1]); a != b {
			t.Errorf("%q is not %q", a, b)
		}
	}
	for _, pair := range [][2]string{
		{"SAVEPOINT outer", "SAVEPOINT inner"},
		{"SAVEPOINT a1", "RELEASE a1"},
		{"SELECT id FROM orders1", "SELECT id FROM orders2"},
		{"PREPARE s3 AS SELECT id FROM t1", "PREPARE s3 AS SELECT id FROM t2"},
		{"ROLLBACK", "ROLLBACK TO s1"},
		{"CLOSE ALL", "CLOSE c1"},
	} {
		if a, b := Form(pair[0]), Form(pair[1]); a == b {
			t.Errorf("%q and %q are both %q", pair[0], pair[1], a)
		}
	}
	for _, unfinished := range []string{"FETCH", "RELEASE", "ROLLBACK TO", "DEALLOCATE", ";", "MOVE;"} {
		_ = Form(unfinished) // which the database refuses
	}
}
