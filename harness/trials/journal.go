package trials

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"
)

// Entry is one measurement of the track record: a trial, a luck rate, or a search.
type Entry struct {
	Variant    string        `json:"variant"`
	Scenario   string        `json:"scenario,omitempty"`
	Seed       uint64        `json:"seed,omitempty"`
	Caught     bool          `json:"caught,omitempty"`
	Detection  time.Duration `json:"detection_ns,omitempty"`
	Operations int64         `json:"operations,omitempty"` // until the first violation
	Luck       *Luck         `json:"luck,omitempty"`
	Search     *SearchResult `json:"search,omitempty"`
}

// Journal saves the measurements of a track record, one per line, so that an interrupted command can continue. An incomplete last line is
// measured again.
type Journal struct {
	out     io.WriteCloser // nil without a file
	entries []Entry
}

// OpenJournal reads the entries of a file and prepares it for more. Without a path, the journal is only in memory.
func OpenJournal(path string) (*Journal, error) {
	j := &Journal{}
	if path == "" {
		return j, nil
	}
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open the journal: %w", err)
	}
	complete := int64(0) // bytes of complete lines
	lines := bufio.NewReader(file)
	for {
		line, readErr := lines.ReadBytes('\n')
		if readErr != nil {
			break
		}
		var e Entry
		if err := json.Unmarshal(line, &e); err != nil {
			err = fmt.Errorf("journal %s: line %d is not a measurement (%w); remove the line or the file", path, len(j.entries)+1, err)
			return nil, errors.Join(err, file.Close())
		}
		j.entries = append(j.entries, e)
		complete += int64(len(line))
	}
	if err := file.Truncate(complete); err != nil {
		return nil, errors.Join(fmt.Errorf("journal %s: %w", path, err), file.Close())
	}
	j.out = file
	return j, nil
}

// Close closes the file.
func (j *Journal) Close() error {
	if j.out == nil {
		return nil
	}
	return j.out.Close()
}

func (j *Journal) add(e Entry) error {
	j.entries = append(j.entries, e)
	if j.out == nil {
		return nil
	}
	if err := json.NewEncoder(j.out).Encode(e); err != nil {
		return fmt.Errorf("write the journal: %w", err)
	}
	return nil
}

// Add adds the result of a trial.
func (j *Journal) Add(r Result) error {
	return j.add(Entry{
		Variant: r.Variant, Scenario: r.Scenario.Name, Seed: r.Seed, Caught: r.Right, Detection: r.TimeToViolation(), Operations: r.FirstOps,
	})
}

// measure returns the entry of a variant that is wanted. If the journal has none, it takes the measurement, adds it, and calls measured.
func (j *Journal) measure(variant string, wanted func(Entry) bool, measured func(Entry), take func() (Entry, error)) (Entry, error) {
	for _, e := range j.entries {
		if e.Variant == variant && wanted(e) {
			return e, nil
		}
	}
	e, err := take()
	if err != nil {
		return e, err
	}
	e.Variant = variant
	measured(e)
	return e, j.add(e)
}

// Missing returns the trials that are not in the journal.
func (j *Journal) Missing(trials []Trial) []Trial {
	return slices.DeleteFunc(slices.Clone(trials), func(t Trial) bool { return slices.ContainsFunc(j.entries, matches(t)) })
}

func matches(t Trial) func(Entry) bool {
	return func(e Entry) bool {
		return e.Luck == nil && e.Search == nil && e.Variant == t.Variant && e.Scenario == t.Scenario.Name && e.Seed == t.Seed
	}
}

// of returns the entries for a variant's trials.
func (j *Journal) of(variant string, trials []Trial) (out []Entry) {
	for _, t := range trials {
		if at := slices.IndexFunc(j.entries, matches(t)); t.Variant == variant && at >= 0 {
			out = append(out, j.entries[at])
		}
	}
	return out
}
