package draft

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/prompt"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

var errNoAgreement = errors.New("nothing was run. Stop your own stores, or check where the service gets their addresses; " +
	"then add --unguarded")

// agree asks before the first command of a new target file runs. Only the code of a service could show that it reaches
// no store of the user, so it asks whatever the project's variables say.
func (f *Options) agree(ctx context.Context, w io.Writer, why string) error {
	if why == "" || !f.Drafted {
		return nil
	}
	f.Warned = true
	if console.Warn(targetfile.Risk(why)); !f.getAgreement(ctx, w, f.Save) {
		return fmt.Errorf("%s was not saved, and %w", f.Save, errNoAgreement)
	}
	return nil
}

// AgreeToFile asks before the first test of a loaded file on this machine: a colleague may have written it under the
// seal. Loading has named the risk.
func (f *Options) AgreeToFile(ctx context.Context, w io.Writer, file string, t target.Target) error {
	if unnamed.WhyUnguarded(t) == "" {
		return nil
	}
	if _, err := os.Stat(agreementFile(file)); err == nil || f.getAgreement(ctx, w, file) {
		return nil
	}
	return errNoAgreement
}

// getAgreement takes --unguarded or the user's key, and remembers a yes.
func (f *Options) getAgreement(ctx context.Context, w io.Writer, file string) bool {
	f.Unguarded = f.Unguarded || prompt.HasUser() && prompt.New(w, file).Agrees(ctx)
	if note := agreementFile(file); f.Unguarded && os.MkdirAll(filepath.Dir(note), 0o755) == nil {
		_ = os.WriteFile(note, nil, 0o600) // without it, the next test asks again
	}
	return f.Unguarded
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
