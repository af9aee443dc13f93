package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/idemstorm/idemstorm/harness"
)

// risk says what a test can harm where nothing can refuse a connection.
func risk(why string) string {
	return "nothing can refuse a connection here, because " + why + ". If your service or its migration takes the address " +
		"of a store from its code or a config file, or lets .env override the environment, the test changes your own data"
}

var errNoAgreement = errors.New("nothing was run. Stop your own stores, or check where the service gets their addresses; " +
	"then add --unguarded")

// agree asks before the first command of a new target file runs. Only the code of a service could show that it reaches
// no store of the user, so it asks whatever the project's variables say.
func (f *curlFlags) agree(ctx context.Context, w io.Writer, why string) error {
	if why == "" || !f.drafted {
		return nil
	}
	f.warned = true
	if warn(risk(why)); !f.getAgreement(ctx, w, f.save) {
		return fmt.Errorf("%s was not saved, and %w", f.save, errNoAgreement)
	}
	return nil
}

// agreeToFile asks before the first test of a loaded file on this machine: a colleague may have written it under the
// seal. Loading has named the risk.
func (f *testFlags) agreeToFile(ctx context.Context, w io.Writer) error {
	if why, _ := harness.Exposure(f.target); why == "" || !harness.GuidesSetup(f.target) {
		return nil
	}
	if _, err := os.Stat(agreementFile(f.file)); err == nil || f.curl.getAgreement(ctx, w, f.file) {
		return nil
	}
	return errNoAgreement
}

// getAgreement takes --unguarded or the user's key, and remembers a yes.
func (f *curlFlags) getAgreement(ctx context.Context, w io.Writer, file string) bool {
	f.unguarded = f.unguarded || hasUser() && newPrompt(w, file).agrees(ctx)
	if note := agreementFile(file); f.unguarded && os.MkdirAll(filepath.Dir(note), 0o755) == nil {
		_ = os.WriteFile(note, nil, 0o600) // without it, the next test asks again
	}
	return f.unguarded
}

// agreementFile exists once this user has agreed to test a target file; "" without a cache folder.
func agreementFile(file string) string {
	cache, noCache := os.UserCacheDir()
	path, err := filepath.Abs(file)
	if noCache != nil || err != nil {
		return ""
	}
	return filepath.Join(cache, "idemstorm", "agreed", fmt.Sprintf("%.16x", sha256.Sum256([]byte(path))))
}

func (p prompt) agrees(ctx context.Context) bool {
	key, _ := p.read(ctx, "If you are not sure, stop your own stores first. Press y to run the test, or any other key to stop: ")
	return strings.EqualFold(key, "y")
}
