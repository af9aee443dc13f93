package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// everyCommand calls visit for each command.
func everyCommand(t *testing.T, visit func(*testing.T, *cobra.Command)) {
	t.Helper()
	var walk func(*cobra.Command)
	walk = func(cmd *cobra.Command) {
		t.Run(cmd.CommandPath(), func(t *testing.T) { visit(t, cmd) })
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	walk(newRootCommand())
}

func TestEveryCommandExplainsItselfWithAnExample(t *testing.T) {
	everyCommand(t, func(t *testing.T, cmd *cobra.Command) {
		if cmd.Short == "" || strings.HasSuffix(cmd.Short, ".") {
			t.Errorf("Short is %q: a phrase without a full stop", cmd.Short)
		}
		if len(cmd.Long) <= len(cmd.Short) {
			t.Errorf("Long says no more than Short")
		}
		if !strings.Contains(cmd.Example, "idemstorm "+strings.TrimPrefix(cmd.CommandPath(), "idemstorm ")) && cmd.HasParent() {
			t.Errorf("no example of the command itself: %q", cmd.Example)
		}
	})
}

// Long lines are hard to read in a terminal.
func TestNoLineOfAHelpTextIsLongerThanATerminal(t *testing.T) {
	everyCommand(t, func(t *testing.T, cmd *cobra.Command) {
		for _, text := range []string{cmd.Long, cmd.Example} {
			for line := range strings.Lines(text) {
				if n := len([]rune(strings.TrimRight(line, "\n"))); n > 150 {
					t.Errorf("%d characters: %s", n, line)
				}
			}
		}
	})
}

// Cobra prints only defaults that are not zero. The usage text must explain the others.
func TestEveryFlagSaysWhatItMeansToLeaveItOut(t *testing.T) {
	everyCommand(t, func(t *testing.T, cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Usage == "" || strings.HasSuffix(f.Usage, ".") {
				t.Errorf("--%s: usage %q", f.Name, f.Usage)
			}
			zero := slices.Contains([]string{"", "0", "0s", "[]"}, f.DefValue)
			required := f.Annotations[cobra.BashCompOneRequiredFlag] != nil
			if f.Value.Type() != "bool" && zero && !required && !strings.Contains(f.Usage, "default") {
				t.Errorf("--%s: %q does not say what the default is", f.Name, f.Usage)
			}
		})
	})
}

func TestAnExampleIsACommandLineThatParses(t *testing.T) {
	everyCommand(t, func(t *testing.T, cmd *cobra.Command) {
		for line := range strings.Lines(cmd.Example) {
			for _, words := range commandLines(line) {
				if err := parses(words); err != nil {
					t.Errorf("%s: %v", strings.TrimSpace(line), err)
				}
			}
		}
	})
}

func printedHelp(args ...string) (string, error) {
	var out strings.Builder
	root := newRootCommand()
	root.SetOut(&out)
	root.SetArgs(append([]string{"help"}, args...))
	err := root.Execute()
	return out.String(), err
}

func TestHelpPrintsCommandsAndPages(t *testing.T) {
	for args, want := range map[string]string{
		"":                         "idemstorm help manual",
		"test":                     "Usage:",
		"bench claim":              "--strategies",
		"manual":                   "guides/test",
		"guides/test":              "# Test your service",
		"stores":                   "sealed network (idemstorm help connections)",
		"frameworks":               "Django (in the repository: target/samples/frameworks/django)",
		"docs/guides/ci.md#docker": "# Run it in CI",
		"bundled-server":           "SET NX in Redis decides",
		"reference/conformance":    "| 2.7 | SHOULD | Answer 422",
		"faults":                   "path-hang, on store",
		"profiles":                 "| mismatch | ",
		"target-reference":         "| `effects_within` | ",
		"run-event.json":           `"$schema"`,
	} {
		got, err := printedHelp(strings.Fields(args)...)
		if err != nil || !strings.Contains(got, want) {
			t.Errorf("help %s lacks %q (%v):\n%s", args, want, err, got)
		}
	}
	_, err := printedHelp("storse")
	if err == nil || !strings.Contains(err.Error(), `did you mean "stores"`) {
		t.Errorf("a misspelled page: %v", err)
	}
}

func TestEveryHelpTopicThatTheCodeNamesExists(t *testing.T) {
	named := regexp.MustCompile(`idemstorm help ([a-z][a-z/-]*(?:\.json)?)`)
	topics := helpTopics(newRootCommand(), nil)
	for file, text := range texts(t, ".go", ".yaml", ".md") {
		for _, m := range named.FindAllStringSubmatch(text, -1) {
			if !slices.Contains(topics, m[1]) {
				t.Errorf("%s names %q, which is no topic", file, m[0])
			}
		}
	}
}

func TestNoHelpTextNeedsTheRepository(t *testing.T) {
	everyCommand(t, func(t *testing.T, cmd *cobra.Command) {
		if strings.Contains(cmd.Short+cmd.Long+cmd.UsageString(), "docs/") {
			t.Error("it names a file below docs; write idemstorm help PAGE")
		}
	})
}
