package target

import (
	"path/filepath"
	"strings"
)

// framework is how the services of a web framework are started, and how they create their tables.
type framework struct {
	file    string // pattern of a file that each service has; {{file}} stands for it
	command string
	schema  string // command; "" if the framework has none
	env     map[string]string
}

// frameworks are recognised in this order. docs/guides/frameworks.md has an example of each.
var frameworks = []framework{
	{file: "manage.py", command: "python3 manage.py runserver --noreload {{port}}", schema: "python3 manage.py migrate"},
	{file: "bin/rails", command: "bin/rails server", schema: "bin/rails db:migrate"},
	{file: "dist/main.js", command: "node dist/main.js"},
	{file: "server.js", command: "node server.js"},
	{file: "index.php", command: "php -S 127.0.0.1:{{port}} index.php"},
	{file: "go.mod", command: "go run ."},
	{file: "*.jar", command: "java -jar {{file}}", env: spring},
	{file: "target/*.jar", command: "java -jar {{file}}", env: spring},
	{file: "build/libs/*.jar", command: "java -jar {{file}}", env: spring},
}

// spring are the variables of Spring Boot.
var spring = map[string]string{"SPRING_DATASOURCE_URL": "{{jdbc_url}}", "SERVER_PORT": "{{port}}"}

// DetectFramework drafts how to start the service in a directory, and how to create its tables. Unknown services get the defaults of Draft.
func DetectFramework(dir string) (d Draft) {
	if found, err := filepath.Glob(filepath.Join(dir, "schema.sql")); err == nil && found != nil {
		d.Schema = map[string]any{"file": "schema.sql"}
	}
	for _, f := range frameworks {
		found, err := filepath.Glob(filepath.Join(dir, f.file))
		if err != nil || found == nil {
			continue
		}
		file, _ := filepath.Rel(dir, found[0]) // it lies there
		d.Command, d.Env = strings.Fields(strings.ReplaceAll(f.command, "{{file}}", file)), f.env
		if f.schema != "" {
			d.Schema = map[string]any{"command": strings.Fields(f.schema)}
		}
		break
	}
	return d
}
