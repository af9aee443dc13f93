package pool

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func TestAProbeGetsOnlyATestbedThatFitsIt(t *testing.T) {
	with := func(ordered bool, servers, companions int, plans ...uint64) *bed {
		b := &testbed.Testbed{Replicas: make([]*target.Replica, servers), Companions: make([]*target.Replica, companions)}
		return &bed{Testbed: b, options: testbed.Options{Ordered: ordered}, plans: plans}
	}
	explorer := Needs{Options: testbed.Options{Ordered: true, Replicas: 3}}
	traffic := Needs{Options: testbed.Options{Replicas: 2}, plan: 7}
	for name, c := range map[string]struct {
		bed   *bed
		needs Needs
		want  bool
	}{
		"the explorer after the check":   {with(true, 3, 1), explorer, true},
		"the explorer after traffic":     {with(true, 3, 0, 1), explorer, false},
		"the explorer without its roles": {with(false, 3, 0), explorer, false},
		"traffic after other traffic":    {with(false, 2, 1, 1), traffic, true},
		"the same keys again":            {with(false, 2, 0, 7), traffic, false},
		"too few processes":              {with(false, 1, 0), traffic, false},
		"traffic after the explorer":     {with(true, 3, 0), traffic, true},
		"companions on ordered paths":    {with(true, 3, 1), traffic, false},
		"a probe that wants a new one":   {with(false, 2, 0), Needs{New: true}, false},
	} {
		if got := c.bed.fits(c.needs); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestAProbeGetsTheLogLinesOfItsOwnTurn(t *testing.T) {
	l := &Lease{bed: &bed{folder: &tempdir.Folder{Path: t.TempDir()}}, dir: t.TempDir()}
	write := func(text string) {
		if err := os.WriteFile(target.LogPath(l.bed.folder.Path, 1), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("earlier\n")
	l.markLogs()
	write("earlier\nown\n")
	if err := l.SaveLogs(); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(filepath.Join(l.dir, "server-1.log")); string(got) != "own\n" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestALogReachesItsProbeWithoutWhatWasTyped(t *testing.T) {
	text := []byte("version: 6\nstart: {command: [serve]}\nrequest: {path: /orders}\n")
	file := filepath.Join(t.TempDir(), "shop.yaml")
	first, err := target.Parse(file, text)
	if err != nil {
		t.Fatal(err)
	}
	target.HideTyped(first, []redact.Typed{{Value: "Typed-41", Anywhere: true}})
	l := &Lease{bed: &bed{folder: &tempdir.Folder{Path: t.TempDir()}}, dir: t.TempDir()}
	l.bed.options.Target, err = target.Parse(file, text)
	l.markLogs()
	err = errors.Join(err, os.WriteFile(target.LogPath(l.bed.folder.Path, 1), []byte("got Typed-41\n"), 0o600), l.SaveLogs())
	got, _ := os.ReadFile(target.LogPath(l.dir, 1))
	if err != nil || !strings.HasPrefix(string(got), "got redacted-") {
		t.Errorf("%q, %v", got, err)
	}
}

func TestEachReasonForAFailedReloadIsToldOnce(t *testing.T) {
	var told []string
	p := New(nil, func(line string) { told = append(told, line) })
	for _, why := range []string{"the schema differs", "the state has jobs", "the schema differs"} {
		p.tellFailure(t.Context(), errors.New(why))
	}
	if len(told) != 2 || !strings.HasSuffix(told[0], "the schema differs") {
		t.Errorf("told %q", told)
	}
}
