package peer

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// String is such as "Redis at 127.0.0.1:6379 (probably from REDIS_URL in .env)".
func (id Identity) String() string {
	text := id.Addr
	if id.Kind != "" {
		text = id.Kind + " at " + text
	}
	if origin := id.Origin(); origin != "" {
		text += " (" + origin + ")"
	}
	return text
}

// Origin says where the address comes from, or who listens there; "" if neither is known.
func (id Identity) Origin() string {
	switch {
	case id.Variable.Name != "":
		return "probably from " + id.Variable.Name + " in " + id.Variable.Source
	case id.Program != "" && id.Kind == "":
		return id.Program + " listens there"
	}
	return ""
}

// Allowance is the entry of allow for the address, in YAML.
func (id Identity) Allowance() string { return cmp.Or(id.Variable.Name, strconv.Quote(id.Addr)) }

// Remedy says how the service gets a store of the test in place of this one. It never proposes allow.
func (id Identity) Remedy() string {
	v := id.Variable
	switch {
	case id.Lack != "":
		return id.Lack
	case v.Set:
		return fmt.Sprintf("The test sets %s; do not let %s or the code override it", v.Name, v.Source)
	case v.Name == "":
		return fmt.Sprintf("Let the service read the address from a variable, and write %s", line(id.Kind, v))
	}
	return fmt.Sprintf("To use a store of the test, write %s", line(id.Kind, v))
}

// line is the line of a target file, and the flag, that give a variable a store of the test.
func line(kind string, v Variable) string {
	name := cmp.Or(v.Name, "NAME")
	prefix, isPart := map[string]string{PostgreSQL: "database", MySQL: "mysql", Redis: "redis"}[kind], strings.Contains(name, "HOST")
	switch isURL := v.Scheme != "" || v.Name == ""; {
	case kind == "RabbitMQ" && isURL:
		return fmt.Sprintf("stores: {%s: rabbitmq}", name)
	case prefix == "":
		return fmt.Sprintf("stores: {%s: {command: [...]}} with the command that starts one (idemstorm help stores)", name)
	case !isURL && kind == Redis && !isPart:
		return fmt.Sprintf("redis: {address_env: %s}", name)
	case !isURL && isPart:
		port := strings.Replace(name, "HOST", "PORT", 1)
		return fmt.Sprintf(`start.env: {%s: "{{%s_host}}", %s: "{{%[2]s_port}}"}, and likewise any user and password`, name, prefix, port)
	case !isURL:
		return fmt.Sprintf("%s under start.env, with {{%s_host}}, {{%[2]s_port}} and the like", name, prefix)
	case kind == PostgreSQL:
		return fmt.Sprintf("start.env: {%s: %q}", name, Variable{Kind: kind, Scheme: v.Scheme}.OwnURL())
	}
	return fmt.Sprintf("%s: {env: %s}, or add --%[1]s %[2]s to a curl line", prefix, name)
}

// OwnURL is the URL of the test's store of the same kind, in placeholders and with the same driver; "" if the test has no
// such store.
func (v Variable) OwnURL() string {
	prefix := map[string]string{PostgreSQL: "database", MySQL: "mysql"}[v.Kind]
	switch {
	case v.Kind == Redis:
		return "{{redis_url}}"
	case prefix == "":
		return ""
	case has("postgres postgresql mysql", v.Scheme) || v.Scheme == "":
		return "{{" + prefix + "_url}}"
	case v.Scheme == "jdbc:postgresql":
		return "{{jdbc_url}}"
	case strings.HasPrefix(v.Scheme, "jdbc:"):
		return v.Scheme + strings.ReplaceAll("://{{X_host}}:{{X_port}}/{{X_name}}?user={{X_user}}&password={{X_password}}", "X", prefix)
	}
	return v.Scheme + strings.ReplaceAll("://{{X_user}}:{{X_password}}@{{X_host}}:{{X_port}}/{{X_name}}", "X", prefix)
}

// Warning says that a variable names a store that is not the test's.
func (v Variable) Warning() string {
	id := Identity{Addr: v.Addr, Kind: v.Kind, Variable: v}
	return fmt.Sprintf("%s in %s names %s at %s, which is not the test's. %s", v.Name, v.Source, v.Kind, v.Addr, id.Remedy())
}

// Question asks about an address that repetitions of a request use.
func (id Identity) Question() result.Question {
	calls, name := result.Fix{If: "Idemstorm should answer and count these calls", Field: "calls"}, id.Variable.Name
	if name == "" {
		name = "PROVIDER_URL"
		calls.If = "you let the service take this address from " + name
	}
	calls.Value = fmt.Sprintf("{%s: {answers: [{request: POST /, body: '{}'}], once: [POST /]}}", name)
	allow := result.Fix{If: "it may get thousands of requests that nobody checks", Field: "allow", Value: id.Allowance(), List: true}
	fixes := []result.Fix{calls, allow}
	return result.Question{
		Kind: result.UnnamedConnection, Place: id.Addr, Fixes: fixes,
		Text: fmt.Sprintf("A repeated request used %s, which the target file does not name.", id),
	}
}
