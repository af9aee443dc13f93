//go:build live && sweep

package services_test

import (
	"os"
	"regexp"
	"testing"
)

// Few keys are enough here, and one mistake for each way of finding it and each invariant. make zoo tests the others.
func TestSweepEachMistakeIsFoundForItsReasonAndTheRightServicesAreClean(t *testing.T) {
	list, err := os.ReadFile("services.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := regexp.MustCompile(`scenario: (\[?)race`).ReplaceAllString(string(list), "scenario: ${1}few-keys.yaml")
	text += "  - {target: wallet/init.yaml, env: {BUG: duplicate-told-insufficient-fund}, scenario: race, explore: true, expect: executed-not-refused}\n"
	text += "  - {target: wallet/init.yaml, env: {BUG: debit-outside-transaction}, crash_points: [cut-before], expect: at-most-once}\n"

	var names []string
	seen := map[string]bool{}
	for _, service := range regexp.MustCompile(`target: (\w+)/(\w+)\.yaml(?:, env: \{BUG: ([a-z0-9-]+)\}(.+?)(?:, because:.*)?\})?`).FindAllStringSubmatch(text, -1) {
		file, bug, found := service[2], service[3], service[4]
		switch {
		case bug == "" && file == "wallet": // cases.yaml takes it through all stages
		case bug == "":
			names = append(names, file)
		case !seen[bug] && !seen[found] || file == "init" || file == "evidence":
			names = append(names, file+"-"+bug)
			seen[found] = true
		}
		seen[bug] = true
	}
	runList(t, text, names...)
}
