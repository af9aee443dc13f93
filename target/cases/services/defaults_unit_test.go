package services_test

import (
	"os"
	"slices"
	"testing"

	"go.yaml.in/yaml/v4"
)

// withEvidence is the only target file here that has queries.
const withEvidence = "wallet/evidence.yaml"

// listed is a line of services.yaml.
type listed struct {
	Target, Expect string
	Env            struct {
		BUG string `yaml:"BUG"`
	}
}

// listedServices returns the lines of services.yaml, apart from those whose file has evidence.
func listedServices(t *testing.T) []listed {
	var list struct{ Services []listed }
	text, err := os.ReadFile("services.yaml")
	if err == nil {
		err = yaml.Unmarshal(text, &list)
	}
	if err != nil || len(list.Services) == 0 {
		t.Fatal("services.yaml lists no service:", err)
	}
	return slices.DeleteFunc(list.Services, func(s listed) bool { return s.Target == withEvidence })
}

// newestVersion reads the generated schema, since the target imports nothing of the harness.
func newestVersion(t *testing.T) int {
	var schema struct {
		Properties struct{ Version struct{ Enum []int } }
	}
	text, err := os.ReadFile("../../../docs/schema/target.json")
	if err == nil {
		err = yaml.Unmarshal(text, &schema)
	}
	if err != nil {
		t.Fatal(err)
	}
	return slices.Max(schema.Properties.Version.Enum)
}

func TestTheTargetFilesAreWrittenAsUsersWriteThem(t *testing.T) {
	version := newestVersion(t)
	for _, s := range listedServices(t) {
		var got struct {
			Version                  int
			Sealed, Evidence, Always any
		}
		text, err := os.ReadFile(s.Target)
		if err == nil {
			err = yaml.Unmarshal(text, &got)
		}
		if err != nil {
			t.Fatal(err)
		}
		if got.Version != version || got.Sealed != nil || got.Evidence != nil || got.Always != nil {
			t.Errorf("%s must be of version %d, without sealed, evidence and always", s.Target, version)
		}
	}
}
