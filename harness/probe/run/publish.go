package run

import (
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"golang.org/x/sync/errgroup"
)

// publisher copies the files of a run without their secrets.
type publisher struct {
	from, to string
	secrets  *redact.Redactor
	changed  []string // names of files
}

// publish learns the secrets of all files before it writes the first one.
func (p *publisher) publish() error {
	defer saveMemory(p.from)()
	names, err := listFiles(p.from)
	if err != nil {
		return err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return filepath.Ext(name) == history.Suffix }) // its writer has failed
	for _, name := range names {
		if err := p.learn(name); err != nil {
			return fmt.Errorf("look for secrets in %s: %w", name, err)
		}
	}
	if slices.Contains(names, FilePlan) {
		for o := range history.ScanOperations(filepath.Join(p.from, FilePlan)) {
			p.secrets.Keep(o.Key, o.Token)
		}
	}
	var copying errgroup.Group
	copying.SetLimit(2) // each takes memory
	changed := make([]bool, len(names))
	for i, name := range names {
		copying.Go(func() (err error) {
			if changed[i], err = p.copy(name); err != nil {
				return fmt.Errorf("save %s: %w", name, err)
			}
			return nil
		})
	}
	err = copying.Wait()
	for i, name := range names {
		if changed[i] {
			p.changed = append(p.changed, name)
		}
	}
	return err
}

func (p *publisher) learn(name string) error {
	switch path := filepath.Join(p.from, name); name {
	case FileScenario, FileContract, FileLatency:
		return nil
	case FilePlan:
		return learnEach(p.secrets, history.ScanOperations(path))
	case FileHistory:
		return learnEach(p.secrets, history.Scan(path))
	case FileEvidence, fileBefore:
		set, err := evidence.Load(path)
		p.secrets.Learn(set)
		return err
	case fileEffects:
		return journal.Read(path, func(f effect.Facts) { p.secrets.Learn(f) })
	case fileChanges:
		return journal.Read(path, func(changes []effect.Change) { p.secrets.Learn(changes) })
	default:
		return p.secrets.LearnFile(path)
	}
}

func learnEach[T any](secrets *redact.Redactor, items iter.Seq2[T, error]) error {
	for item, err := range items {
		if err != nil {
			return err
		}
		secrets.Learn(item)
	}
	return nil
}

// copy reads facts by their types, so that the names of their own members never count as fields of the service.
func (p *publisher) copy(name string) (changed bool, err error) {
	switch from, to := filepath.Join(p.from, name), filepath.Join(p.to, name); name {
	case FileScenario, FileLatency: // nothing in them comes from the service
		data, err := os.ReadFile(from)
		return false, errors.Join(err, os.WriteFile(to, data, 0o644))
	case FileContract:
		promised, err := readContract(p.from, target.Settings{})
		err = errors.Join(err, atomicfile.WriteJSON(to, redacted(p.secrets, promised, &changed), "  "))
		return changed, err
	case FilePlan:
		var unread error
		err = history.WriteOperations(to, func(yield func(history.Operation) bool) {
			for o, err := range history.ScanOperations(from) {
				if unread = err; err != nil || !yield(redacted(p.secrets, o, &changed)) {
					return
				}
			}
		})
		return changed, errors.Join(unread, err)
	case FileHistory:
		writer, err := history.Create(to)
		if err != nil {
			return false, err
		}
		err = writer.Copy(func(yield func(history.Event, error) bool) {
			for e, err := range history.Scan(from) {
				if !yield(redacted(p.secrets, e, &changed), err) {
					return
				}
			}
		}, 0)
		return changed, errors.Join(err, writer.Close())
	case FileEvidence, fileBefore:
		set, err := evidence.Load(from)
		err = errors.Join(err, evidence.Save(to, redacted(p.secrets, set, &changed)))
		return changed, err
	case fileEffects:
		err := journal.Copy(from, to, func(f effect.Facts) effect.Facts { return redacted(p.secrets, f, &changed) })
		return changed, err
	case fileChanges:
		err := journal.Copy(from, to, func(changes []effect.Change) []effect.Change { return redacted(p.secrets, changes, &changed) })
		return changed, err
	default:
		return p.secrets.CopyFile(from, to)
	}
}

// redacted sets changed if v had a secret.
func redacted[T any](secrets *redact.Redactor, v T, changed *bool) T {
	out := redact.Value(secrets, v)
	*changed = *changed || !reflect.DeepEqual(out, v)
	return out
}
