package target

import (
	"errors"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/base/variables"
)

func (t Target) validateData() error {
	if len(t.Data) > 0 && t.Running() {
		return errors.New("data: the service runs already, and keeps its stores; leave it out, or write start instead of url")
	}
	for i, entry := range t.Data {
		if strings.TrimSpace(entry) == "" {
			return fmt.Errorf("data[%d]: it is empty; write dev, the URL of a store, or the path of a dump", i)
		}
		if t.variables == nil && variables.Reference.MatchString(entry) {
			return fmt.Errorf("data[%d]: this file takes no password from a variable; write version: 2 or an env_file", i)
		}
	}
	return nil
}
