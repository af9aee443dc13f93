//go:build live

package webhook

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

func TestTheVerifierOfEachMakerAcceptsOnlyTheRightSignature(t *testing.T) {
	const secret, body = "whsec_ZXhhbXBsZS1zZWNyZXQ=", `{"id": "evt_1", "object": "event", "note": "größer {{time}}"}`
	type delivery struct {
		Sender, Secret, Body string
		Headers              http.Header
		Now                  int64
		valid                bool
	}
	var list []delivery
	now := time.Unix(1_800_000_000, 0)
	for name, sender := range senders {
		add := func(signedWith string, age time.Duration, valid bool) {
			h := http.Header{}
			if sender.id.Header != "" {
				h.Set(sender.id.Header, "event-1")
			}
			Signer{Sender: name, Secret: signedWith}.Sign(h, []byte(body), now.Add(-age))
			list = append(list, delivery{name, secret, body, h, now.UnixMilli(), valid})
		}
		add(secret, 0, true)
		add("whsec_b3RoZXI=", 0, false)
		add(secret, time.Hour, !strings.Contains(sender.form.Signs, "{{time}}"))
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	testbinary.LinkNodeModules(t, dir)
	input, _ := json.Marshal(list)
	node := exec.CommandContext(t.Context(), "node", "verify.mjs")
	node.Dir, node.Stdin, node.Stderr = dir, bytes.NewReader(input), t.Output()
	out, err := node.Output()
	var results []string
	if err != nil || json.Unmarshal(out, &results) != nil || len(results) != len(list) {
		t.Fatalf("%v: %s", err, out)
	}
	for i, d := range list {
		if (results[i] == "accepted") != d.valid {
			t.Errorf("%+v: %s", d, results[i])
		}
	}
}
