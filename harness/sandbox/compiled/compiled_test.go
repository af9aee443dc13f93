//go:build live

package compiled

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// The compiler prints each real piece of work. Its caller asks in the order of ts-node.
var project = map[string]string{
	"node_modules/typescript/index.js": `
const work = (what, answer) => { console.log(what); return answer }
exports.createLanguageService = (host) => ({
  getProgram: () => work('read', {}),
  getEmitOutput: (file) => work('emit', {outputFiles: [{text: host.text().toUpperCase()}]}),
  getSemanticDiagnostics: () => work('check', host.text() === 'wrong' ? [{code: 2322}] : []),
})`,
	"node_modules/ts-node/index.js": `
const text = () => process.argv[2]
const service = require('typescript').createLanguageService({
  text, getScriptSnapshot: () => ({getText: text, getLength: () => text().length}), getCompilationSettings: () => ({target: process.argv[3]}),
})
service.getProgram()
console.log(service.getEmitOutput('main.ts').outputFiles[0].text, service.getSemanticDiagnostics('main.ts').length)
service.getProgram()`,
}

func TestOnlyTheFirstProcessCompilesAFile(t *testing.T) {
	dir := t.TempDir()
	for name, text := range project {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cache, err := Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer cache.Close()
	for _, start := range []struct{ text, target, want string }{
		{"pay", "es2020", "emit check PAY 0 read"},
		{"pay", "es2020", "PAY 0"},
		{"pay", "es5", "emit check PAY 0 read"},
		{"wrong", "es2020", "emit check WRONG 1 read"},
		{"wrong", "es2020", "check WRONG 1 read"},
	} {
		node := exec.CommandContext(ctx, "node", "node_modules/ts-node/index.js", start.text, start.target)
		node.Dir = dir
		node.Env = append(os.Environ(), In(ctx).Variables(process.Spec{Dir: dir})...)
		out, err := node.CombinedOutput()
		if got := strings.Join(strings.Fields(string(out)), " "); err != nil || got != start.want {
			t.Errorf("%+v: %s; %v", start, got, err)
		}
	}
}
