package project

import (
	"cmp"
	"encoding/json"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// librariesWithWorkspace takes a folder with a manifest. The root of a workspace has the libraries of all its packages.
// A package has its own, those of the root, and those of the packages that it depends on.
func librariesWithWorkspace(dir string) []string {
	names := librariesOfFolder(dir)
	for root := range upToRepository(dir) {
		members := membersOf(root)
		if root == dir {
			for _, member := range members {
				names = append(names, librariesOfFolder(member)...)
			}
		} else if slices.Contains(members, dir) {
			names, _ = withDependencies(names, members)
			return append(names, librariesOfFolder(root)...)
		}
	}
	return names
}

// packagesUsedBy lists the folders of the packages of its workspace that a package depends on, the nearest first. The
// root of a workspace uses all of them.
func packagesUsedBy(dir string) []string {
	for root := range upToRepository(dir) {
		members := membersOf(root)
		if root == dir && len(members) > 0 {
			return slices.DeleteFunc(members, func(member string) bool { return member == dir })
		}
		if slices.Contains(members, dir) {
			_, used := withDependencies(librariesOfFolder(dir), members)
			return slices.DeleteFunc(used, func(member string) bool { return member == dir })
		}
	}
	return nil
}

// withDependencies adds the libraries of each package of a workspace that some names lead to. used has their folders.
func withDependencies(names, members []string) (_, used []string) {
	unread := map[string]string{}
	for _, member := range members {
		var stated struct{ Name string }
		_ = json.Unmarshal([]byte(Project{Dir: member}.text("package.json")), &stated) // other packages go by their folder
		unread[cmp.Or(stated.Name, filepath.Base(member))] = member
	}
	for i := 0; i < len(names); i++ {
		if member, found := unread[names[i]]; found {
			delete(unread, names[i])
			names, used = append(names, librariesOfFolder(member)...), append(used, member)
		}
	}
	return names, used
}

var isPackage = regexp.MustCompile(`/(package\.json|go\.mod|(pyproject|Cargo)\.toml|pom\.xml|build\.gradle(\.kts)?)$`)

// membersOf lists the folders of the packages of a workspace; none for any other folder.
func membersOf(root string) (folders []string) {
	patterns := memberPatterns(root)
	if len(patterns) == 0 {
		return nil
	}
	for _, file := range (Project{Dir: root}).files(isPackage) {
		isMember := false
		for _, pattern := range patterns {
			pattern, excludes := strings.CutPrefix(pattern, "!")
			if doublestar.MatchUnvalidated(filepath.Clean(pattern), filepath.Dir(file)) {
				isMember = !excludes
			}
		}
		if isMember {
			folders = append(folders, filepath.Join(root, filepath.Dir(file)))
		}
	}
	return slices.Compact(folders)
}

var (
	membersInJSON   = regexp.MustCompile(`"(?:workspaces|packages)"\s*:\s*\[([^\]]*)`)
	membersInTOML   = regexp.MustCompile(`(?m)^\s*members\s*=\s*\[([^\]]*)`)
	membersInGradle = regexp.MustCompile(`(?m)^\s*include\b(\s*\([^)]*|.*)`)
	folderPattern   = regexp.MustCompile(`!?[\w.*@][\w.*@/:-]*`)
)

// workspaceFiles are those that list the packages of a workspace, with the place of that list.
var workspaceFiles = map[string]*regexp.Regexp{
	"package.json":        membersInJSON,
	"lerna.json":          membersInJSON,
	"pnpm-workspace.yaml": regexp.MustCompile(`(?m)^packages:(.*(?:\n(?:[ \t#-].*)?)*)`),
	"go.work":             regexp.MustCompile(`(?m)^use\s*(\([^)]*|.*)`),
	"pyproject.toml":      membersInTOML,
	"Cargo.toml":          membersInTOML,
	"pom.xml":             regexp.MustCompile(`<module>([^<]*)`),
	"settings.gradle":     membersInGradle,
	"settings.gradle.kts": membersInGradle,
}

// memberPatterns are such as apps/* and !apps/old.
func memberPatterns(root string) (patterns []string) {
	for _, file := range slices.Sorted(maps.Keys(workspaceFiles)) {
		for _, list := range workspaceFiles[file].FindAllStringSubmatch(Project{Dir: root}.text(file), -1) {
			for _, pattern := range folderPattern.FindAllString(list[1], -1) {
				patterns = append(patterns, strings.ReplaceAll(pattern, ":", "/")) // Gradle writes apps:api
			}
		}
	}
	return patterns
}
