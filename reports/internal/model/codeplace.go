package model

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/idemstorm/idemstorm/reports/internal/cause"
)

// at moves an alert from the target file to the first place in the code that is a file below the working directory. A
// service names its files absolutely, or from its own directory, where the target file usually is.
func (a Alert) at(places []cause.Location) Alert {
	here, _ := os.Getwd() // without it, no absolute path is found
	for _, p := range places {
		absolute, _ := filepath.Rel(here, p.File)
		for _, file := range []string{absolute, filepath.Join(filepath.Dir(a.File), p.File), strings.TrimPrefix(p.File, "/")} {
			if filepath.IsAbs(file) {
				file, _ = filepath.Rel(here, file)
			}
			if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() && filepath.IsLocal(file) {
				a.File, a.Line = filepath.ToSlash(filepath.Clean(file)), p.Line
				return a
			}
		}
	}
	return a
}
