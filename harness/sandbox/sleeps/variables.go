package sleeps

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

const nodeFile = "node.cjs"

// Variables returns those that load the preloads into a process, before whatever the user loads.
func (p *Preloads) Variables(spec process.Spec) []string {
	if p == nil {
		return nil
	}
	return VariablesFor(p.Dir(), spec)
}

// VariablesFor is Variables for any folder with node.cjs, and perhaps python/sitecustomize.py and ruby.rb.
func VariablesFor(dir string, spec process.Spec) (added []string) {
	env, start := slices.Concat(os.Environ(), spec.Env), startOf(spec)
	add := func(name, value, separator string) {
		switch own := lastValue(env, name); {
		case own != "":
			added = append(added, name+"="+value+separator+own)
		case !start.yieldsTo(name):
			added = append(added, name+"="+value)
		}
	}
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	if has("python") {
		add("PYTHONPATH", filepath.Join(dir, "python"), string(filepath.ListSeparator))
	}
	needsQuotes := strings.ContainsAny(dir, ` "\`) // which not every program that passes the options on keeps
	if !needsQuotes && !restrictsNode.MatchString(start.String()+lastValue(env, "NODE_OPTIONS")) {
		add("NODE_OPTIONS", "--require="+filepath.Join(dir, nodeFile), " ")
	}
	if has("ruby.rb") && !needsQuotes {
		add("RUBYOPT", "-r"+filepath.Join(dir, "ruby.rb"), " ")
	}
	return added
}

// restrictsNode matches what would forbid a preload outside the project, and a file of options that our variable would displace.
var restrictsNode = regexp.MustCompile(`--(experimental-)?(permission|policy)\b|\bdeno\b|\bnode(\s+-\S+)*\s+--(experimental-(default-)?)?config-file`)

func lastValue(env []string, name string) string {
	for _, assignment := range slices.Backward(env) {
		if value, is := strings.CutPrefix(assignment, name+"="); is {
			return value
		}
	}
	return ""
}
