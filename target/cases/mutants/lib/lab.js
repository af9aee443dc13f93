// Shared by the harm.js scripts. Run them with servers.sh, which sets the HARM_ variables.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import pg from 'pg';

const postgres = process.env.HARM_POSTGRES;
assert(postgres, 'run this script with servers.sh');
pg.types.setTypeParser(pg.types.builtins.INT8, Number);

export async function until(what, condition) {
  const deadline = Date.now() + 30000;
  while (!(await condition())) {
    assert(Date.now() < deadline, `timed out: ${what}`);
    await sleep(25);
  }
}

class Lab {
  children = [];

  constructor(folder, db, holder, env) {
    Object.assign(this, { folder, db, holder, env });
  }

  async start(script = 'server.js') {
    const child = spawn(process.execPath, [script], { cwd: this.folder, env: this.env });
    this.children.push(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (data) => {
        output += data;
      });
    }
    await until(`start of ${script}`, () => {
      assert.equal(child.exitCode, null, output);
      return /^ready/m.test(output);
    });
    this.port = output.match(/ready on (\d+)/)?.[1] ?? this.port;
  }

  async kill() {
    for (const child of this.children.splice(0)) {
      if (child.kill('SIGKILL')) {
        await once(child, 'exit');
      }
    }
    // A statement that waits for a lock would outlive its process.
    await this.db.query(`SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity
      WHERE application_name = 'service'`);
  }

  // Gives the status, or 0 if no answer came.
  async post(path, key, body = {}) {
    try {
      const response = await fetch(`http://127.0.0.1:${this.port}${path}`, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json', ...(key && { 'Idempotency-Key': key }) },
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(30000),
      });
      await response.text();
      return response.status;
    } catch {
      return 0;
    }
  }

  // Repeats a request only as long as its outcome is unknown.
  async retry(send) {
    await until('a final answer', async () => {
      const status = await send();
      return status > 0 && status < 500;
    });
  }

  async row(sql) {
    const { rows } = await this.db.query(sql);
    return rows[0];
  }

  hold(sql) {
    return this.holder.query(`BEGIN; ${sql}`);
  }

  release() {
    return this.holder.query('ROLLBACK');
  }

  blocked(count) {
    const sql = `SELECT 1 FROM pg_locks WHERE NOT granted HAVING count(*) >= ${count}`;
    return until(`${count} blocked statements`, () => this.row(sql));
  }

  // Starts the actions in order, and lets none write to the table until all of them wait.
  async lineUp(table, ...actions) {
    await this.hold(`LOCK TABLE ${table} IN SHARE MODE`);
    const running = [];
    for (const action of actions) {
      running.push(action());
      await this.blocked(running.length);
    }
    await this.release();
    await Promise.all(running);
  }

  failOnce(event, atCommit = false) {
    return this.db.query(`
      CREATE SEQUENCE faults;
      CREATE FUNCTION fault() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF nextval('faults') = 1 THEN RAISE 'injected fault'; END IF;
        RETURN NULL;
      END $$;
      CREATE CONSTRAINT TRIGGER fault AFTER ${event} ${atCommit ? 'INITIALLY DEFERRED' : ''}
        FOR EACH ROW EXECUTE FUNCTION fault()`);
  }

  quiet(ms) {
    return until('a quiet database', async () => !(await this.row(`SELECT 1 FROM pg_stat_activity
      WHERE application_name = 'service' AND (state <> 'idle' OR state_change > now() - interval '${ms} ms')`)));
  }
}

// Each case is [mutant, treatment, facts of the correct service, facts of the mutant].
export async function compare(script, { setup, facts, cases }) {
  const folder = new URL('.', script);
  const db = new pg.Client(postgres);
  const holder = new pg.Client(postgres);
  await db.connect();
  await holder.connect();
  for (const [mutant, treat, correct, harmed] of cases) {
    assert.notDeepEqual(correct, harmed);
    for (const [WITHOUT, expected] of [['', correct], [mutant, harmed]]) {
      await db.query('DROP SCHEMA public CASCADE; CREATE SCHEMA public');
      await db.query(readFileSync(new URL('schema.sql', folder), 'utf8'));
      const lab = new Lab(folder, db, holder, { WITHOUT, DATABASE_URL: postgres, PORT: '0', PGAPPNAME: 'service' });
      try {
        await setup(lab);
        const noted = await treat(lab);
        const found = { ...(await facts(lab)), ...noted };
        const ok = isDeepStrictEqual(Object.values(found), expected);
        console.log(ok ? 'ok  ' : 'FAIL', mutant.padEnd(22), WITHOUT ? 'mutant ' : 'correct', JSON.stringify(found));
        if (!ok) {
          process.exitCode = 1;
        }
      } finally {
        await lab.kill();
      }
    }
  }
  await db.end();
  await holder.end();
}
