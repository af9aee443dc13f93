package openapi

import (
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// part is a value of a document, with the file in which its references start.
type part struct {
	value any
	file  string
}

func (p part) member(name string) part { return part{asObject(p.value)[name], p.file} }

// reference is the $ref of a part; "" if it has none.
func (p part) reference() string { return asText(asObject(p.value)["$ref"]) }

// files are the parsed files of a document, by their paths.
type files map[string]any

var errCircle = errors.New("it leads to itself")

// follow returns what a part refers to, or the part itself. It reads other files, and never the network.
func (f files) follow(p part) (part, error) {
	for range maxNesting {
		ref := p.reference()
		if ref == "" {
			return p, nil
		}
		var err error
		if p, err = f.lookUp(p.file, ref); err != nil {
			return part{}, fmt.Errorf("$ref %q: %w", ref, err)
		}
	}
	return part{}, fmt.Errorf("$ref %q: %w", p.reference(), errCircle)
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

func (f files) lookUp(file, ref string) (part, error) {
	u, err := url.Parse(ref)
	switch {
	case err != nil:
		return part{}, err
	case u.Host != "":
		return part{}, errors.New("URLs are not fetched; save that file beside the document, and refer to its path")
	case filepath.IsAbs(u.Path):
		file = u.Path
	case u.Path != "":
		file = filepath.Join(filepath.Dir(file), u.Path)
	}
	value, known := f[file]
	if !known {
		data, err := textfile.Read(file, textfile.OpenAPI)
		if err == nil {
			value, err = parse(data)
		}
		if err != nil {
			return part{}, err
		}
		f[file] = value
	}
	for name := range strings.FieldsFuncSeq(u.Fragment, func(r rune) bool { return r == '/' }) {
		if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(asList(value)) {
			value = asList(value)[i]
		} else if value = asObject(value)[pointerEscapes.Replace(name)]; value == nil {
			return part{}, fmt.Errorf("there is no %s; correct the reference", name)
		}
	}
	return part{value, file}, nil
}
