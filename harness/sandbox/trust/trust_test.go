package trust

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"os"
	"path/filepath"
	"testing"

	"github.com/pavlo-v-chernykh/keystore-go/v4"

	"github.com/idemstorm/idemstorm/harness/base/selfsigned"
)

func TestEachFileOfAuthoritiesGetsOneMoreAndStaysAsItIs(t *testing.T) {
	authority, _ := selfsigned.Authority()
	own := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: authority.Raw})
	server, _ := selfsigned.Issue("shop.example")
	roots := append([]byte("# the roots of an SDK\n"), own...)
	home, _ := filepath.EvalSymlinks(t.TempDir())
	cases := []struct {
		path    string
		content []byte
		covered bool
	}{
		{"shop/.venv/lib/python3.13/site-packages/sdk/data/ca-certificates.crt", roots, true},
		{"shop/vendor/bundle/ruby/3.3.0/gems/sdk-1.0/lib/data/roots.pem", roots, true},
		{"shop/vendor/maker/sdk-php/data/ca.crt", roots, true},
		{"manager/versions/3.3.0/lib/ruby/gems/3.3.0/gems/sdk-1.0/lib/data/ca.crt", roots, true},
		{".local/lib/python3.13/site-packages/certifi/cacert.pem", roots, true},
		{"company/roots", roots, true},
		{"named/roots.txt", roots, true},
		{"elsewhere/ca.crt", roots, false},
		{"shop/node_modules/sdk/ca.pem", roots, false},
		{"shop/server.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate[0]}), false},
		{"shop/with-key.pem", append(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY"}), roots...), false},
		{"manager/shims/ruby", nil, false},
		{"java/lib/security/cacerts", []byte("in another format"), false},
	}
	for _, c := range cases {
		path := filepath.Join(home, c.path)
		if os.MkdirAll(filepath.Dir(path), 0o755) != nil || os.WriteFile(path, c.content, 0o644) != nil {
			t.Fatal(path)
		}
	}
	env := map[string]string{
		"HOME": home, "PATH": home + "/manager/shims", "JAVA_HOME": home + "/java", "NODE_EXTRA_CA_CERTS": "../company/roots",
	}
	s := Service{Dir: home + "/shop", Named: []string{home + "/named/roots.txt"}, Getenv: func(name string) string { return env[name] }}
	files, err := s.Files()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range cases[:len(cases)-1] {
		seen, onDisk := files[filepath.Join(home, c.path)], read(t, filepath.Join(home, c.path))
		if extended := bytes.HasPrefix(seen, roots) && bytes.Count(seen, own) == 2; extended != c.covered || seen != nil && !extended || !bytes.Equal(onDisk, c.content) {
			t.Errorf("%s: the service sees %q", c.path, seen)
		}
	}
	store := keystore.New()
	if err := store.Load(bytes.NewReader(files[home+"/java/lib/security/cacerts"]), []byte(javaPassword)); err != nil ||
		!store.IsTrustedCertificateEntry("idemstorm-0") {
		t.Errorf("Java's store: %v, %v", store.Aliases(), err)
	}

	variables, err := s.Variables(t.TempDir())
	if err != nil || variables["NODE_EXTRA_CA_CERTS"] != "" || !bytes.HasSuffix(read(t, variables["SSL_CERT_FILE"]), own) {
		t.Errorf("%v, %v", variables, err)
	}
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// The name is what `openssl x509 -subject_hash` prints for this subject.
func TestAFileInAFolderHasTheNameThatOpenSSLLooksFor(t *testing.T) {
	subject := pkix.Name{CommonName: "Example Root", Names: []pkix.AttributeTypeAndValue{{Type: asn1.ObjectIdentifier{2, 5, 4, 3}}}}
	if name := hashedName(&x509.Certificate{Subject: subject}); name != "506215f7.0" {
		t.Error(name)
	}
}

func TestANamedJavaStoreGetsTheAuthorityIfItHasTheUsualPassword(t *testing.T) {
	for password, covered := range map[string]bool{javaPassword: true, "another": false} {
		dir, _ := filepath.EvalSymlinks(t.TempDir())
		path := filepath.Join(dir, "kafka.truststore")
		var content bytes.Buffer
		if keystore.New().Store(&content, []byte(password)) != nil || os.WriteFile(path, content.Bytes(), 0o644) != nil {
			t.Fatal(path)
		}
		files, err := Service{Dir: dir, Named: []string{path}, Getenv: func(string) string { return "" }}.Files()
		if err != nil || bytes.Contains(files[path], []byte("idemstorm-0")) != covered {
			t.Errorf("with the password %s: %q, %v", password, files[path], err)
		}
	}
}
