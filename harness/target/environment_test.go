package target

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// loadWith loads goodTarget with replacements, from a folder that also has an env file and a body.
func loadWith(t *testing.T, head string, replacements ...string) (Target, error) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"t.yaml":    strings.NewReplacer(replacements...).Replace(goodTarget) + head,
		".env":      "T_TOKEN=from-file\nT_TENANT=acme-inc\nT_UNUSED=unused\nT_COUNT=3\nDATABASE_URL=postgres://127.0.0.1:1/mine\n",
		"body.json": `{"tenant": "${T_TENANT}", "r": "{{unique}}"}`,
	} {
		if err := os.WriteFile(dir+"/"+name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return Load(dir + "/t.yaml")
}

func TestValuesComeFromTheEnvironmentAndThenFromTheEnvFile(t *testing.T) {
	t.Setenv("T_TOKEN", `a: "b" #c`)
	got, err := loadWith(t, "env_file: .env", "abc", "${T_TOKEN}", "ready: /up", "replicas: ${T_COUNT}", "acme", "${T_NONE:-none}",
		`'{"quantity": 1, "reference": "{{unique}}"}'`, "{file: body.json}",
		"{file: schema.sql}", `{command: 'test "${T_UNUSED} ${DATABASE_URL}" = "unused postgres://h/d"'}`)
	if err != nil {
		t.Fatal(err)
	}
	read := fmt.Sprintln(got.Auth["Authorization"], got.Start.Replicas, got.Request.Headers["X-Tenant"], got.OtherBody.Text, got.Warnings())
	if read != `Bearer a: "b" #c 3 none {"tenant": "acme-inc", "r": "{{unique}}"} []`+"\n" {
		t.Error(read)
	}
	if values := got.EnvironmentValues(); !slices.Equal(values, []string{"3", `a: "b" #c`, "acme-inc"}) {
		t.Errorf("values: %q", values)
	}
	if _, err := got.Prepare(t.Context(), Addresses{Database: "postgres://h/d"}, UserSpec{}, nil); err != nil {
		t.Errorf("a command must get the env file, below the variables of the test: %v", err)
	}
}

func TestAMistakeWithAVariableNamesItAndNotItsValue(t *testing.T) {
	for _, c := range [][3]string{
		{"abc", "${T_NONE}", "t.yaml:15:23: auth.Authorization: the variable T_NONE is not set"},
		{"/up", "${T_TOKEN}", `start.ready: "${T_TOKEN}" is neither`},
		{`"off"`, "${DATABASE_URL}", "write {{database_url}}"},
	} {
		if _, err := loadWith(t, "env_file: .env", c[0], c[1]); !strings.Contains(fmt.Sprint(err), c[2]) {
			t.Errorf("%v, want %s", err, c[2])
		}
	}
	if _, err := loadWith(t, "env_file: none"); !strings.Contains(fmt.Sprint(err), "t.yaml:21:11: env_file: open ") {
		t.Error(err)
	}
}

func TestAVersion1FileKeepsItsReferencesAndIsWarned(t *testing.T) {
	t.Setenv("T_TOKEN", "secret")
	got, err := loadWith(t, "version: 1", "abc", "${T_TOKEN}", "[node, server.js]", "[sh, -c, 'exec ./${T_TOKEN:-a}']")
	if err != nil || got.Auth["Authorization"] != "Bearer ${T_TOKEN}" || got.Start.Command[2] != "exec ./${T_TOKEN:-a}" {
		t.Fatal(got.Auth, got.Start.Command, err)
	}
	if w := got.Warnings(); len(w) != 2 || !strings.Contains(w[0], "version: 1 is read as 6") || !strings.Contains(w[1], "t.yaml:15:23: auth.Authorization: ${T_TOKEN} is sent literally") {
		t.Errorf("warnings: %q", w)
	}
}

func TestAListWithAVariableAndAFormWithJSONAreWarned(t *testing.T) {
	got, err := loadWith(t, "", "server.js", "${SCRIPT}", "X-Tenant: acme", "content-type: application/x-www-form-urlencoded")
	if w := got.Warnings(); len(w) != 2 || !strings.Contains(w[0], "no shell") || !strings.Contains(w[1], "says a form") {
		t.Errorf("%q, %v", w, err)
	}
}
