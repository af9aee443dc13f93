package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os/exec"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
)

// Origin is where the data of a user are: in a server, or in a dump.
type Origin struct {
	URL    *url.URL // of a server. Without a host, the parameter host has the path of its socket
	Dump   []byte   // instead of URL; unpacked
	File   string   // the path of that dump
	BinDir string   // has the programs of the shared database server of the test; may be ""
}

// Socket is the path by which a URL without a host reaches its server.
func (o Origin) Socket() string { return o.URL.Query().Get("host") }

// Database is the one that the URL names; "" for none.
func (o Origin) Database() string { return strings.TrimPrefix(o.URL.Path, "/") }

// Exporter copies the data of a user for the stores of one kind. It is zero for a kind that takes none.
type Exporter struct {
	// IsDump recognises a dump by its first bytes.
	IsDump func(head []byte) bool
	// Export only reads. Its error says what to do.
	Export func(context.Context, Origin) (Data, error)
}

// Data are a copy in memory, from which any number of stores can be filled.
type Data struct {
	Size      int  // bytes
	HasTables bool // it creates them itself
	// Fill fills a new store of the kind that has exported them.
	Fill func(context.Context, Store, Filling) error
}

// Filling says how the service will use a store.
type Filling struct {
	Contained bool // statements that could reach a server or a file of the user must not run
	OwnURL    bool // it keeps the URL of its project, and so the name of its database
}

// LargestData bounds a copy, in bytes. Each testbed loads it.
const LargestData = 256 << 20

// ErrTooLarge is the error for more than LargestData.
var ErrTooLarge = fmt.Errorf("it has more than %d MiB; give --data a dump with only what the request needs", LargestData>>20)

// RunExport returns the output of a program that prints a dump. The program ends with its context, and with this one.
func RunExport(cmd *exec.Cmd) ([]byte, error) {
	var out boundedOutput
	var said strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &said
	switch err := process.Run(cmd); {
	case out.full:
		return nil, ErrTooLarge
	case err != nil:
		return nil, errors.New(cmp.Or(strings.Join(process.Tail(said.String(), 2), " "), err.Error()))
	}
	return out.data, nil
}

type boundedOutput struct {
	data []byte
	full bool
}

func (b *boundedOutput) Write(p []byte) (int, error) {
	if b.full = len(b.data)+len(p) > LargestData; b.full {
		return 0, ErrTooLarge
	}
	b.data = append(b.data, p...)
	return len(p), nil
}
