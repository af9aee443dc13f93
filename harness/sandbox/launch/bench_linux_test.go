//go:build live

package launch

import (
	"net/http"
	"testing"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// BenchmarkRequest shows what the sealed network adds to a request, on an open connection and on a new one.
func BenchmarkRequest(b *testing.B) {
	for name, l := range map[string]Launcher{"command": Command{}, "sealed": sealed(b)} {
		url := start(b, l, server(b, 1, "127.0.0.1:PORT")).URL()
		for connection, fresh := range map[string]bool{"open": false, "new": true} {
			client := &http.Client{Transport: seal.Transport(&http.Transport{DisableKeepAlives: fresh})}
			want := "1 at " + url[len("http://"):]
			b.Run("connection="+connection+"/launcher="+name, func(b *testing.B) {
				for b.Loop() {
					if got := get(client, url); got != want {
						b.Fatal(got)
					}
				}
			})
		}
	}
}
