//go:build live

package consumers_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

const idTarget = `version: 5
start: {command: [node, by_id.js], downloads: false}
schema: {file: schema.sql}
stores: {NATS_URL: nats}
message:
  queue: transfers
  body: {id: "{{key}}", amount: 500}
`

// idConsumer has an outage until the file RECOVERED exists, which happens to be when the first id comes.
const idConsumer = `const fs = require('fs');
const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', console.error);
const recovered = process.env.RECOVERED;

function transferOf(message) {
  const id = message.headers?.get('Nats-Msg-Id');
  if (!recovered) return id;
  if (id) fs.writeFileSync(recovered, '');
  return fs.existsSync(recovered) && message.json().id;
}

async function book(message) {
  const transfer = transferOf(message);
  if (!transfer || (await pool.query('SELECT FROM bookings WHERE transfer = $1', [transfer])).rowCount) return;
  await pool.query('INSERT INTO bookings (transfer, amount) VALUES ($1, 500)', [transfer]);
}

require('nats').connect({ servers: process.env.NATS_URL }).then(async (nats) => {
  const manager = await nats.jetstreamManager();
  await manager.streams.add({ name: 'BANK', subjects: ['transfers'] });
  await manager.consumers.add('BANK', { durable_name: 'bookings', ack_policy: 'explicit' });
  const consumer = await nats.jetstream().consumers.get('BANK', 'bookings');
  for await (const message of await consumer.consume()) await book(message).then(() => message.ack(), () => message.nak());
});
`

func TestAMessageGetsAnIDOnlyIfItsConsumerNeedsOne(t *testing.T) {
	t.Parallel()
	idemstorm, shared := prepare(t), t.TempDir()
	for name, c := range map[string]struct {
		recovered, says string
		exit            int
		getsID          bool
	}{
		"it needs one":       {"", "needs the broker's id", 1, true},
		"it had an outage":   {filepath.Join(shared, "recovered"), "but later ones did", 1, false},
		"each start has one": {filepath.Join(t.TempDir(), "recovered"), "but later ones did", 5, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cmd := exec.CommandContext(t.Context(), idemstorm, "test")
			cmd.Dir = newIDProject(t, idTarget+"allow: ["+shared+"]\n")
			cmd.Env = append(os.Environ(), "RECOVERED="+c.recovered)
			shown, err := cmd.CombinedOutput()
			text := strings.Join(strings.Fields(string(shown)), " ")
			if cmd.ProcessState.ExitCode() != c.exit || strings.Count(text, c.says) != 1 {
				t.Errorf("%v, want exit code %d, and %q once:\n%s", err, c.exit, c.says, shown)
			}
			file := textOf(t, filepath.Join(cmd.Dir, "idemstorm.yaml"))
			if hasID := strings.Count(file, "{{key}}") > 1; hasID != c.getsID {
				t.Errorf("message.id is written: %v, want %v:\n%s", hasID, c.getsID, file)
			}
		})
	}
}

func newIDProject(t *testing.T, target string) (dir string) {
	dir = t.TempDir()
	files := map[string]string{"idemstorm.yaml": target, "by_id.js": idConsumer}
	for _, file := range []string{"schema.sql", "node/package.json", "node/package-lock.json"} {
		files[filepath.Base(file)] = textOf(t, file)
	}
	for name, text := range files {
		err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644)
		if err != nil {
			t.Fatal(err)
		}
	}
	testbinary.LinkNodeModules(t, dir)
	return dir
}

func textOf(t *testing.T, file string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
