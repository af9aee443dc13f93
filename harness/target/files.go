package target

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// writeFiles fills in start.files for the process with these fields, and adds their folder to the fields. The folder is
// named after the port, which no two processes share and a restart keeps.
func (t Target) writeFiles(a Addresses, fields map[string]string) error {
	if len(t.Start.Files) == 0 {
		return nil
	}
	if a.FilesDir == "" {
		return errors.New("start.files: there is no folder for them; set Addresses.FilesDir")
	}
	fields["files"] = filepath.Join(a.FilesDir, fields["port"])
	for name, text := range t.Start.Files {
		path := filepath.Join(fields["files"], name)
		err := os.MkdirAll(filepath.Dir(path), 0o700)
		if err == nil {
			err = os.WriteFile(path, []byte(fillAddresses(text, fields)), 0o600)
		}
		if err != nil {
			return fmt.Errorf("start.files.%s: %w", name, err)
		}
	}
	return nil
}

func (t Target) validateFiles() error {
	switch given, used := len(t.Start.Files) > 0, t.usesPlaceholder("{{files}}"); {
	case given && t.Running():
		return errors.New("start.files: the service runs already and cannot be given files; leave them out with url")
	case used && !given:
		return errors.New("start.files: missing, so {{files}} names no folder; write the files, such as {config.yml: 'port: {{port}}'}")
	}
	for _, name := range slices.Sorted(maps.Keys(t.Start.Files)) {
		if !filepath.IsLocal(name) || filepath.Clean(name) == "." || strings.HasSuffix(name, "/") {
			return fmt.Errorf("start.files: %q is no file inside {{files}}; write a name such as config.yml", name)
		}
		if err := knownAddresses(t.Start.Files[name], addressFields); err != nil {
			return fmt.Errorf("start.files.%s: %w", name, err)
		}
		if !t.usesPlaceholder("{{files}}") {
			return fmt.Errorf("start.files: the service is not told where they are; write {{files}}/%s in start.command or start.env", name)
		}
	}
	return nil
}
