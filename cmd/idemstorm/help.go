package main

import (
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/docs"
)

// contentsTopic is the argument of "idemstorm help" that lists the pages.
const contentsTopic = "manual"

func newHelpCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND | PAGE]",
		Short: "Explain a command, or print a page of the manual",
		Long:  `Help explains a command, or prints a page of the manual. "idemstorm help manual" lists the pages.`,
		Example: `  idemstorm help run
  idemstorm help troubleshooting
  idemstorm help guides/test   # the guide that has the name of a command`,
		ValidArgsFunction: func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			return helpTopics(cmd.Root(), args), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			named, _, err := cmd.Root().Find(args)
			if err != nil {
				return err
			}
			if len(args) == 0 || named.HasParent() {
				named.InitDefaultHelpFlag()
				return named.Help()
			}
			text, found := newManual(named).text(args[0])
			if !found {
				return fmt.Errorf("there is no command or page %q%s; see idemstorm help manual",
					args[0], similarNames(args[0], helpTopics(named, nil)))
			}
			_, err = io.WriteString(cmd.OutOrStdout(), text)
			return err
		},
	}
}

// helpTopics lists the words that can follow some arguments of "idemstorm help".
func helpTopics(root *cobra.Command, args []string) (topics []string) {
	named, rest, err := root.Find(args)
	if err != nil || len(rest) > 0 {
		return nil
	}
	for _, sub := range named.Commands() {
		if sub.IsAvailableCommand() {
			topics = append(topics, sub.Name())
		}
	}
	if named.HasParent() {
		return topics
	}
	return slices.Concat(topics, []string{contentsTopic}, slices.Sorted(maps.Values(newManual(root))))
}

// manual has the topic of each page, such as "stores" for guides/stores.md. A topic keeps its folder if a command or
// an earlier page has its name, as in "guides/test".
type manual map[string]string

func newManual(root *cobra.Command) manual {
	taken := map[string]bool{contentsTopic: true}
	for _, cmd := range root.Commands() {
		taken[cmd.Name()] = true
	}
	m := manual{}
	for _, file := range manualFiles() {
		topic := strings.TrimSuffix(strings.TrimSuffix(file, "/README.md"), ".md")
		if short := path.Base(topic); !taken[short] {
			topic = short
		}
		taken[topic] = true
		m[file] = topic
	}
	return m
}

// manualFiles lists the pages, beginning with the guides.
func manualFiles() (files []string) {
	for _, pattern := range []string{"guides/*", "reference/*", "schema/*", "results/*", "*.md", "internals/*"} {
		matches, _ := fs.Glob(docs.Pages, pattern) // the patterns are valid
		files = append(files, matches...)
	}
	return files
}

// text returns a page by its topic, or by a path such as docs/guides/stores.md, which older target files name.
func (m manual) text(name string) (text string, found bool) {
	if name == contentsTopic {
		return m.contents(), true
	}
	name, _, _ = strings.Cut(strings.TrimPrefix(name, "docs/"), "#")
	for file, topic := range m {
		if name == topic || name == file || name+".md" == file {
			return m.page(file), true
		}
	}
	return "", false
}

func (m manual) contents() string {
	var list strings.Builder
	list.WriteString("Print a page with: idemstorm help PAGE\n\n")
	for _, file := range manualFiles() {
		if path.Ext(file) == ".md" {
			title, _, _ := strings.Cut(m.page(file), "\n")
			fmt.Fprintf(&list, "  %-22s %s\n", m[file], strings.TrimPrefix(title, "# "))
		}
	}
	return list.String()
}

// relativeLink matches a Markdown link without a scheme. Its groups are the label and the file.
var relativeLink = regexp.MustCompile(`!?\[([^\[\]\n]+)\]\(([\w./-]*)(?:#[\w-]+)?\)`)

// page returns the text of a file, with the command that prints each page to which it links.
func (m manual) page(file string) string {
	text, _ := docs.Pages.ReadFile(file) // manualFiles has listed it
	if path.Ext(file) != ".md" {
		return string(text)
	}
	return relativeLink.ReplaceAllStringFunc(string(text), func(link string) string {
		parts := relativeLink.FindStringSubmatch(link)
		label, linked := parts[1], path.Join(path.Dir(file), parts[2])
		switch {
		case parts[2] == "":
			return label
		case m[linked] != "":
			return fmt.Sprintf("%s (idemstorm help %s)", label, m[linked])
		}
		return fmt.Sprintf("%s (in the repository: %s)", label, path.Join("docs", linked))
	})
}
