// Package manpage writes the help of each command in the format of man(1).
package manpage

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/idemstorm/idemstorm/harness/probe/run"
)

// writeManPages writes the pages of a command and of those below it.
func writeManPages(cmd *cobra.Command, dir string, date time.Time) error {
	var related []string
	if cmd.HasParent() {
		related = append(related, manName(cmd.Parent())+"(1)")
	}
	for _, below := range cmd.Commands() {
		if below.IsAvailableCommand() {
			related = append(related, manName(below)+"(1)")
			if err := writeManPages(below, dir, date); err != nil {
				return err
			}
		}
	}
	cmd.InitDefaultHelpFlag()
	page := fmt.Appendf(nil, ".TH %q \"1\" %q %q \"Idemstorm\"\n.nh\n",
		strings.ToUpper(manName(cmd)), date.Format("Jan 2006"), "idemstorm "+run.Version())
	section := func(title, text string) {
		if text != "" {
			page = fmt.Appendf(page, ".SH %s\n%s\n", title, text)
		}
	}
	section("NAME", roff(manName(cmd)+" - "+cmd.Short))
	section("SYNOPSIS", roff(cmd.UseLine()))
	section("DESCRIPTION", roffAsWritten(cmp.Or(cmd.Long, cmd.Short)))
	section("OPTIONS", roffFlags(cmd.NonInheritedFlags()))
	section("OPTIONS INHERITED FROM PARENT COMMANDS", roffFlags(cmd.InheritedFlags()))
	section("EXAMPLE", roffAsWritten(cmd.Example))
	section("SEE ALSO", roff(strings.Join(related, ", ")))
	return os.WriteFile(filepath.Join(dir, manName(cmd)+".1"), page, 0o644)
}

func manName(cmd *cobra.Command) string { return strings.ReplaceAll(cmd.CommandPath(), " ", "-") }

// roff escapes a text. A line that begins with a point or a quote would be a request.
func roff(text string) string {
	return strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "\n.", "\n\\&.").Replace("\n" + text)[1:]
}

// roffAsWritten keeps the lines of a text that are indented, such as tables, and lets the others flow.
func roffAsWritten(text string) string {
	var lines []string
	for line := range strings.Lines(text) {
		if line = roff(strings.TrimRight(line, " \n")); strings.HasPrefix(line, " ") {
			line = ".nf\n" + line + "\n.fi"
		}
		lines = append(lines, line)
	}
	return strings.ReplaceAll(strings.Join(lines, "\n"), "\n.fi\n.nf", "")
}

// roffFlags gives each flag a paragraph, with the words of --help.
func roffFlags(flags *pflag.FlagSet) string {
	var paragraphs []string
	flags.VisitAll(func(flag *pflag.Flag) {
		if name, usage, shown := FlagHelp(flag); shown {
			paragraphs = append(paragraphs, ".TP\n.B "+roff(name)+"\n"+roff(usage))
		}
	})
	return strings.Join(paragraphs, "\n")
}

// FlagHelp returns the two columns that --help has for a flag. A hidden flag is not shown.
func FlagHelp(flag *pflag.Flag) (name, usage string, shown bool) {
	var alone pflag.FlagSet
	alone.AddFlag(flag)
	name, usage, shown = strings.Cut(strings.TrimSpace(PlainSwitches(alone.FlagUsages())), "   ")
	return name, strings.Join(strings.Fields(usage), " "), shown
}

// PlainSwitches shows each switch in a text of pflag without the values that it may take.
func PlainSwitches(usages string) string {
	const values = "[=true|false]"
	return strings.ReplaceAll(usages, values, strings.Repeat(" ", len(values)))
}

// Write writes a page for each command into dir. SOURCE_DATE_EPOCH fixes their date.
func Write(root *cobra.Command, dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("create the directory for the manual pages: %w", err)
	}
	date := time.Now()
	if epoch := os.Getenv("SOURCE_DATE_EPOCH"); epoch != "" {
		seconds, err := strconv.ParseInt(epoch, 10, 64)
		if err != nil {
			return fmt.Errorf("SOURCE_DATE_EPOCH is %q; set it to the seconds since 1970", epoch)
		}
		date = time.Unix(seconds, 0).UTC()
	}
	if err := writeManPages(root, dir, date); err != nil {
		return fmt.Errorf("write the manual pages: %w", err)
	}
	return nil
}
