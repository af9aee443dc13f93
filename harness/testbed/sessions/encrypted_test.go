package sessions

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// encryptedCookie has the id below, in the form of Laravel's Encrypter. Node's crypto module has made it.
const encryptedCookie = "eyJpdiI6IkJ3Y0hCd2NIQndjSEJ3Y0hCd2NIQnc9PSIsInZhbHVlIjoiakV6RitpdTBDQk93bEl6ZEhJNVUyaUk0amhkUG1sSzFw" +
	"QlhZTnBxOWhiTUpNT3Rra2VCT1d3VWI5Y29rM05weXk0OG8ydk1GU2p1eW1SbVFoUStITzBxbS81VXBmOS94ZWFjTUZTZmE1cG9y" +
	"UWJMZ3FuMzNNcVJHTitlcTZoOVgiLCJtYWMiOiJlNzAxOGE4OTE1Y2ZmOWE5ZTM1NTBhOWZkNjNlMWVhN2Q3YzI5NzU4YTIyNTRk" +
	"YjVhNzJiZjNhMzUzYjI4NjE2IiwidGFnIjoiIn0%3D"

func TestTheRecordOfAVisitIsASessionIfAnEncryptedCookieNamesIt(t *testing.T) {
	const id, key = "k3J9x2LmQ8w7Zr5TnB4k3J9x2LmQ8w7Zr5TnB4aa", "made-up-key-of-thirty-two-bytes!"
	const payload = `a:2:{s:6:"_token";s:20:"abcdefghijklmnopqrst";s:9:"login_web";i:7;}`
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	visit := fmt.Sprintf(`{"id": %q, "user_id": 7, "ip": "127.0.0.1", "agent": "Mozilla/5.0 (X11)", "payload": %q, "seen": %d}`,
		id, encode(payload), time.Now().Unix())
	for name, c := range map[string]struct {
		key, old, now string
		want          int
	}{
		"a user":               {"base64:" + encode(key), "", "", 1},
		"a guest":              {key, `"user_id": 7`, `"user_id": null`, 1},
		"another key":          {strings.ToUpper(key), "", "", 0},
		"a cart with a count":  {key, `"user_id": 7`, `"items": 6`, 0},
		"a cart with a state":  {key, `"user_id": 7`, `"state": "paid"`, 0},
		"a cart and a browser": {key, `"ip": "127.0.0.1", `, "", 0},
	} {
		f := Finder{Keys: KeysAmong([]string{"short", c.key})}
		f.Hear(http.Header{"Cookie": {"s=" + encryptedCookie}}, nil)
		row := strings.Replace(visit, c.old, c.now, 1)
		if got := f.Find(effect.Change{Store: effect.MySQL, Table: "a", Row: id, New: []byte(row)}); len(got) != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
