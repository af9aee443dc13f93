package services_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestEachMistakeIsInTheList(t *testing.T) {
	list, err := os.ReadFile("services.yaml")
	if err != nil {
		t.Fatal(err)
	}
	inGo := regexp.MustCompile(`(?m)^\t"([a-z0-9-]+)": +func`)
	for file, name := range map[string]*regexp.Regexp{
		"wallet/mistakes.go": inGo, "tickets/mistakes.go": inGo, "shop/mistakes.js": regexp.MustCompile(`(?m)^    '([a-z0-9-]+)'\(\)`),
	} {
		code, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		mistakes := name.FindAllStringSubmatch(string(code), -1)
		if len(mistakes) < 12 {
			t.Errorf("%s: found %d mistakes; has its form changed?", file, len(mistakes))
		}
		for _, mistake := range mistakes {
			listed := regexp.MustCompile(`target: ` + filepath.Dir(file) + `/\w+\.yaml, env: \{BUG: ` + mistake[1] + `\}`)
			if !listed.Match(list) {
				t.Errorf("%s has %s, and services.yaml does not", file, mistake[1])
			}
		}
	}
}
