//go:build live

package endtoend

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

// The service ignores PORT, and the developer's own server has its port.
func TestAServiceWithAFixedPortIsTestedInTheSealedNetwork(t *testing.T) {
	t.Parallel()
	addr, reached := ownStore(t, "tcp", "127.0.0.1:0")
	_, port, _ := net.SplitHostPort(addr)
	dir := sealedProject(t, "{command: [env, PORT="+port+", node, server.js], port: "+port+", downloads: false}")
	output, exit := runIn(t, dir, []string{"TMPDIR=" + newBelongings(t).temp}, "test", "--only", "explore", "--out", "out")
	if reached() || exit != 0 || strings.Contains(output, "not sealed") {
		t.Fatalf("exit code %d: %s", exit, output)
	}
	saved, err := combined.Load(filepath.Join(dir, "out"))
	page, _ := os.ReadFile(filepath.Join(dir, "out", "report.html"))
	if err != nil || !saved.Network.Sealed || !strings.Contains(string(page), "Network: sealed") {
		t.Errorf("the files do not say that it was sealed: %+v, %v", saved.Network, err)
	}
}

func TestAMachineWithoutNamespacesSaysHowToGetThem(t *testing.T) {
	t.Parallel()
	dir := sealedProject(t, "{command: [node, server.js], downloads: false}")
	if err := os.Symlink("/bin/false", filepath.Join(dir, "nsenter")); err != nil {
		t.Fatal(err)
	}
	env := []string{"TMPDIR=" + newBelongings(t).temp, "PATH=" + dir + ":" + os.Getenv("PATH")}
	output, exit := runIn(t, dir, env, "target", "check")
	const want = "not sealed, but unnamed connections are refused: nsenter cannot enter a user namespace; "
	if exit != 0 || !strings.Contains(strings.Join(strings.Fields(output), " "), want) {
		t.Errorf("exit code %d: %s", exit, output)
	}
}

func sealedProject(t *testing.T, start string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if out, err := exec.Command("cp", "testdata/unnamed/server.js", postgresClient, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	file := "version: 6\nstart: " + start + "\nrequest: {path: /orders, body: {item: book}}\n" + ordersTable
	if err := os.WriteFile(filepath.Join(dir, "idemstorm.yaml"), []byte(file), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}
