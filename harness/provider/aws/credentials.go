package aws

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const madeUp = "idemstorm"

// profileLine is a section of the shared files. The file config writes "profile" before a name.
var profileLine = regexp.MustCompile(`(?m)^[ \t]*\[[ \t]*(?:profile[ \t]+)?([^\s\]]+)[ \t]*\]`)

// Region is the one that the user's variables name, or else the default of AWS. lookup returns such a variable.
func Region(lookup func(string) string) string {
	return cmp.Or(lookup("AWS_REGION"), lookup("AWS_DEFAULT_REGION"), "us-east-1")
}

// MadeUpProfiles writes shared files into a folder, and returns the variables that lead the SDKs there. Each profile of
// the user exists in them, since code may name one, but has credentials that no account accepts. Nothing else is copied:
// a profile can also name an endpoint, a role, or a program that fetches credentials.
func MadeUpProfiles(folder string, lookup func(string) string) (map[string]string, error) {
	home, _ := os.UserHomeDir() // without one, there are no usual files
	profiles := []string{"default", lookup("AWS_PROFILE"), lookup("AWS_DEFAULT_PROFILE")}
	for _, path := range []string{
		cmp.Or(lookup("AWS_SHARED_CREDENTIALS_FILE"), filepath.Join(home, ".aws", "credentials")),
		cmp.Or(lookup("AWS_CONFIG_FILE"), filepath.Join(home, ".aws", "config")),
	} {
		text, _ := os.ReadFile(path) // the service could not read it either
		for _, m := range profileLine.FindAllSubmatch(text, -1) {
			profiles = append(profiles, string(m[1]))
		}
	}
	slices.Sort(profiles)
	var credentials, config strings.Builder
	for _, name := range slices.Compact(profiles) {
		if name == "" {
			continue
		}
		fmt.Fprintf(&credentials, "[%s]\naws_access_key_id = %s\naws_secret_access_key = %[2]s\n", name, madeUp)
		if name != "default" {
			name = "profile " + name
		}
		fmt.Fprintf(&config, "[%s]\nregion = %s\n", name, Region(lookup))
	}
	variables := map[string]string{"AWS_EC2_METADATA_DISABLED": "true"}
	for name, text := range map[string]string{"AWS_SHARED_CREDENTIALS_FILE": credentials.String(), "AWS_CONFIG_FILE": config.String()} {
		variables[name] = filepath.Join(folder, strings.ToLower(name))
		if err := os.WriteFile(variables[name], []byte(text), 0o600); err != nil {
			return nil, fmt.Errorf("write made-up profiles for AWS: %w", err)
		}
	}
	variables["AWS_CREDENTIAL_PROFILES_FILE"] = variables["AWS_SHARED_CREDENTIALS_FILE"] // the first SDK for Java
	return variables, nil
}

// MadeUpKeys are the variables with credentials. The SDKs prefer them to a role or a metadata service.
func MadeUpKeys() map[string]string {
	return map[string]string{"AWS_ACCESS_KEY_ID": madeUp, "AWS_SECRET_ACCESS_KEY": madeUp, "AWS_SESSION_TOKEN": ""}
}
