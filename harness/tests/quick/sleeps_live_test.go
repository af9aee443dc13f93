//go:build live

package quick

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

// sleepyShop takes a claim over by its own clock, so only real time can show that.
const sleepyShop = `
import http.server, os, socket, threading, time, uuid
store, turn = socket.create_connection(tuple(os.environ["STORE"].split(":"))).makefile("rwb"), threading.Lock()

def redis(*words):
    with turn:
        store.write(("*%d\r\n" % len(words) + "".join("$%d\r\n%s\r\n" % (len(w), w) for w in words)).encode())
        store.flush()
        line = store.readline().decode().strip()
        return store.readline().decode().strip() if line[0] == "$" else line

def pay(key):
    if redis("SETNX", "claim:" + key, str(time.time())) == ":0":
        claim = redis("GET", "claim:" + key)
        if claim == "done" or time.time() - float(claim) < 1.5:
            return 201 if claim == "done" else 409
    time.sleep(3)
    redis("SET", "payment:%s" % uuid.uuid4(), key)
    redis("SET", "claim:" + key, "done")
    return 201

class Shop(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        key = self.headers["Idempotency-Key"]
        self.send_response(pay(key) if key else 400)
        self.end_headers()

http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Shop).serve_forever()
`

func TestAClaimThatExpiresDuringAShortenedSleepIsFound(t *testing.T) {
	t.Parallel()
	const file = "version: 6\nstart: {command: [python3, shop.py], env: {STORE: '{{redis_addr}}'}}\nrequest: {path: /payments, body: '{}'}\n"
	dir := t.TempDir()
	for name, text := range map[string]string{"shop.py": sleepyShop, "idemstorm.yaml": file} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := test(t, must(target.Load(filepath.Join(dir, "idemstorm.yaml")))(t), "explore")
	got.wants(t, verdict.ExitViolated, "at-most-once")
}
