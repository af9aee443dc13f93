package view

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
)

// PackageCaches lists the folders in which package managers and compilers keep what they can make again. They pass
// through a view, so that the next test downloads and compiles nothing twice. A cache inside the project does not.
func PackageCaches(dir string) []string {
	home := os.Getenv("HOME")
	at := func(variable string, otherwise ...string) string {
		return cmp.Or(os.Getenv(variable), filepath.Join(otherwise...))
	}
	cache := at("XDG_CACHE_HOME", home, ".cache")
	npm, gradle, cargo := at("npm_config_cache", home, ".npm"), at("GRADLE_USER_HOME", home, ".gradle"), at("CARGO_HOME", home, ".cargo")
	folders := []string{
		at("GOCACHE", cache, "go-build"), at("GOMODCACHE", at("GOPATH", home, "go"), "pkg", "mod"),
		filepath.Join(npm, "_cacache"), filepath.Join(npm, "_npx"), at("YARN_CACHE_FOLDER", cache, "yarn"),
		filepath.Join(at("XDG_DATA_HOME", home, ".local", "share"), "pnpm", "store"), filepath.Join(home, ".bun", "install", "cache"),
		at("PIP_CACHE_DIR", cache, "pip"), at("UV_CACHE_DIR", cache, "uv"), at("COMPOSER_CACHE_DIR", cache, "composer"),
		filepath.Join(home, ".m2", "repository"), filepath.Join(gradle, "caches"), filepath.Join(gradle, "wrapper"),
		filepath.Join(cargo, "registry"), filepath.Join(cargo, "git"), at("NUGET_PACKAGES", home, ".nuget", "packages"),
	}
	project := Repository(Resolved(dir))
	return slices.DeleteFunc(folders, func(folder string) bool {
		return !filepath.IsAbs(folder) || Within(Resolved(folder), project) || Within(project, Resolved(folder))
	})
}
