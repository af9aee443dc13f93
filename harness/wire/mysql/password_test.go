package mysqlwire

import (
	"encoding/hex"
	"testing"
)

func TestEachPluginGetsItsProofOfThePassword(t *testing.T) {
	for _, c := range []struct{ plugin, password, want string }{
		{"mysql_native_password", "secret", "7abe1a8776b59e931059451f81e596a60dbbf7a8"},
		{cachingSHA2, "secret", "1a2da2573c2faa367e2afddb54cdfd11a95ed22eef0167151196a6fc8e3d3813"},
		{cachingSHA2, "", ""},
	} {
		if got := hex.EncodeToString(proofOf(c.plugin, c.password, []byte("01234567890123456789"))); got != c.want {
			t.Errorf("%s, %q: %s, want %s", c.plugin, c.password, got, c.want)
		}
	}
}
