//go:build !linux

package postgres

import "errors"

func newNamespace() (namespace, error) {
	return nil, errors.New("mount namespaces exist on Linux only")
}
