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

func findService(t *testing.T, name string) service {
	services := listServices(t)
	return services[slices.IndexFunc(services, func(s service) bool { return s.Service == name })]
}

func TestAConsumerThatAcknowledgesOtherMessagesFails(t *testing.T) {
	findService(t, "metering").expect(t, "single-ack", failed)
}

func (s service) expect(t *testing.T, without string, exit int) {
	t.Parallel()
	s.test(t, s.copy(t), without, exit)
}

// copy returns a new folder with the service.
func (s service) copy(t *testing.T) string {
	dir := t.TempDir()
	err := os.CopyFS(dir, os.DirFS("."))
	if err := errors.Join(err, os.RemoveAll(filepath.Join(dir, "node_modules"))); err != nil {
		t.Fatal(err)
	}
	testbinary.LinkNodeModules(t, dir)
	return filepath.Join(dir, s.Service)
}

// test returns the output of idemstorm test.
func (s service) test(t *testing.T, dir, without string, exit int) string {
	idemstorm := *binary
	if idemstorm == "" {
		built, err := testbinary.Build()
		if err != nil {
			t.Fatal(err)
		}
		idemstorm = built
	}
	cmd := exec.CommandContext(t.Context(), idemstorm, append([]string{"test"}, s.Args...)...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "WITHOUT="+without)
	for name, value := range s.Env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	out, err := cmd.CombinedOutput()
	t.Logf("%s without %q: exit code %d\n%s", s.Service, without, cmd.ProcessState.ExitCode(), out)
	if cmd.ProcessState.ExitCode() != exit {
		t.Errorf("%v, want exit code %d", err, exit)
	}
	return string(out)
}
