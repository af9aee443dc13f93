package rig

import (
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/reports/html"
)

// savedGuesses reads what an earlier release has guessed in the exploration that it has saved in dir.
func savedGuesses(dir string) invariant.Guesses {
	var saved struct{ Assumed []string }
	data, _ := os.ReadFile(filepath.Join(dir, html.ExplorationFile)) // an exploration that still runs has no result
	_ = json.Unmarshal(data, &saved)                                 // the reader of the result reports its damage
	return invariant.SavedGuesses(saved.Assumed)
}
