package trust

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"path/filepath"
	"time"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
)

// javaPassword is that of the store of every Java runtime.
const javaPassword = "changeit"

// isJavaStore takes the store of a runtime in any format, and any other that is in JKS with the usual password. A copy
// of a store with another password would fail the check of its integrity.
func isJavaStore(path string, content []byte) bool {
	return filepath.Base(path) == "cacerts" && len(content) > 0 ||
		keystore.New().Load(bytes.NewReader(content), []byte(javaPassword)) == nil
}

// javaStore adds an authority to a trust store. A store in another format than JKS is replaced by the roots of the
// system, since Java reads JKS in place of any other.
func javaStore(content, roots []byte, authority *x509.Certificate) ([]byte, error) {
	store, added := keystore.New(), [][]byte{authority.Raw}
	if store.Load(bytes.NewReader(content), []byte(javaPassword)) != nil {
		store = keystore.New()
		for block, rest := pem.Decode(roots); block != nil; block, rest = pem.Decode(rest) {
			added = append(added, block.Bytes)
		}
	}
	for i, certificate := range added {
		err := store.SetTrustedCertificateEntry(fmt.Sprint("idemstorm-", i), keystore.TrustedCertificateEntry{
			CreationTime: time.Now(), Certificate: keystore.Certificate{Type: "X.509", Content: certificate},
		})
		if err != nil {
			return nil, err
		}
	}
	var out bytes.Buffer
	err := store.Store(&out, []byte(javaPassword))
	return out.Bytes(), err
}
