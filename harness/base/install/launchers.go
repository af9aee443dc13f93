package install

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"al.essio.dev/pkg/shellescape"
)

// writeLaunchers fills part/bin with a script for each program in part/root, which starts it with the unpacked
// libraries. The scripts work once part has been moved to home.
func writeLaunchers(s Server, part, home string) error {
	unpacked, root := filepath.Join(part, "root"), filepath.Join(home, "root")
	if err := linkToSystem(unpacked); err != nil {
		return err
	}
	libraries := []string{filepath.Join(root, "usr/lib")}
	for _, folder := range slices.Concat(glob(unpacked, "usr/lib/*-linux-*"), glob(unpacked, "lib/*-linux-*")) {
		libraries = append(libraries, filepath.Join(root, folder))
	}
	for _, u := range s.Unpacked {
		for _, program := range glob(unpacked, u.Pattern) {
			script := fmt.Sprintf("#!/bin/sh\nexport LD_LIBRARY_PATH=%s\nexec %s \"$@\"",
				shellescape.Quote(strings.Join(libraries, ":")), shellescape.Quote(filepath.Join(root, program)))
			if u.PrefixFlag != "" {
				script += " " + shellescape.Quote(u.PrefixFlag+"="+filepath.Join(root, "usr"))
			}
			if err := os.WriteFile(filepath.Join(part, "bin", filepath.Base(program)), []byte(script+"\n"), 0o755); err != nil {
				return err
			}
		}
	}
	return nil
}

// linkToSystem stands in for dependencies that apt has left out because the machine has them, as it often has a
// client. A link to such a program leads to the machine's copy, and so does each one that a server's own bin lacks.
func linkToSystem(root string) error {
	var wanted []string
	for _, link := range glob(root, "usr/*bin/*") {
		if to, err := os.Readlink(filepath.Join(root, link)); err == nil && to == filepath.Base(to) {
			wanted = append(wanted, filepath.Join(filepath.Dir(link), to))
		}
	}
	for _, folder := range glob(root, "usr/lib/*/*/bin") {
		wanted = append(wanted, glob("/", folder+"/*")...)
	}
	for _, program := range wanted {
		if err := os.Symlink("/"+program, filepath.Join(root, program)); err != nil && !os.IsExist(err) {
			return err
		}
	}
	return nil
}

// glob returns paths relative to dir, whose own name may have any character.
func glob(dir, pattern string) []string {
	found, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
	return found
}
