//go:build live

package idemtest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/idemtest"
)

// pointsService adds points in a Redis that only its code names, also for a repeated request.
const pointsService = `
require("http").createServer((request, response) => {
  if (request.method !== "POST") return response.end();
  const redis = require("net").connect(7001, "points");
  redis.write("*3\r\n$6\r\nINCRBY\r\n$6\r\npoints\r\n$2\r\n25\r\n");
  redis.on("data", () => { redis.destroy(); response.writeHead(201).end("{}"); });
  redis.on("error", () => response.writeHead(503).end());
}).listen(process.env.PORT);
`

func TestTestBeginsAgainWithAStoreThatTheFileLacks(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "idemstorm.yaml")
	for path, text := range map[string]string{
		filepath.Join(dir, "server.js"): pointsService,
		file:                            "version: 6\nstart: {command: [node, server.js], downloads: false}\nrequest: {path: /points, body: a}\n",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const line = `stores: {"points:7001": redis}`
	record(t, func(t testing.TB) { idemtest.Test(t, file, "explore") }).mustSay(t, "Wrote "+line, "✗ explore")
	if text, err := os.ReadFile(file); err != nil || !strings.Contains(string(text), line) {
		t.Errorf("%v:\n%s", err, text)
	}
}
