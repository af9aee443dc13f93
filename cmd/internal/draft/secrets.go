package draft

import (
	"encoding/json"
	"sync"

	"github.com/idemstorm/idemstorm/cmd/internal/recorded"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/target"
)

// resultsHide says whether results would hide a value that a target file has in a header, a query or a variable. It asks
// such a file, so that one rule serves the results and the saved file.
func resultsHide(in, name, value string) bool {
	start, request := map[string]any{"command": []string{"serve"}}, map[string]any{"path": "/"}
	switch in {
	case "header":
		request["headers"] = map[string]string{name: value}
	case "query":
		request["path"] = "/?" + name + "=" + value
	case recorded.InEnv:
		start["env"] = map[string]string{name: value}
	}
	text, _ := json.Marshal(map[string]any{"start": start, "request": request}) // texts never fail
	t, err := target.Parse("any.yaml", text)
	return err == nil && service.Redact(t, map[string]string{name: value})[name] != value // the real file reports an error
}

// anyTarget knows only the secrets of the environment. Unlike the zero value, it looks for them once.
var anyTarget = sync.OnceValue(func() target.Target {
	t, _ := target.Parse("any.yaml", []byte("{version: 6, start: {command: [serve]}, request: {path: /}}")) // it is valid
	return t
})

// isCredential says whether reports would hide the value of a field.
func isCredential(name, value string) bool {
	return service.Redact(anyTarget(), map[string]string{name: value})[name] != value
}
