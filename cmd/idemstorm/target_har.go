package main

import (
	"fmt"
	"io"
	"sync"

	"github.com/idemstorm/idemstorm/cmd/internal/recorded"
	"github.com/idemstorm/idemstorm/harness/target"
)

// readHAR drafts a target file for a recorded flow, and for the service in the working directory.
func readHAR(file, key string, notes io.Writer) (write func(io.Writer) error, err error) {
	d := target.DetectFramework(".")
	if d.Command == nil {
		d.Command = []string{"node", "server.js"}
	}
	draft, err := recorded.FromHAR(file, recorded.Service{
		Command: d.Command, Env: d.Env, Schema: d.Schema, Key: key, IsCredential: isCredential, Hides: resultsHide,
	})
	if err == nil {
		_, err = fmt.Fprintln(notes, printable(draft.Note)+".")
	}
	if err == nil && draft.Warning != "" {
		_, err = fmt.Fprintf(notes, "Warning: %s.\n", printable(draft.Warning))
	}
	return draft.Write, err
}

// anyTarget knows only the secrets of the environment. Unlike the zero value, it looks for them once.
var anyTarget = sync.OnceValue(func() target.Target {
	t, _ := target.Parse("any.yaml", []byte("{version: 2, start: {command: [serve]}, request: {path: /}}")) // it is valid
	return t
})
