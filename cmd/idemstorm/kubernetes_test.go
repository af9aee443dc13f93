package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/target"
)

// manifest has the fields of the Kubernetes API that the test reads.
type manifest struct {
	Data map[string]string
	Spec struct {
		Selector struct {
			MatchLabels map[string]string `yaml:"matchLabels"`
		}
		Template struct {
			Metadata struct{ Labels map[string]string }
			Spec     struct{ Containers []struct{ Args []string } }
		}
	}
}

// Its target files are right, and its commands have flags that exist.
func TestTheKubernetesManifestIsValid(t *testing.T) {
	text, err := os.ReadFile("../../docs/guides/kubernetes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	documents := bytes.Split(text, []byte("\n---\n"))
	var files, workers, load manifest
	for i, into := range []*manifest{&files, &workers, &load} {
		if err := yaml.Unmarshal(documents[i], into); err != nil {
			t.Fatal(err)
		}
	}
	if len(documents) != 3 || len(files.Data) != 2 {
		t.Fatalf("%d documents and %d target files", len(documents), len(files.Data))
	}
	dir := t.TempDir()
	for name, content := range files.Data {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := target.Load(path); err != nil {
			t.Error(err)
		}
	}
	if workers.Spec.Selector.MatchLabels["app"] != workers.Spec.Template.Metadata.Labels["app"] {
		t.Error("the deployment does not select its own pods")
	}
	for _, m := range []manifest{workers, load} {
		arguments := m.Spec.Template.Spec.Containers[0].Args
		cmd, rest, err := newRootCommand().Find(arguments)
		if err == nil {
			err = cmd.ParseFlags(rest)
		}
		if err != nil {
			t.Errorf("%s: %v", strings.Join(arguments, " "), err)
		}
	}
}
