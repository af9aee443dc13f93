package openapi

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/textfile"
)

// Routes lists the operations of a document that change something, such as "POST /invoices/{id}/pay". base is the path
// of its first server.
func Routes(file string) (base string, routes []string, err error) {
	data, err := textfile.Read(file, textfile.OpenAPI)
	if err != nil {
		return "", nil, err
	}
	root, e, err := open(file, data)
	if err != nil {
		return "", nil, fmt.Errorf("%s: %w", file, err)
	}
	paths, _ := e.files.follow(root.member("paths")) // Read says what is wrong with a path
	for _, path := range slices.Sorted(maps.Keys(asObject(paths.value))) {
		item, _ := e.files.follow(paths.member(path))
		for _, method := range methods {
			if asObject(candidate{method, path, item}.operation().value) != nil {
				routes = append(routes, method+" "+path)
			}
		}
	}
	if u, err := url.Parse(server(root)); err == nil {
		base = strings.TrimSuffix(u.Path, "/")
	}
	return base, routes, nil
}

// ReadAll reads each of those operations.
func ReadAll(file string) (all []Operation, _ error) {
	_, routes, err := Routes(file)
	for _, route := range routes {
		o, err := ReadFile(file, route)
		if err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	return all, err
}
