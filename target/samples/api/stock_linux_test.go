//go:build live

package api_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// Each call of the script has its own course, and none comes near the last seat.
func TestTwoRecordedRequestsOfOneRouteMeetAtTheLastOfAStock(t *testing.T) {
	t.Parallel()
	const server = `const express = require('express')
const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
express().use(express.json()).post('/book', async ({ body: { course, pupil } }, answer) => {
  const db = await pool.connect()
  await db.query('BEGIN')
  const { rows } = await db.query('SELECT seats FROM courses WHERE code = $1' + (process.env.FAULTS ? '' : ' FOR UPDATE'), [course])
  const booked = rows[0]?.seats > 0 && await db.query('INSERT INTO bookings VALUES ($1, $2)', [course, pupil]).catch(() => false)
  if (booked) await db.query('UPDATE courses SET seats = seats - 1 WHERE code = $1', [course])
  await db.query('COMMIT')
  db.release()
  answer.status(booked ? 201 : 409).json({})
}).listen(process.env.PORT)`
	const schema = `CREATE TABLE courses (id serial PRIMARY KEY, code text UNIQUE, seats int);
CREATE TABLE pupils (id int PRIMARY KEY);
CREATE TABLE bookings (course text, pupil int REFERENCES pupils, PRIMARY KEY (course, pupil));
INSERT INTO courses (code, seats) VALUES ('c7', 30), ('c8', 30);
INSERT INTO pupils VALUES (7), (8)`
	const calls = `for n in 7 8; do curl -s localhost:$PORT/book --json '{"course": "c'$n'", "pupil": '$n'}'; done`
	try := func(faults string, exit int, text string) {
		p := install(t)
		err := errors.Join(
			os.WriteFile(filepath.Join(p.dir, "src/server.js"), []byte(server), 0o644),
			os.WriteFile(filepath.Join(p.dir, "courses.sql"), []byte(schema), 0o644),
		)
		if err != nil {
			t.Fatal(err)
		}
		p.expect(t, faults, record(calls, "--schema", "courses.sql", "--only", "compete", "--route", "POST /book"), exit, text)
	}
	try("lock", 1, "courses.seats is -1")
	try("", 0, "✓ POST /book")
}
