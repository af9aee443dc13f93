//go:build live

package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestTheHelpOfTestBeginsWithTheUsualFlagsAndShowsEachFlagOnce(t *testing.T) {
	var help strings.Builder
	root := newRootCommand()
	root.SetOut(&help)
	root.SetArgs([]string{"test", "--help"})
	cmd, err := root.ExecuteC()
	if err != nil {
		t.Fatal(err)
	}
	var shown, all []string
	for _, m := range regexp.MustCompile(`(?m)^  (?:-\w, |    )--([a-z-]+)`).FindAllStringSubmatch(help.String(), -1) {
		shown = append(shown, m[1])
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			all = append(all, f.Name)
		}
	})
	if !slices.Equal(slices.Sorted(slices.Values(shown)), all) {
		t.Fatalf("the help shows %v, and the command has %v", shown, all)
	}
	if usual := []string{"record", "curl", "schema", "migrate", "env", "key"}; !slices.Equal(shown[:len(usual)], usual) {
		t.Errorf("the help begins with %v", shown)
	}
}
