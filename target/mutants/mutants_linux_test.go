//go:build live

// Package mutants_test shows what a pass is worth: no service may pass without one of its protections.
package mutants_test

import (
	"encoding/json"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

var binary = flag.String("idemstorm", "", "program to test in place of this checkout")

const passed, failed, inconclusive = 0, 1, 5

// service is an entry of mutants.json.
type service struct {
	Service      string
	Args         []string
	Env, Mutants map[string]string
}

func listServices(t *testing.T) (services []service) {
	text, err := os.ReadFile("mutants.json")
	if err := errors.Join(err, json.Unmarshal(text, &services)); err != nil {
		t.Fatal(err)
	}
	return services
}

func TestAConsumerThatAcknowledgesOtherMessagesFails(t *testing.T) {
	services := listServices(t)
	at := slices.IndexFunc(services, func(s service) bool { return s.Service == "metering" })
	services[at].expect(t, "single-ack", failed)
}

func (s service) expect(t *testing.T, without string, exits ...int) {
	t.Parallel()
	dir, idemstorm := t.TempDir(), *binary
	err := os.CopyFS(dir, os.DirFS("."))
	if idemstorm == "" && err == nil {
		idemstorm, err = testbinary.Build()
	}
	if err := errors.Join(err, os.RemoveAll(filepath.Join(dir, "node_modules"))); err != nil {
		t.Fatal(err)
	}
	testbinary.LinkNodeModules(t, dir)
	cmd := exec.CommandContext(t.Context(), idemstorm, append([]string{"test"}, s.Args...)...)
	cmd.Dir, cmd.Env = filepath.Join(dir, s.Service), append(os.Environ(), "WITHOUT="+without)
	for name, value := range s.Env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	out, err := cmd.CombinedOutput()
	t.Logf("%s without %q: exit code %d\n%s", s.Service, without, cmd.ProcessState.ExitCode(), out)
	if !slices.Contains(exits, cmd.ProcessState.ExitCode()) {
		t.Errorf("%v, want one of the exit codes %v", err, exits)
	}
}
