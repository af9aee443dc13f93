package view

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

// Fork returns another view that begins with the files of this one, apart from those that the copiers leave out. From
// then on, neither sees what is written in the other. The caller must Close the fork first.
func (v *View) Fork(copiers Copiers) (*View, error) {
	if _, err := v.mount(); err != nil {
		return nil, err
	}
	v.mu.Lock()
	fork := &View{options: v.options, areas: slices.Clone(v.areas), errors: v.errors, inherited: v.inherited, isFork: true}
	v.mu.Unlock()
	var err error
	fork.folder, err = tempdir.New(filepath.Join(filepath.Dir(v.folder.Path), "idemstorm-view-"))
	if err != nil {
		return nil, err
	}
	for i, a := range v.areas {
		fork.areas[i].Written = filepath.Join(fork.folder.Path, fmt.Sprint(i))
		if err := (merger{copiers: copiers}).merge(a.Written, fork.areas[i].Written); err != nil {
			return nil, errors.Join(err, fork.Close())
		}
	}
	return fork, nil
}
