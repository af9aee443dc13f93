// Package trust makes the clients of a sealed process accept the test's authority. It changes no file: it says what the
// process must see in place of each file of authorities, and which variables it needs. The real roots stay in each.
package trust

import (
	"bytes"
	"cmp"
	"crypto/sha1"
	"crypto/x509"
	"encoding/asn1"
	"encoding/binary"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/selfsigned"
)

// Service is where to look for the files of a service.
type Service struct {
	Dir      string                   // of the project
	Programs []string                 // that start its processes
	Named    []string                 // further files and folders
	Getenv   func(name string) string // of its processes
}

// systemBundles are where distributions keep their roots.
var systemBundles = []string{
	"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem",
	"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
}

// bundleVariables name a file that replaces the roots of some clients. They reach those whose own file was not found.
var bundleVariables = []string{
	"SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", "HTTPLIB2_CA_CERTS",
}

// extraVariables name a file that adds to the roots which a runtime has built in.
var extraVariables = []string{"NODE_EXTRA_CA_CERTS", "DENO_CERT"}

func systemRoots() []byte {
	for _, path := range systemBundles {
		if roots, err := os.ReadFile(path); err == nil {
			return roots
		}
	}
	return nil
}

func withAuthority(content []byte, authority *x509.Certificate) []byte {
	return slices.Concat(content, []byte("\n"), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: authority.Raw}))
}

// Files returns what the processes must see in place of each file of authorities, by its path.
func (s Service) Files() (map[string][]byte, error) {
	authority, err := selfsigned.Authority()
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, path := range s.candidates() {
		content, err := os.ReadFile(path)
		switch {
		case err != nil: // the service cannot read it either
		case holdsAuthorities(content):
			files[path] = withAuthority(content, authority)
		case isJavaStore(path, content):
			if files[path], err = javaStore(content, systemRoots(), authority); err != nil {
				return nil, fmt.Errorf("add the test's authority to a copy of %s: %w", path, err)
			}
		}
	}
	return files, nil
}

// Variables returns those that the processes need beside their own. It writes the files that they name into a folder.
func (s Service) Variables(folder string) (map[string]string, error) {
	authority, err := selfsigned.Authority()
	if err != nil {
		return nil, err
	}
	variables := map[string]string{"SSL_CERT_DIR": cmp.Or(s.Getenv("SSL_CERT_DIR"), "/etc/ssl/certs") + ":" + folder}
	for _, file := range []struct {
		name      string
		roots     []byte
		variables []string
	}{
		{filepath.Join("all", "bundle.pem"), systemRoots(), bundleVariables}, // Go reads each file of SSL_CERT_DIR
		{hashedName(authority), nil, extraVariables},
	} {
		path := filepath.Join(folder, file.name)
		if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, withAuthority(file.roots, authority), 0o644)); err != nil {
			return nil, fmt.Errorf("save the certificate of the test's authority: %w", err)
		}
		for _, name := range file.variables {
			if s.Getenv(name) == "" { // otherwise Files has its file
				variables[name] = path
			}
		}
	}
	return variables, nil
}

// holdsAuthorities reports whether a file is a list of authorities, and not the certificate or key of a server.
func holdsAuthorities(content []byte) bool {
	if bytes.Contains(content, []byte("PRIVATE KEY-----")) {
		return false
	}
	first, _ := pem.Decode(content)
	if first == nil || !strings.HasSuffix(first.Type, "CERTIFICATE") {
		return false
	}
	c, err := x509.ParseCertificate(first.Bytes)
	return err != nil || c.IsCA || c.Version < 3 // Go refuses some old roots
}

// hashedName is the name by which OpenSSL finds a certificate in a folder: a hash of its subject in lower case.
func hashedName(c *x509.Certificate) string {
	type attribute struct {
		Type  asn1.ObjectIdentifier
		Value string `asn1:"utf8"`
	}
	name := attribute{c.Subject.Names[0].Type, strings.ToLower(c.Subject.CommonName)} // the authority has no other
	encoded, _ := asn1.MarshalWithParams([]attribute{name}, "set")                    // these types always fit
	sum := sha1.Sum(encoded)
	return fmt.Sprintf("%08x.0", binary.LittleEndian.Uint32(sum[:]))
}
