package userdata

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/idemstorm/idemstorm/harness/base/install"
)

// The versions are such that no cache has them, and the PATH has no installer.
func TestTheServerFollowsTheSourceAndThenTheComposeFile(t *testing.T) {
	bin := t.TempDir()
	program := func(version string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte("#!/bin/sh\necho v=" + version), Mode: 0o755}
	}
	check(t, os.CopyFS(bin, fstest.MapFS{"old/redis-server": program("70.0"), "new/redis-server": program("80.2")}))
	t.Setenv("PATH", bin+"/old:"+bin+"/new")
	for _, c := range []struct{ data, image, folder, says string }{
		{"[]", "redis:70-alpine", ".", ""},
		{"[]", "redis", ".", ""},
		{"[]", "redis:80", "new", "The test uses Redis 80.2, like compose.yaml."},
		{"[]", "redis:90", ".", "The test uses Redis 70.0, unlike compose.yaml. Redis 90 is not installed; install micromamba"},
		{"dump", "redis:90", "new", "The test uses Redis 80.2, like dump."},
	} {
		loaded := targetIn(t, fstest.MapFS{
			"compose.yaml": {Data: []byte("services: {cache: {image: '" + c.image + "'}}")},
			"dump":         {Data: []byte("REDIS0099\xfa\x09redis-ver\x0680.0.1")},
			"idemstorm.yaml": {Data: []byte("version: 6\nstart: {command: [server]}\nrequest: {path: /}\n" +
				"stores: {'cache:6379': redis}\ndata: " + c.data)},
		})
		said := ""
		servers, err := NewCopies().Servers(t.Context(), install.User{Tell: func(line string) { said += line }}, loaded)
		check(t, err)
		if filepath.Base(servers["redis"].BinDir) != c.folder || !strings.HasPrefix(said, c.says) || c.says == "" && said != "" {
			t.Errorf("%s with %s: %v, after %q", c.data, c.image, servers, said)
		}
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
