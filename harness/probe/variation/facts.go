package variation

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// Facts are everything that the result of the variations follows from.
type Facts struct {
	Contract contract.Contract `json:"contract"`
	Effects  effect.Facts      `json:"effects"`
	OneUser  bool              `json:"one_user,omitempty"` // the target file gives no other stage a second one
	Tried    []tried           `json:"tried"`
	Left     int               `json:"left,omitempty"`    // values that were not varied
	NoWork   bool              `json:"no_work,omitempty"` // the controls showed no work, so nothing was tried

	Number      string `json:"number,omitempty"`       // see SharedID
	OfMail      bool   `json:"of_mail,omitempty"`      // the same
	OnlySenders bool   `json:"only_senders,omitempty"` // the request has no other key, so no contract says how it is compared
}

// Judge gives the result of the facts.
func Judge(f Facts) verdict.Variations {
	controls := effect.Classify(f.Effects)
	j := judge{work: learnWork(controls), contract: f.Contract, oneUser: f.OneUser, tried: f.Tried, onlySenders: f.OnlySenders}
	result := j.result()
	if f.Number != "" {
		j.askAboutSenders(&result, f.Number, f.OfMail)
	}
	result.Open = append(result.Open, f.Effects.Missing...)
	result.Ledger = invariant.JudgeEffects(controls.Controls()).Ledger
	if len(j.work.usual) == 0 {
		result.NotChecked = append(result.NotChecked, "variations of the request, because no captured change tells an execution from a repetition")
	} else if f.NoWork {
		result.Open = append(result.Open, "with the new answers, the request can be varied; test again")
	}
	if f.Left > 0 {
		result.NotChecked = append(result.NotChecked, fmt.Sprintf("variations of the last %d values of the request", f.Left))
	}
	return result
}

const fileFacts = "facts.json.gz"

// RemoveFacts removes those of an earlier test from a folder.
func RemoveFacts(dir string) error { return os.RemoveAll(filepath.Join(dir, fileFacts)) }

// SaveFacts writes redacted facts into a folder, unless they no longer give the result of the real values.
func SaveFacts(dir string, redacted Facts, actual verdict.Variations) error {
	same := func(a, b verdict.Variation) bool { return a.Result == b.Result && a.Invariant == b.Invariant }
	if !slices.EqualFunc(Judge(redacted).Tried, actual.Tried, same) {
		return nil
	}
	return journal.Save(filepath.Join(dir, fileFacts), redacted)
}

// Rejudge judges the facts in a folder with other declarations.
func Rejudge(dir string, declare func(*effect.Declared)) (verdict.Variations, error) {
	saved, err := journal.Load[Facts](filepath.Join(dir, fileFacts))
	if err != nil {
		return verdict.Variations{}, err
	}
	declare(&saved.Effects.Declared)
	return Judge(saved), nil
}
