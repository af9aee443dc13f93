//go:build live

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Since 0092f0d3, the saved target files have version 5, and a release also has:
//
//	clicked             test --listen --schema schema.sql --env CLAIM=check --save listen.yaml, with calls.sh as the user
//	listen.yaml.clicks  what that test saved in runs/.clicks
const firstWithVersion5 = "0092f0d3"

// Since a418029b, it also has:
//
//	ci.yaml, ci.clicks.json  the same with --export ci.yaml, and with secret-calls.sh as the user
//	exported                 the test that followed that export
const firstWithExport = "a418029b"

func TestReleasedClicksStillShowTheirRace(t *testing.T) {
	t.Parallel()
	eachReleaseSince(t, firstWithVersion5, func(t *testing.T, release string) {
		const saved = "listen.yaml.clicks"
		dir := t.TempDir()
		clicks := filepath.Join(dir, "runs", ".clicks")
		err := errors.Join(os.CopyFS(dir, os.DirFS(release)), os.CopyFS(dir, os.DirFS("testdata/node")),
			os.MkdirAll(clicks, 0o700), os.Rename(filepath.Join(dir, saved), filepath.Join(clicks, saved)))
		if err != nil {
			t.Fatal(err)
		}
		for _, command := range []string{"check clicked", "test listen.yaml --only explore"} {
			out, exit := runIn(t, dir, nil, strings.Fields(command)...)
			if exit != verdict.ExitViolated || !strings.Contains(out, "✗ POST /orders") {
				t.Errorf("%s: exit code %d: %s", command, exit, out)
			}
		}
	})
}

func TestReleasedExportsStillShowTheirRace(t *testing.T) {
	t.Parallel()
	eachReleaseSince(t, firstWithExport, func(t *testing.T, release string) {
		dir := t.TempDir()
		if err := errors.Join(os.CopyFS(dir, os.DirFS(release)), os.CopyFS(dir, os.DirFS("testdata/node"))); err != nil {
			t.Fatal(err)
		}
		inCI := []string{"CLICKS_API_KEY=made-up+key-7", "CLICKS_AUTHORIZATION=made-up-token-7", `CLICKS_PASSWORD=made "up" 7`}
		for _, command := range []string{"check exported", "test ci.yaml --only explore"} {
			out, exit := runIn(t, dir, inCI, strings.Fields(command)...)
			if exit != verdict.ExitViolated || !strings.Contains(out, "✗ POST /orders") {
				t.Errorf("%s: exit code %d: %s", command, exit, out)
			}
		}
	})
}
