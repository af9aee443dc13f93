package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

type step struct {
	Name  string            `yaml:"name"`
	ID    string            `yaml:"id"`
	Uses  string            `yaml:"uses"`
	With  map[string]string `yaml:"with"`
	If    string            `yaml:"if"`
	Shell string            `yaml:"shell"`
	Run   string            `yaml:"run"`
	Env   map[string]string `yaml:"env"`
}

// action is action.yml. Parsing rejects unknown fields.
type action struct {
	Name        string            `yaml:"name"`
	Description string            `yaml:"description"`
	Branding    map[string]string `yaml:"branding"`
	Inputs      map[string]struct {
		Description string `yaml:"description"`
		Default     string `yaml:"default"`
	} `yaml:"inputs"`
	Runs struct {
		Using string `yaml:"using"`
		Steps []step `yaml:"steps"`
	} `yaml:"runs"`
}

func readAction(t *testing.T) (a action) {
	t.Helper()
	text, err := os.ReadFile("../../action.yml")
	if err == nil {
		err = yaml.Load(text, &a, yaml.WithKnownFields())
	}
	if err != nil {
		t.Fatal(err)
	}
	return a
}

var expression = regexp.MustCompile(`\$\{\{ inputs\.([a-z0-9-]+) \}\}`)

// fill replaces the inputs in a text by their defaults.
func (a action) fill(t *testing.T, text string) string {
	return expression.ReplaceAllStringFunc(text, func(input string) string {
		name := expression.FindStringSubmatch(input)[1]
		if _, known := a.Inputs[name]; !known {
			t.Errorf("action.yml has no input %s", name)
		}
		return a.Inputs[name].Default
	})
}

// runs says whether GitHub runs a step.
func (a action) runs(t *testing.T, s step, failed bool) bool {
	if s.If == "" {
		return !failed
	}
	for term := range strings.SplitSeq(strings.TrimSuffix(strings.TrimPrefix(s.If, "${{ "), " }}"), " && ") {
		term = strings.Replace(term, "steps.choose.outputs.", "inputs.", 1) // as for a file with one request
		input, isInput := strings.CutSuffix(term, " == 'true'")
		switch {
		case term == "inputs.test != 'true'":
			if a.Inputs["test"].Default == "true" {
				return false
			}
		case term == "inputs.version == 'latest'", term == "steps.install.outputs.built == 'true'", term == "inputs.recorded != 'true'": // as in a first job
		case isInput:
			if a.fill(t, "${{ "+input+" }}") != "true" {
				return false
			}
		case term != "!cancelled()" && term != "steps.install.outcome == 'success'":
			t.Errorf("%s: the test does not know the condition %s", s.Name, term)
		}
	}
	return true
}
