package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/testrun"
)

func TestTheFlagForDownloadsOverridesATargetFile(t *testing.T) {
	for _, version := range []string{"6", "6\nsealed: false", "2"} {
		file := filepath.Join(t.TempDir(), "shop.yaml")
		text := "version: " + version + "\nstart: {command: [serve]}\nrequest: {path: /orders}\n"
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		f, cmd := testrun.Options{}, &cobra.Command{}
		addCurlFlags(cmd, &f.Curl)
		if err := cmd.ParseFlags([]string{"--downloads=false"}); err != nil {
			t.Fatal(err)
		}
		if err := takeTarget(cmd, &f, []string{file}); err != nil || f.Target.MayDownload() {
			t.Errorf("version %s: downloads are not stopped: %v", version, err)
		}
	}
}
