package pgstore

import (
	"bytes"
	"context"
	"errors"
	"path"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

// archiveMark begins the custom format, and the table of contents of the formats directory and tar.
const archiveMark = "PGDMP"

func isContents(name string, head []byte) bool {
	return path.Base(name) == "toc.dat" && bytes.HasPrefix(head, []byte(archiveMark))
}

// contentsOf returns the file that describes a dump, and the folders with such a file if the dump has several files.
func contentsOf(o store.Origin) (contents []byte, folders []string) {
	contents = o.Dump
	for name, file := range o.Files {
		if isContents(name, file) {
			contents, folders = file, append(folders, path.Dir(name))
		}
	}
	return contents, folders
}

var (
	dumpedFrom       = regexp.MustCompile(`(?m)^-- Dumped from database version (\S+)`)
	createsExtension = regexp.MustCompile(`CREATE EXTENSION IF NOT EXISTS "?(\w+)`)
	// The header of an archive has the versions of the server and of pg_dump, each after its length.
	archivedBy = regexp.MustCompile(`(?s)\A` + archiveMark + `.{30,200}?\x00\x00\x00\d+[.a-z][ -~]*\x00.\x00\x00\x00(\d+)`)
)

// versionOfDump is that of pg_dump for an archive, because no older pg_restore may read it.
func versionOfDump(o store.Origin) install.Version {
	o.Dump, _ = contentsOf(o)
	var extensions []string
	for _, m := range createsExtension.FindAllSubmatch(o.Head(), -1) {
		extensions = append(extensions, string(m[1]))
	}
	for _, pattern := range []*regexp.Regexp{archivedBy, dumpedFrom} {
		if m := pattern.FindSubmatch(o.Head()); m != nil {
			return withExtensions(string(m[1]), extensions)
		}
	}
	return install.Version{}
}

func exportDump(ctx context.Context, o store.Origin) (*exported, error) {
	sql, err := sqlOf(ctx, o)
	if err != nil {
		return nil, err
	}
	if isCutShort(sql) {
		return nil, store.ErrCutShort
	}
	return readScript(o, sql)
}

// ofTerminal matches what docker exec -t saves before a dump.
var ofTerminal = regexp.MustCompile(`\A(?:(?:pg_dump(?:all)?: |Password:|WARNING: |DETAIL: |HINT: ).*\n)+`)

func sqlOf(ctx context.Context, o store.Origin) (_ string, err error) {
	var sql []byte
	restore := func(from ...string) (err error) {
		cmd := dumpProgram(ctx, o, "pg_restore", append([]string{"--create", "--file=-"}, from...)...)
		cmd.Stdin = bytes.NewReader(o.Dump)
		sql, err = store.RunExport(cmd)
		return err
	}
	switch _, folders := contentsOf(o); {
	case len(folders) > 1:
		err = errors.New("it has several dumps; name one of them")
	case len(folders) == 1: // the files of the format tar are those of the format directory
		inFolder := func(name string) string { return strings.TrimPrefix(name, folders[0]+"/") }
		err = o.InFolder(inFolder, func(folder string) error { return restore(folder) })
	case bytes.HasPrefix(o.Dump, []byte(archiveMark)):
		err = restore()
	default:
		text, err := sqlschema.Decode(o.Dump)
		said := ofTerminal.FindString(text)
		return strings.Repeat("\n", strings.Count(said, "\n")) + text[len(said):], err
	}
	return string(sql), err
}

// isCutShort looks for the line with which the tools end a dump, and for the end of its last rows.
func isCutShort(sql string) bool {
	for _, heading := range []string{"\n-- PostgreSQL database dump", "\n-- PostgreSQL database cluster dump"} {
		if strings.LastIndex(sql, heading) != strings.LastIndex(sql, heading+" complete") {
			return true
		}
	}
	rows := strings.LastIndex(sql, " FROM stdin;\n")
	return rows >= 0 && !strings.Contains(sql[rows:], "\n\\.")
}
