package mongostore

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"path"
	"path/filepath"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/store"
)

// These begin and end what mongodump --archive writes.
const archiveMark, archiveEnd = "\x6d\xe2\x99\x81", "\xff\xff\xff\xff"

func isArchive(head []byte) bool { return bytes.HasPrefix(head, []byte(archiveMark)) }

// inFolder is true for the files that mongodump writes for a collection.
func inFolder(name string, _ []byte) bool {
	name = strings.TrimSuffix(name, ".gz")
	return strings.HasSuffix(name, ".bson") || strings.HasSuffix(name, ".metadata.json")
}

var restorer = install.Server{Title: "mongorestore", Programs: []string{"mongorestore"}, Conda: "mongo-tools", Brew: toolsFormula}

func versionOfDump(o store.Origin) install.Version {
	var header struct {
		ServerVersion string `bson:"server_version"`
	}
	if isArchive(o.Dump) {
		if first, _, whole := bsoncore.ReadDocument(o.Dump[len(archiveMark):]); whole {
			_ = bson.Unmarshal(first, &header) // the version stays unknown
		}
	}
	for name, content := range o.Files {
		if strings.HasPrefix(path.Base(name), "prelude.json") {
			var text io.Reader = bytes.NewReader(content)
			if unpacked, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
				text = io.LimitReader(unpacked, 1<<20)
			}
			_ = json.NewDecoder(text).Decode(&header) // the version stays unknown
		}
	}
	return packaged.VersionIn(header.ServerVersion)
}

// exportDump lets a throwaway server take the dump.
func exportDump(ctx context.Context, o store.Origin) (_ store.Data, err error) {
	if isArchive(o.Dump) && !bytes.HasSuffix(o.Dump, []byte(archiveEnd)) {
		return store.Data{}, store.ErrCutShort
	}
	program, err := restorer.Program(ctx)
	if err != nil {
		return store.Data{}, err
	}
	folder, err := tempdir.New("idemstorm-data-")
	if err != nil {
		return store.Data{}, err
	}
	defer func() { err = errors.Join(err, folder.Remove()) }()
	started, err := start(ctx, store.Spec{Name: "mongodb", Dir: folder.Path, BinDir: o.BinDir})
	if err != nil {
		return store.Data{}, err
	}
	defer func() { err = errors.Join(err, started.Close(ctx)) }()
	s := started.(*Store)
	switch err := restoreDump(o, exec.CommandContext(ctx, program, "--host="+s.spec.Addr, "--stopOnError", "--nsExclude=admin.*")); {
	case err != nil && strings.Contains(err.Error(), "EOF"):
		return store.Data{}, store.ErrCutShort
	case err != nil:
		return store.Data{}, err
	}
	return exportServer(ctx, s.url, "")
}

func restoreDump(o store.Origin, cmd *exec.Cmd) error {
	run := func(args ...string) error {
		cmd.Args = append(cmd.Args, args...)
		_, err := store.RunExport(cmd)
		return err
	}
	if isArchive(o.Dump) {
		cmd.Stdin = bytes.NewReader(o.Dump)
		return run("--archive")
	}
	var packed []string
	byDatabase := func(name string) string { // whatever folders are above that of the database
		if !inFolder(name, nil) || path.Base(strings.TrimSuffix(name, ".gz")) == "oplog.bson" {
			return ""
		}
		if strings.HasSuffix(name, ".gz") {
			packed = []string{"--gzip"}
		}
		return filepath.Join(path.Base(path.Dir(path.Join(cmp.Or(o.Wanted, "dump"), name))), path.Base(name))
	}
	return o.InFolder(byDatabase, func(folder string) error { return run(append(packed, "--dir="+folder)...) })
}
