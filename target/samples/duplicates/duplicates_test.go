// Package duplicates_test holds the pages on webhooks, forms and background jobs to the files that cases.yaml tests.
package duplicates_test

import (
	"os"
	"strings"
	"testing"
)

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestThePagesShowTheTestedFiles(t *testing.T) {
	for file, page := range map[string]string{"webhook": "webhooks", "two-events": "webhooks", "refund": "webhooks", "form": "target-file", "job": "background-jobs", "cron": "background-jobs"} {
		if !strings.Contains(read(t, "../../../docs/guides/"+page+".md"), read(t, file+".yaml")) {
			t.Errorf("docs/guides/%s.md does not show %s.yaml as it is", page, file)
		}
	}
}
