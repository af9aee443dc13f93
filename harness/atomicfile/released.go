// Package atomicfile only forwards, to harness/internal/base/atomicfile, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/base/atomicfile].
package atomicfile

import (
	"io"

	internal "github.com/idemstorm/idemstorm/harness/internal/base/atomicfile"
)

// Write calls write with a temporary file in the same folder, and renames that to path. After an error, path is unchanged.
func Write(path string, write func(io.Writer) error) (err error) {
	return internal.Write(path, write)
}

// WriteJSON writes v as JSON without HTML escapes. indent is the indentation of one level; "" writes one line.
func WriteJSON(path string, v any, indent string) error {
	return internal.WriteJSON(path, v, indent)
}

// ErrNewer is wrapped by the error about a file that a newer program has written.
var ErrNewer = internal.ErrNewer

// Refuse returns an error if the member "schema" of a JSON file is higher than newest. Call it before decoding the rest, which may have other types in
// a newer file. It accepts files without a version and files that are not JSON: the caller's decoder must check those.
func Refuse(path string, data []byte, newest int) error {
	return internal.Refuse(path, data, newest)
}

// RefuseVersion is Refuse for a version that is known.
func RefuseVersion(path string, version, newest int) error {
	return internal.RefuseVersion(path, version, newest)
}
