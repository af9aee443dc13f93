package sessions

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestASessionIsNamedByACookieExpiresAndIsOneDocument(t *testing.T) {
	const id, usual = "k3J9-x2LmQ8_w7Zr5TnB4", `{"id": "ID", "data": {"user": 7}, "until": LATER}`
	later := time.Now().Add(48 * time.Hour)
	fill := strings.NewReplacer("ID", id, "HASH", fmt.Sprintf("%x", sha256.Sum256([]byte(id))), "EPOCH", fmt.Sprint(later.Unix()),
		"LATER", later.Format(`"`+time.RFC3339+`"`), "NOW", time.Now().Format(`"`+time.DateTime+`"`)).Replace
	for _, c := range []struct {
		is                       string
		store                    effect.Store
		cookie, row, value, want string
	}{
		{"JSON", effect.Postgres, "s%3AID.signature", "ID", usual, "a"},
		{"a signed text", effect.SQLite, "ID", "ID", `{"id": "ID", "data": "e30:1xj:Yk3", "until": LATER}`, "a"},
		{"JSON in a text", effect.MySQL, "ID", "ID", `{"id": "ID", "data": "{}", "until": EPOCH, "made": NOW}`, "a"},
		{"members as columns", effect.Mongo, "ID", "ID", `{"_id": "ID", "s.user": 7, "s.n": 1, "until": LATER}`, "a"},
		{"a cookie in base64", effect.Postgres, base64.StdEncoding.EncodeToString([]byte(id)), "ID", usual, "a"},
		{"a hashed key", effect.Redis, "ID", "s:HASH", `{"value": "user|i:7;"}`, "a.s:**"},
		{"another's", effect.Postgres, "another-long-cookie-1", "ID", usual, ""},
		{"a short id", effect.Postgres, "7", "7", `{"id": 7, "data": {}, "until": LATER}`, ""},
		{"a lasting cart", effect.Postgres, "ID", "ID", `{"id": "ID", "items": {}, "changed": NOW}`, ""},
		{"a cart with a state", effect.Postgres, "ID", "ID", `{"id": "ID", "items": {}, "paid": null, "until": LATER}`, ""},
		{"a list of items", effect.Mongo, "ID", "ID", `{"_id": "ID", "items": [1], "until": LATER}`, ""},
		{"items as columns", effect.Mongo, "ID", "ID", `{"_id": "ID", "items.0.n": 1, "until": LATER}`, ""},
		{"a cart of a session", effect.Mongo, "ID", "1", `{"_id": 1, "of": "ID", "items": {}, "until": LATER}`, ""},
		{"a user", effect.MySQL, "ID", "ID", `{"id": "ID", "mail": "a@example.com", "until": LATER}`, ""},
		{"one of many holds", effect.Redis, "ID", "h:1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed:ID", `{"value": {"seat": 7}}`, ""},
		{"a wallet", effect.Redis, "ID", "w:ID", `{"value": "100"}`, ""},
	} {
		var f Finder
		f.Hear(http.Header{"Cookie": {"theme=dark; c=" + fill(c.cookie)}}, nil)
		change := effect.Change{Store: c.store, Table: "a", Row: fill(c.row), New: []byte(fill(c.value)), Expires: c.store.HoldsKeys()}
		got := ""
		for _, s := range f.Find(change) {
			got = s.Place().String()
		}
		if got != c.want {
			t.Errorf("%s: found %q, want %q", c.is, got, c.want)
		}
	}
}
