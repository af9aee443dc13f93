package main

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/docs/schema"
)

// runFiles maps the files of a run directory to their schemas.
var runFiles = map[string]string{
	"run.json": schema.Run, "plan.jsonl.gz": schema.PlanLine, "history.jsonl.gz": schema.HistoryLine, "evidence.json": schema.Evidence,
	"scenario.yaml": schema.Scenario,
}

func fitRun(complain func(string, ...any), dir string) {
	for file, name := range runFiles {
		fit(complain, name, filepath.Join(dir, file))
	}
}

// fit checks a file against a schema: JSON, YAML, or lines of JSON, compressed or not.
func fit(complain func(string, ...any), name, path string) {
	s, err := schema.Compile(name)
	if err != nil {
		complain("%v", err)
		return
	}
	texts, err := textsOf(path)
	if err != nil || len(texts) == 0 {
		complain("%s: %d texts, %v", path, len(texts), err)
	}
	for i, text := range texts {
		value, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
		if err == nil {
			err = s.Validate(value)
		}
		if err != nil {
			complain("%s, text %d does not fit %s: %v\n%.300s", path, i+1, name, err, text)
			return
		}
	}
}

func textsOf(path string) (texts [][]byte, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	switch base := filepath.Base(path); {
	case strings.HasSuffix(base, ".jsonl.gz"):
		zip, err := gzip.NewReader(bytes.NewReader(data))
		if err != nil {
			return nil, err
		}
		return linesOf(bufio.NewReader(zip))
	case strings.HasSuffix(base, ".jsonl"):
		return linesOf(bufio.NewReader(bytes.NewReader(data)))
	case strings.HasSuffix(base, ".yaml"):
		data, err = asJSON(data)
	}
	return [][]byte{data}, err
}

func linesOf(r *bufio.Reader) (lines [][]byte, err error) {
	s := bufio.NewScanner(r)
	s.Buffer(nil, 64<<20)
	for s.Scan() {
		lines = append(lines, bytes.Clone(s.Bytes()))
	}
	return lines, s.Err()
}

// asJSON converts YAML to JSON, for the schemas.
func asJSON(text []byte) ([]byte, error) {
	var value any
	if err := yaml.Unmarshal(text, &value); err != nil {
		return nil, err
	}
	return json.Marshal(value)
}
