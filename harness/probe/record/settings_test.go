package record

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestTheSettingsOfTheTestsAreFoundWhereTheyAreSet(t *testing.T) {
	encode := base64.RawURLEncoding.EncodeToString
	signed := encode([]byte(`{"alg":"HS256"}`)) + "." + encode([]byte(`{"iss":"https://shop.test"}`))
	mac := hmac.New(sha256.New, []byte("of-tests"))
	mac.Write([]byte(signed))
	k := &Kept{OwnServer: true, Request: Request{Header: http.Header{"Cookie": {"jwt=" + signed + "." + encode(mac.Sum(nil))}}}}
	const proven = "[SIGN_WITH=of-tests] []"
	for _, c := range [][3]string{
		{".env.test", "SIGN_WITH=of-tests", proven},
		{"jest.setup.js", "process.env.SIGN_WITH ??= 'of-tests'", proven},
		{"conftest.py", `os.environ["SIGN_WITH"] = "of-tests"`, proven},
		{"main_test.go", `t.Setenv("SIGN_WITH", "of-tests")`, proven},
		{"package.json", `{"scripts": {"test": "SIGN_WITH=of-tests mocha"}}`, proven},
		{"run.sh", "export SIGN_WITH=of-tests", proven},
		{".env.test", "COOKIE_SECRET=b\nISSUER=https://shop.test\nNO_LOCKS=1\nSTATED_KEY=b\nSAME_KEY=a", "[] [COOKIE_SECRET=b ISSUER=https://shop.test]"},
		{".env.production", "COOKIE_SECRET=b", "[] []"},
	} {
		dir := t.TempDir()
		for file, text := range map[string]string{c[0]: c[1], ".env": "SIGN_WITH=of-service\nSAME_KEY=a"} {
			if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		of, err := target.Parse(filepath.Join(dir, "idemstorm.yaml"), []byte("{version: 6, start: {command: [sh], env: {STATED_KEY: a}}, record: sh ./run.sh}"))
		if err != nil {
			t.Fatal(err)
		}
		found := findSettings(of, []*Kept{k})
		if got := fmt.Sprint(assignments(found.Proven), assignments(found.Likely)); got != c[2] {
			t.Errorf("%s: got %s, want %s", c[0], got, c[2])
		}
	}
}

func assignments(settings []Setting) (list []string) {
	for _, s := range settings {
		list = append(list, s.Name+"="+s.Value)
	}
	return list
}
