package targetfile

import (
	"fmt"
	"io"
	"os"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
)

// defaultFiles are the target files in the working directory that need not be named. The first one counts.
func defaultFiles() (found []string) {
	for _, name := range []string{"idemstorm.yaml", "idemstorm.yml"} {
		if _, err := os.Lstat(name); err == nil { // a broken link must fail, and not select the bundled server
			found = append(found, name)
		}
	}
	return found
}

// TakeDefault takes the default target file if none is named.
func (t *Selection) TakeDefault() {
	found := defaultFiles()
	if t.File != "" || len(found) == 0 {
		return
	}
	if t.File = found[0]; len(found) > 1 {
		console.Warn(fmt.Sprintf("using %s, and not %s; remove one of them", found[0], found[1]))
	}
}

// Choose takes the default target file, unless a file is named or a flag asks for the bundled server. Beside a target
// file of another name, the user must choose: a pass of the bundled server would look like one of that service.
func (t *Selection) Choose(asksForBundled bool) error {
	if t.Bundled && t.File != "" {
		return fmt.Errorf("--bundled: %s names another server; remove one of them", t.File)
	}
	if t.Bundled || asksForBundled {
		return nil
	}
	if t.TakeDefault(); t.File != "" {
		return nil
	}
	entries, _ := os.ReadDir(".") // a folder that cannot be listed shows no target file
	for _, e := range entries {
		has, _ := fieldsOf(e.Name()) // the YAML of other programs need not be valid for us
		if has("start", "url") && has("request", "endpoints", "message", "record", "listen") {
			return fmt.Errorf("%s is a target file, but only idemstorm.yaml is found automatically; "+
				"add --target %[1]s to test your service, or --bundled to test the bundled order server", e.Name())
		}
	}
	return nil
}

const testingBundled = "Testing the bundled order server"

// AnnounceBundled says that the result is not about the user's service. chosen means that a flag asks for the bundled
// server. Otherwise even terse output (--quiet, --json) gets the line, on standard error.
func AnnounceBundled(w io.Writer, chosen, terse bool) {
	if terse {
		w = os.Stderr
	}
	switch found := defaultFiles(); {
	case chosen && terse:
	case chosen:
		fmt.Fprintln(w, testingBundled+".")
	case len(found) > 0:
		fmt.Fprintf(w, "%s, and not %s. For your own service, add --target %[2]s\n", testingBundled, found[0])
	default:
		fmt.Fprintln(w, testingBundled+", since no target file is named and there is no idemstorm.yaml here.")
	}
}
