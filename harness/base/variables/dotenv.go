package variables

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// examples are the endings of env files that no service loads.
var examples = []string{".example", ".sample", ".template", ".dist"}

// EnvFiles are the env files that a service in a folder may load by itself. Some may not exist.
func EnvFiles(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // the start of the service reports a missing folder
	for _, e := range entries {
		name := e.Name()
		if !e.IsDir() && (name == ".env" || strings.HasPrefix(name, ".env.") && !slices.Contains(examples, filepath.Ext(name))) {
			names = append(names, name)
		}
	}
	return append(names, "prisma/.env")
}
