package combined

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
)

// File is the name of a test's own file in its folder.
const File = "test.json"

// Schema is the version of that file.
const Schema = 1

// Saved is the content of test.json.
type Saved struct {
	Schema int `json:"schema"`
	Result
	Source  Source  `json:"target"`
	Verdict Verdict `json:"verdict"`
}

// Source says where the target file was, and what it said when the test ran. Its paths are relative, with slashes.
type Source struct {
	FromFolder  string   `json:"from_folder"`  // the folder of the test
	FromProject string   `json:"from_project"` // the working directory of the test
	Once        []string `json:"once,omitempty"`
	NotCompared []string `json:"not_compared,omitempty"`
	MayLoseAt   []string `json:"may_lose_at,omitempty"` // the names under calls that have may_be: lost
	MayRepeat   []string `json:"may_repeat,omitempty"`
	MayFailOpen []string `json:"may_fail_open,omitempty"`
	Untested    []string `json:"untested,omitempty"`
	Rest        string   `json:"rest,omitempty"` // a digest of its other fields

	Fields map[string]string `json:"fields,omitempty"` // a digest of each of those fields
}

// Save writes test.json into a folder that exists, completely or not at all.
func (s Saved) Save(dir string) error {
	s.Schema = Schema
	return atomicfile.WriteJSON(filepath.Join(dir, File), s, "  ")
}

// Load reads the test.json of a folder. It leaves the results of the stages in their folders.
func Load(dir string) (s Saved, err error) {
	path := filepath.Join(dir, File)
	data, err := os.ReadFile(path)
	if err != nil {
		return s, fmt.Errorf("read the test: %w", err)
	}
	if err := atomicfile.Refuse(path, data, Schema); err != nil {
		return s, err
	}
	if err := json.Unmarshal(data, &s); err != nil {
		return s, fmt.Errorf("%s is damaged: %w; run the test again", path, err)
	}
	if s.Schema < 1 || len(s.Stages)+len(s.Routes) == 0 || len(s.Stages) != len(s.Verdict.Stages) {
		return s, fmt.Errorf("%s is no whole result of a test; run the test again", path)
	}
	for _, stage := range s.Stages {
		if !filepath.IsLocal(stage.Name) || filepath.Base(stage.Name) != stage.Name {
			return s, fmt.Errorf("%s: %q is no name of a stage; run the test again", path, stage.Name)
		}
	}
	for _, route := range s.Routes {
		if route.Folder != "" && !filepath.IsLocal(route.Folder) {
			return s, fmt.Errorf("%s: %q is no folder of a route; run the test again", path, route.Folder)
		}
	}
	s.upgrade()
	return s, nil
}
