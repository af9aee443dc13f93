package unnamed

import (
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// registries hold the packages of the usual languages, and no data of a service.
var registries = []string{
	"registry.npmjs.org", "registry.yarnpkg.com", "repo.yarnpkg.com", "pypi.org", "files.pythonhosted.org",
	"proxy.golang.org", "sum.golang.org", "rubygems.org", "index.rubygems.org", "repo.maven.apache.org", "repo1.maven.org",
	"services.gradle.org", "plugins.gradle.org", "index.crates.io", "static.crates.io", "api.nuget.org", "repo.hex.pm",
	"repo.packagist.org",
}

// mirrorVariables tell package managers where else to download from.
var mirrorVariables = []string{
	"GOPROXY", "NPM_CONFIG_REGISTRY", "COREPACK_NPM_REGISTRY", "YARN_REGISTRY", "YARN_NPM_REGISTRY_SERVER",
	"BUN_CONFIG_REGISTRY", "PIP_INDEX_URL", "PIP_EXTRA_INDEX_URL", "UV_INDEX_URL", "UV_DEFAULT_INDEX", "MVNW_REPOURL",
}

// hasPackages is true for the address of a registry or of a mirror.
func (g *Guard) hasPackages(addr string) bool {
	mayBePublic := strings.HasSuffix(addr, ":443") && !netwatch.IsLocal(addr)
	return g.isMirror(addr) || mayBePublic && slices.Contains(g.registries(), addr)
}

func (g *Guard) resolveRegistries() []string {
	found := make([][]string, len(registries))
	var lookups sync.WaitGroup
	for i, host := range registries {
		lookups.Go(func() { found[i] = g.directory().Resolve(host + ":443") })
	}
	lookups.Wait()
	return slices.Concat(found...)
}

func (g *Guard) isMirror(addr string) bool {
	return g.isHeldBy(addr, func(name string) bool {
		return slices.Contains(mirrorVariables, name) || strings.HasPrefix(name, "BUNDLE_MIRROR__")
	})
}

// isHeldBy says whether an address is in a variable whose name fits in upper case.
func (g *Guard) isHeldBy(addr string, fits func(name string) bool) bool {
	d := g.directory()
	return slices.ContainsFunc(d.Variables, func(v peer.Variable) bool {
		return fits(strings.ToUpper(v.Name)) && slices.Contains(d.Resolve(v.Addr), addr)
	})
}
