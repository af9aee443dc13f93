// Package docs (not for import) holds the manual, so that the program can print it without the repository.
package docs

import "embed"

// Pages are the pages of the manual and the JSON Schemas, by paths such as guides/stores.md.
//
//go:embed upgrading.md guides/*.md reference/*.md schema/*.md schema/*.json
var Pages embed.FS
