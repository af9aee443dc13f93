package recorded

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/target"
)

func writeStart(b *bytes.Buffer, found target.Survey) {
	if found.Port != 0 {
		fmt.Fprintf(b, "  port: %d\n", found.Port)
	}
	if found.Compose != "" {
		fmt.Fprintf(b, "  compose: %s   # it gets the variables of this service\n", flow(found.Compose))
	}
}

// words keeps ${NAME} in a command for its shell.
func words(command []string) string { return strings.ReplaceAll(flow(command), "${", "$${") }

func writeSchema(b *bytes.Buffer, stated map[string]any, found target.Survey) {
	m := found.Migration
	migrates := m != nil && m.Doubt == ""
	writeMapping(b, "", "schema", stated)
	if len(stated) == 0 && (migrates || found.Init != "") {
		b.WriteString("schema:\n")
	}
	if found.Init != "" {
		fmt.Fprintf(b, "  compose: %s   # the init scripts of this service run first\n", flow(found.Init))
	}
	if migrates {
		fmt.Fprintf(b, "  command: %s   # %s in %s\n  found: true   # so it runs only on a copy of your files\n", words(m.Command), m.Name, m.Source)
	} else if m != nil && m.Command != nil {
		fmt.Fprintf(b, "# schema: {command: %s}   # %s in %s; %s\n", words(m.Command), m.Name, m.Source, m.Doubt)
	}
}

func writeStores(b *bytes.Buffer, stores map[string]target.Store) {
	if len(stores) > 0 {
		b.WriteString("stores:   # the service's own addresses; see idemstorm help stores\n")
	}
	for _, addr := range slices.Sorted(maps.Keys(stores)) {
		entry := target.Found{Addr: addr, Store: stores[addr]}.Entry()
		fmt.Fprintf(b, "  %s\n", entry[1:len(entry)-1])
	}
}

func writeCompanions(b *bytes.Buffer, found target.Survey) {
	var lines []string
	runs := false
	taken := map[string]bool{"server": true, "redis": true, "pgbouncer": true} // by other logs
	for _, c := range found.Companions {
		name := identifier(c.Name)
		if name == "" || name[0] < 'a' {
			name = "worker" + name
		}
		name = freeName(name, func(name string) bool { return !taken[name] })
		taken[name] = true
		entry := fmt.Sprintf("name: %s, command: %s", name, words(c.Command))
		if c.Dir != "" {
			entry += ", dir: " + flow(c.Dir)
		}
		if c.Service != "" && c.Service != found.Compose {
			entry += ", compose: " + flow(c.Service)
		}
		if c.Replicas > 0 {
			entry += fmt.Sprintf(", replicas: %d", c.Replicas)
		}
		if c.Doubt == "" {
			runs, lines = true, append(lines, fmt.Sprintf("  - {%s, found: true}   # from %s\n", entry, c.Source))
		} else if c.Command != nil {
			lines = append(lines, fmt.Sprintf("#  - {%s}   # from %s; %s\n", entry, c.Source, c.Doubt))
		}
	}
	if runs {
		b.WriteString("companions:\n")
	} else if len(lines) > 0 {
		b.WriteString("# companions:\n")
	}
	b.WriteString(strings.Join(lines, ""))
}

// IsSavedAs says whether an earlier file has come from the same command. What was found in the folder or during a test
// may differ, and earlier releases wrote that in other fields.
func (f File) IsSavedAs(earlier []byte) bool {
	var now, before map[string]any
	if specfile.Peek("", f.Text, &now) != nil || specfile.Peek("", earlier, &before) != nil {
		return false
	}
	for _, file := range []map[string]any{now, before} {
		start, _ := file["start"].(map[string]any)
		schema, _ := file["schema"].(map[string]any)
		env, _ := start["env"].(map[string]any)
		maps.DeleteFunc(env, func(name string, value any) bool {
			_, stated := f.service.Env[name]
			return !stated && strings.Contains(fmt.Sprint(value), "{{")
		})
		key, _ := file["key"].(map[string]any)
		delete(key, "value")
		delete(schema, "compose")
		delete(schema, "found")
		if f.service.Schema == nil { // the check may have found the migrations
			delete(schema, "file")
			delete(schema, "command")
		}
		for field, absent := range map[string]bool{
			"version": true, "stores": true, "calls": true, "companions": true, "mail": true,
			"contract": true, "once": true, "not_compared": true, "effects_within": true, "jobs": true, "job_libraries": true,
			"data": true, "rewind": true, "answers": true, "webhook": true, "env_file": true, "reset": f.service.Reset == nil,
			"may_repeat": true, "must_not_repeat": true, "may_fail_open": true, "untested": true, "routes": true,
			"redis": f.service.Redis == "", "schema": len(schema) == 0,
		} {
			if absent {
				delete(file, field)
			}
		}
		maps.DeleteFunc(start, func(field string, _ any) bool {
			return slices.Contains([]string{"port", "compose", "ready", "tls", "one_process", "database_env"}, field) || field == "env" && len(env) == 0
		})
	}
	return isRepairedAs(now, before)
}

var generated = regexp.MustCompile(`\{\{(unique|number:[\d-]+)\}\}`)

// isRepairedAs says whether a part of a file is another one, apart from what the check changes to get a request through:
// generated values, a slash at the end of a path, the scope of a setup request, and recorded signatures.
func isRepairedAs(written, repaired any) bool {
	switch repaired := repaired.(type) {
	case string:
		text, _ := written.(string)
		parts := generated.Split(strings.TrimSuffix(repaired, "/"), -1)
		for i := range parts {
			parts[i] = regexp.QuoteMeta(parts[i])
		}
		pattern, err := regexp.Compile(`^` + strings.Join(parts, `[^"&]*`) + `/?$`)
		return text == repaired || text == "key" && repaired == "run" || err == nil && pattern.MatchString(text)
	case []any:
		list, _ := written.([]any)
		return slices.EqualFunc(list, repaired, isRepairedAs)
	case map[string]any:
		entries, _ := written.(map[string]any)
		_, signatures := target.Target{}.Webhook.Recognise(slices.Collect(maps.Keys(entries)))
		for _, name := range signatures {
			delete(entries, name)
			delete(repaired, name)
		}
		dropNewHeaders(entries, repaired)
		return maps.EqualFunc(entries, repaired, isRepairedAs)
	}
	return reflect.DeepEqual(written, repaired)
}

// dropNewHeaders takes the headers out of a request that earlier releases did not write, if the earlier file lacks them.
func dropNewHeaders(request, earlier map[string]any) {
	headers, isRequest := request["headers"].(map[string]any)
	before, _ := earlier["headers"].(map[string]any)
	maps.DeleteFunc(headers, func(name string, value any) bool {
		isNew := ofTheCache.MatchString(name) || name == "Host" && loopback.Is(hostname(fmt.Sprint(value)))
		return isNew && before[name] == nil
	})
	if isRequest && len(headers)+len(before) == 0 {
		delete(request, "headers")
	}
}
