package project

import (
	"path/filepath"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// Rival is an env file with another value for a variable than the one that Lookup takes; "" for none. Loaders differ
// in the files that they read: plain dotenv reads only .env.
func (p Project) Rival(name string) string {
	for _, s := range p.Sources {
		switch value := s.Values[name]; {
		case value == "":
		case !slices.Contains(usualEnvFiles, s.Name):
			return ""
		case value != p.Lookup(name):
			return s.Name
		}
	}
	return ""
}

var envLoader = regexp.MustCompile(`dotenv|--env-file|loadEnvFile|@nestjs/config|pydantic.settings|django-environ`)

// LoadsEnvFiles reports whether a command, a script that it names, or the libraries show a loader of env files.
func (p Project) LoadsEnvFiles(command []string) bool {
	texts := slices.Concat(command, p.Libraries())
	for _, word := range command {
		script, _ := variables.ReadText(filepath.Join(p.Dir, word)) // most words are no files
		texts = append(texts, script)
	}
	return slices.ContainsFunc(texts, envLoader.MatchString)
}
