package sqlschema

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// sqitchPlan is the plan of a Sqitch project, for its folder or its folder deploy; "" for any other folder.
func sqitchPlan(folder string) string {
	if filepath.Base(folder) == "deploy" {
		folder = filepath.Dir(folder)
	}
	if plan := filepath.Join(folder, "sqitch.plan"); exists(plan) {
		return plan
	}
	return ""
}

// sqitchFiles are the deploy scripts in the order of a plan.
func sqitchFiles(plan string) (files []string, err error) {
	data, err := textfile.Read(plan, textfile.Schema)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Text(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", plan, err)
	}
	var entries []string // changes, and tags with their @
	for line := range strings.Lines(text) {
		words := strings.Fields(strings.TrimLeft(line, "+ \t"))
		if len(words) > 0 && !strings.ContainsAny(words[0][:1], "#%") {
			entries = append(entries, words[0])
		}
	}
	script := func(name string) string { return filepath.Join(filepath.Dir(plan), "deploy", name+".sql") }
	for i, change := range entries {
		if change[0] == '@' {
			continue
		}
		// A change that is reworked later has its script under a tag between the two.
		between := entries[i+1:]
		between = between[:max(0, slices.Index(between, change))]
		tagged := func(tag string) bool { return tag[0] == '@' && exists(script(change+tag)) }
		if at := slices.IndexFunc(between, tagged); at >= 0 {
			change += between[at]
		}
		if !exists(script(change)) {
			return nil, fmt.Errorf("%s: there is no %s; run Sqitch with schema.command", plan, script(change))
		}
		files = append(files, script(change))
	}
	return files, nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
