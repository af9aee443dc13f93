package verdict

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// File is the name of a run's own file in its directory.
const File = "run.json"

// The errors of Load about a file that is not as it was written.
var (
	// ErrDamaged means that the file cannot be used.
	ErrDamaged = errors.New("not a whole run.json")
	// ErrChanged means that the file was read, and the run is returned, but its content was changed.
	ErrChanged = errors.New("the file was changed since it was written: its seal does not fit")
)

// noSeal is in the place of the seal while the seal is computed. The seal detects accidental changes. It is not a signature, and anybody can compute
// a new one.
var noSeal = strings.Repeat("0", hex.EncodedLen(sha256.Size))

// Save writes run.json into dir, completely or not at all.
func Save(dir string, run Run) error {
	if run.Schema == 0 {
		run.Schema = RunSchema
	}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	run.Seal = noSeal
	if err := e.Encode(run); err != nil {
		return fmt.Errorf("encode %s: %w", File, err)
	}
	return atomicfile.Write(filepath.Join(dir, File), func(w io.Writer) error {
		_, err := w.Write(bytes.Replace(b.Bytes(), []byte(noSeal), []byte(digestOf(b.Bytes())), 1))
		return err
	})
}

func digestOf(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// Load reads the run.json of dir, of this or an older schema version. A damaged file or a newer version is an error. With ErrChanged it also returns
// the run.
func Load(dir string) (Run, error) {
	path := filepath.Join(dir, File)
	b, err := os.ReadFile(path)
	if err != nil {
		return Run{}, fmt.Errorf("read the run: %w", err)
	}
	if err := atomicfile.Refuse(path, b, RunSchema); err != nil {
		return Run{}, err
	}
	var run Run
	if err := json.Unmarshal(b, &run); err != nil {
		return Run{}, fmt.Errorf("read %s: %w: %w", path, ErrDamaged, err)
	}
	run.TooRedacted = run.TooRedacted || result.SavedAsTooRedacted(run.Damage)
	unchanged := len(run.Seal) == len(noSeal) && digestOf(bytes.Replace(b, []byte(run.Seal), []byte(noSeal), 1)) == run.Seal
	if run.Seal == "" { // older files have neither seals nor digests
		unchanged = len(run.Digests) == 0
	}
	switch {
	case !unchanged:
		return run, fmt.Errorf("read %s: %w", path, ErrChanged)
	case run.Schema < 1:
		return Run{}, fmt.Errorf("read %s: %w: it has no schema version", path, ErrDamaged)
	}
	return run, nil
}
