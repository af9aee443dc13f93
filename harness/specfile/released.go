// Package specfile only forwards, to harness/internal/base/specfile, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/base/specfile].
package specfile

import internal "github.com/idemstorm/idemstorm/harness/internal/base/specfile"

// Read returns the content of a file as UTF-8. It refuses a file that is too large without reading it.
func Read(path string) ([]byte, error) {
	return internal.Read(path)
}

// UTF8 converts the content of a file as Read does: from UTF-16, and without a byte order mark.
func UTF8(data []byte) ([]byte, error) {
	return internal.UTF8(data)
}

// Decode reads data into a struct. name is the file's name in errors, which read "file:line:column: field: what is wrong; what to write".
func Decode(name string, data []byte, into any) error {
	return internal.Decode(name, data, into)
}

// DecodeExpanded is Decode with a function that rewrites each value outside commands. field is a path such as url[0].
func DecodeExpanded(name string, data []byte, into any, expand func(field, text string) (string, error)) error {
	return internal.DecodeExpanded(name, data, into, expand)
}

// Peek is Decode for a few fields of a file. It ignores the others.
func Peek(name string, data []byte, into any) error {
	return internal.Peek(name, data, into)
}

// Refuse returns an error if the field "version" of a file is newer than newest. Without the field a file has version 1.
func Refuse(name string, data []byte, newest int) error {
	return internal.Refuse(name, data, newest)
}

// Place adds file, line and column to an error that begins with the field: "start.ready: …". If the field is not in the file, it is the place of the
// closest field around it.
func Place(name string, data []byte, err error) error {
	return internal.Place(name, data, err)
}
