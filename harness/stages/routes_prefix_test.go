package stages

import "testing"

func TestAPrefixIsTakenFromTheLogOfTheStart(t *testing.T) {
	const log = "Mapped {/api/v1/articles/:id, DELETE} route\nMapped {/health, GET} route\nloaded /srv/shop/users.js\n"
	for path, want := range map[string]string{"/articles/7?force=1": "/api/v1", "/health": "", "/users": "", "/": ""} {
		if got := prefixIn(log, path); got != want {
			t.Errorf("%s: %q", path, got)
		}
	}
}
