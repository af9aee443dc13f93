package userdata

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/text/encoding/unicode"

	"github.com/idemstorm/idemstorm/harness/store"
)

// savedForms are the ways in which people keep a dump.
func savedForms(t *testing.T, text string) map[string][]byte {
	t.Helper()
	var tarred, gzipped, zipped, squeezed bytes.Buffer
	folder := fstest.MapFS{"backup/shop.sql": {Data: []byte(text)}, "__MACOSX/._shop.sql": {}}
	toTar, toZip, toGzip := tar.NewWriter(&tarred), zip.NewWriter(&zipped), gzip.NewWriter(&gzipped)
	check(t, errors.Join(toTar.AddFS(folder), toTar.Close(), toZip.AddFS(folder), toZip.Close()))
	_, err := toGzip.Write(tarred.Bytes())
	check(t, errors.Join(err, toGzip.Close()))
	toZstd, err := zstd.NewWriter(&squeezed)
	check(t, err)
	_, err = toZstd.Write([]byte(text))
	check(t, errors.Join(err, toZstd.Close()))
	windows := []byte(strings.ReplaceAll(text, "\n", "\r\n"))
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(windows)
	check(t, err)
	return map[string][]byte{
		"plain": []byte(text), "mark": []byte("\uFEFF" + text), "crlf": windows, "utf-16": wide,
		"tar.gz": gzipped.Bytes(), "zip": zipped.Bytes(), "zstd": squeezed.Bytes(),
	}
}

func copyOfDump(t *testing.T, dump []byte) (kind string, _ Copy, _ error) {
	t.Helper()
	c := NewCopies()
	list, _, err := c.Sources(t.Context(), targetIn(t, fstest.MapFS{
		"dump": {Data: dump}, "idemstorm.yaml": {Data: []byte("version: 6\nstart: {command: [server]}\nrequest: {path: /}\ndata: dump")},
	}))
	if err != nil {
		return "", Copy{}, err
	}
	copied, err := c.Of(t.Context(), list[0], Server{})
	return list[0].Driver.Name, copied, err
}

func TestADumpIsReadHoweverItWasSavedUnlessItIsCutShort(t *testing.T) {
	rows := "CREATE TABLE notes (body text);\n" + strings.Repeat("INSERT INTO notes VALUES ('é');\n", 9)
	for want, text := range map[string]string{
		"postgres": "--\n-- PostgreSQL database dump\n--\n" + rows + "--\n-- PostgreSQL database dump complete\n--\n",
		"mysql":    "mysqldump: [Warning] Using a password\n-- MySQL dump 10.13\n" + rows + "-- Dump completed\n",
		"sqlite":   "PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n" + rows + "COMMIT;\n",
	} {
		_, plain, _ := copyOfDump(t, []byte(text))
		for form, saved := range savedForms(t, text) {
			kind, copied, err := copyOfDump(t, saved)
			if err != nil || kind != want || !copied.HasTables || copied.Size != plain.Size {
				t.Errorf("%s as %s: %s, %+v, %v", want, form, kind, copied.Data, err)
			}
			if _, _, err := copyOfDump(t, saved[:len(saved)/2]); !errors.Is(err, store.ErrCutShort) {
				t.Errorf("half of %s as %s: %v", want, form, err)
			}
		}
	}
	for _, begun := range []string{"REDIS0010\xfa\x09redis-ver\x057.0.1", "\x6d\xe2\x99\x81\x40\x00\x00\x00"} {
		if _, _, err := copyOfDump(t, []byte(begun)); !errors.Is(err, store.ErrCutShort) {
			t.Errorf("%q: %v", begun, err)
		}
	}
}
