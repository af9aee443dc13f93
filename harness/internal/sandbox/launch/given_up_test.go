package launch

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestAStartIsGivenUpAfterItsOwnWholeTraceback(t *testing.T) {
	const ended = "Exception in thread django-main-thread:\n"
	log := filepath.Join(t.TempDir(), "log")
	write := func(text string, at time.Time) {
		err := os.WriteFile(log, []byte(text), 0o600)
		err = errors.Join(err, os.Chtimes(log, at, at))
		if err != nil {
			t.Fatal(err)
		}
	}
	silent, writing := time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	write(ended, silent)
	gaveUp := watchGivingUp(log)
	for _, c := range []struct {
		added string
		at    time.Time
		want  bool
	}{
		{"", silent, false},
		{"Exception in thread mailer:\n", silent, false},
		{ended, writing, false},
		{ended + "ImportError\n", silent, true},
	} {
		write(ended+c.added, c.at)
		if gaveUp() != c.want {
			t.Errorf("want %v after %q", c.want, c.added)
		}
	}
}
