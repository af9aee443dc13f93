package evidence

import (
	"strings"
	"testing"
)

func TestAccountsInMySQLAreNotSoughtInAnotherServer(t *testing.T) {
	t.Setenv("PGHOST", t.TempDir()) // no server is there
	_, err := ReadAccounts(t.Context(), MySQL+"u:p@tcp(db)/shop?parseTime=true", Bundled())
	if err == nil || !strings.Contains(err.Error(), "need PostgreSQL") {
		t.Errorf("got %v", err)
	}
}
