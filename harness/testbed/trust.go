package testbed

import (
	"encoding/json"
	"fmt"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

// trusted has a function for each service, whose routes share it. It looks for the files of authorities only once.
var trusted sync.Map

// trustAuthority makes the processes of a sealed testbed accept the certificates of the test.
func (b *Testbed) trustAuthority() (err error) {
	if !b.Sealed() {
		return nil
	}
	service := b.Target.Trusting()
	start, _ := json.Marshal(b.Target.Start) // it was read from YAML
	find, _ := trusted.LoadOrStore(fmt.Sprint(service.Dir, service.Programs, service.Named, string(start)), sync.OnceValues(service.Files))
	files, err := find.(func() (map[string][]byte, error))()
	if err != nil {
		return err
	}
	for path, content := range files {
		b.network.Cover(path, content)
	}
	if b.certificates, err = tempdir.New("idemstorm-ca-"); err != nil {
		return fmt.Errorf("make a folder for the test's authority: %w", err)
	}
	b.view.LetThrough(b.certificates.Path)
	variables, err := service.Variables(b.certificates.Path)
	for name, value := range variables {
		b.network.Setenv(name, value)
	}
	return err
}
