package project

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	shellexpand "mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// This file reads the settings that a service of the Compose file gives to the server of a store.

// Settings are those in the service's mounted configuration files and in its command, which overrides them.
// --transaction-isolation=X and -c transaction_isolation=X both have the name transaction_isolation.
// A switch has the value "". The values may be secrets.
func (s Service) Settings() map[string]string {
	settings, words := map[string]string{}, s.serverArguments()
	for _, file := range s.configFiles(words) {
		text, err := variables.ReadText(file)
		if err != nil {
			settings[filepath.Base(file)] = "" // no server takes it, so the user sees its name
		}
		readConfig(text, settings)
	}
	for i := 0; i < len(words); i++ {
		option, isLong := strings.CutPrefix(words[i], "--")
		hasValue := i+1 < len(words) && !strings.HasPrefix(words[i+1], "-")
		switch {
		case words[i] == "-c" && hasValue:
			i++
			option = words[i]
		case isLong && hasValue && !strings.ContainsAny(option, "= "):
			i++
			option += "=" + words[i]
		case !isLong && strings.HasPrefix(option, "-c"):
			option = option[len("-c"):]
		case !isLong:
			continue
		}
		addSetting(option, settings)
	}
	return settings
}

var (
	runsScript = regexp.MustCompile(`^\S*\b(ba|a|da)?sh -[a-z]*c$`)
	// flagsVariable matches the variables whose words some images add to their command, such as MYSQL_EXTRA_FLAGS.
	flagsVariable = regexp.MustCompile(`_EXTRA_FLAGS$`)
)

// serverArguments also looks into sh -c "…".
func (s Service) serverArguments() []string {
	words := slices.Clone(s.Command)
	if len(words) > 2 && runsScript.MatchString(words[0]+" "+words[1]) {
		words = wordsOfScript(words[2], s.Env)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Env)) {
		if flagsVariable.MatchString(name) {
			words = append(words, strings.Fields(s.Env[name])...)
		}
	}
	return words
}

func wordsOfScript(script string, env map[string]string) (words []string) {
	parsed, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err != nil {
		return strings.Fields(script)
	}
	config := &shellexpand.Config{
		Env:       shellexpand.FuncEnviron(func(name string) string { return env[name] }),
		ProcSubst: func(*syntax.ProcSubst) (string, error) { return "", nil },
	}
	for node := range syntax.Preorder(parsed) {
		if word, is := node.(*syntax.Word); is {
			text, _ := shellexpand.Literal(config, word) // "" for the output of a command, which is never run
			words = append(words, text)
		}
	}
	return words
}

var (
	isConfig = regexp.MustCompile(`\.co?nf$`)
	// isAlwaysRead matches the paths that a server reads although its command does not name them.
	isAlwaysRead = regexp.MustCompile(`\.cnf$|/data/postgresql\.conf$`)
)

// configFiles are the mounted ones that the server reads, in the order of their paths in the container.
func (s Service) configFiles(words []string) (files []string) {
	sources := map[string]string{}
	for _, m := range slices.Backward(s.container.mounts) {
		sources[m.target] = m.source
		entries, _ := os.ReadDir(m.source) // none for a file
		for _, e := range entries {
			sources[m.target+"/"+e.Name()] = filepath.Join(m.source, e.Name())
		}
	}
	for _, inside := range slices.Sorted(maps.Keys(sources)) {
		isNamed := slices.ContainsFunc(words, func(word string) bool { return strings.HasSuffix(word, inside) })
		if isConfig.MatchString(inside) && (isNamed || isAlwaysRead.MatchString(inside)) && !isFolder(sources[inside]) {
			files = append(files, sources[inside])
		}
	}
	return files
}

var serverSection = regexp.MustCompile(`(?i)^\[(mysqld|server|mariadbd?)(-[\d.]+)?\]`)

func readConfig(text string, settings map[string]string) {
	isForServer := true
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(strings.TrimSpace(line), "#")
		if strings.HasPrefix(line, "[") {
			isForServer = serverSection.MatchString(line)
		} else if isForServer {
			addSetting(line, settings)
		}
	}
}

// settingForm matches "name", "name value" and "name = 'value'".
var settingForm = regexp.MustCompile(`^([A-Za-z][\w.-]*)(?:(?:\s*=\s*|\s+)(?:'(.*)'|"([^"]*)"|(.*)))?$`)

func addSetting(text string, settings map[string]string) {
	if m := settingForm.FindStringSubmatch(strings.TrimSpace(text)); m != nil {
		settings[strings.ReplaceAll(strings.ToLower(m[1]), "-", "_")] = m[2] + m[3] + m[4]
	}
}
