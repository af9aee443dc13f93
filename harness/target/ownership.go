package target

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// LoadHosts are the hosts beyond this machine to which load is sent, each once.
func (t Target) LoadHosts() []string { return remoteHosts(t.URL...) }

// RemoteHosts are the hosts beyond this machine that get load or have evidence, each once.
func (t Target) RemoteHosts() []string {
	return remoteHosts(append(slices.Clone(t.URL), t.Database.URL, t.Evidence.HTTP.Path)...)
}

func remoteHosts(addresses ...string) (hosts []string) {
	for _, address := range addresses {
		u, err := url.Parse(address)
		if err != nil {
			continue // validate has refused it
		}
		if host := u.Hostname(); host != "" && !loopback.Is(host) && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// CheckOwnHosts checks that the user has confirmed to own every host beyond this machine that gets requests or has evidence, and that the target file names every confirmed host.
func (t Target) CheckOwnHosts(owned []string) error {
	abroad := t.RemoteHosts()
	for _, host := range abroad {
		if !slices.Contains(owned, host) {
			return fmt.Errorf("%s: %s is another machine; if it is yours to test, add --i-own-this-target %s", t.file, host, host)
		}
	}
	for _, host := range owned {
		if !slices.Contains(abroad, host) {
			return fmt.Errorf("--i-own-this-target %s: the target file does not name that host; it names %s",
				host, cmp.Or(strings.Join(abroad, ", "), "none beyond this machine"))
		}
	}
	return nil
}
