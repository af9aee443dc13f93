// Package openapi (not for import) reads one operation of an OpenAPI 3 or Swagger 2 document for the draft of a target file: its URL, method, path and credentials, the place of
// its key, and a body that fits its schema.
package openapi

import "github.com/idemstorm/idemstorm/harness/internal/base/openapi"

// Operation is one operation of a document.
type Operation = openapi.Operation

// Read finds an operation of the document that was read from file, by its id, or by method and path such as "POST /orders"; "" takes the only POST.
// It also reads other files that the document refers to.
func Read(file string, data []byte, operation string) (o Operation, err error) {
	return openapi.Read(file, data, operation)
}

// ReadAll reads each operation of a file that changes something.
func ReadAll(file string) ([]Operation, error) { return openapi.ReadAll(file) }

// ReadFile is Read for a file that has not been read yet.
func ReadFile(file, operation string) (Operation, error) { return openapi.ReadFile(file, operation) }
