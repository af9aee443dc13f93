package recorded

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target"
)

var (
	// formPart has the kind of a part of -F, its content with or without quotes, and what describes that content.
	formPart = regexp.MustCompile(`(?s)^([@<]?)(?:"((?:[^"\\]|\\.)*)"|(.*?))(; *(?:type|filename|headers|encoder)=.*)?$`)
	// partOption begins one such description. A type may have parameters of its own.
	partOption = regexp.MustCompile(`; *(type|filename|headers|encoder)=`)
	unquoted   = strings.NewReplacer(`\"`, `"`, `\\`, `\`)
)

// curlTypes are those that curl takes from the name of a file, as its lib/mime.c lists them.
var curlTypes = map[string]string{
	".gif": "image/gif", ".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".png": "image/png", ".svg": "image/svg+xml",
	".txt": "text/plain", ".htm": "text/html", ".html": "text/html", ".pdf": "application/pdf", ".xml": "application/xml",
}

// addPart adds a field or a file to a multipart form.
func (c *curlRequest) addPart(option, value string) (err error) {
	name, value, named := strings.Cut(value, "=")
	if !named {
		return fmt.Errorf("-F %s: write name=value or name=@FILE", name)
	}
	if c.form == nil {
		c.form, c.files, c.parts = map[string]string{}, map[string]string{}, map[string]int{}
	}
	source, options := "", map[string]string{}
	if m := formPart.FindStringSubmatch(value); option == "form" { // every text matches
		source, value, options = m[1], unquoted.Replace(m[2])+m[3], optionsOfPart(m[4])
	}
	if options["headers"]+options["encoder"] != "" {
		return fmt.Errorf("-F %s: a part cannot have headers or an encoder; remove them, or write a target file with body: {file: FILE}", name)
	}
	entry := c.nameOfPart(name, source == "@", value, options)
	switch source {
	case "@":
		c.files[entry] = value
		_, err = os.Stat(value)
	case "<":
		c.form[entry], err = orFile("@"+value, c.stdin)
	default:
		c.form[entry] = value
	}
	return err
}

func optionsOfPart(text string) map[string]string {
	options, values := map[string]string{}, partOption.Split(text, -1)
	for i, m := range partOption.FindAllStringSubmatch(text, -1) {
		options[m[1]] = unquoted.Replace(strings.Trim(values[i+1], `"`))
	}
	return options
}

// nameOfPart is the name of a part in a target file. It adds the number, file name and type where curl's differ from ours.
func (c *curlRequest) nameOfPart(name string, isFile bool, value string, options map[string]string) (entry string) {
	typeOf := func(file string) string { return curlTypes[strings.ToLower(filepath.Ext(file))] }
	filename, kind := options["filename"], cmp.Or(options["type"], typeOf(options["filename"]))
	if isFile {
		if kind = cmp.Or(kind, typeOf(value), "application/octet-stream"); kind == target.TypeOfUpload(value) {
			kind = ""
		}
	}
	if entry, c.parts[name] = name, c.parts[name]+1; c.parts[name] > 1 {
		entry += fmt.Sprint(";", c.parts[name])
	}
	if filename != "" {
		entry += ";filename=" + filename
	}
	if kind != "" {
		entry += ";type=" + kind
	}
	return entry
}
