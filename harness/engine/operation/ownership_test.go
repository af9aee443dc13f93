package operation_test

import (
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

const harness = "github.com/idemstorm/idemstorm/harness/"

// owned lists the borders that the compiler cannot guard, because their names serve a lower layer too.
// They hold among the engine, the probes and the benchmarks. A name stands for all names that begin with it.
var owned = []struct {
	job    string
	names  []string
	owners []string // packages or files, beside the package that declares a name
}{
	{"wait for work", []string{"tracker", awaitConsumers, "target.Target.Effects"}, []string{"wait", "rewinder"}},
	{"kill or start a process", ofProcess, []string{"keeper", "crashes/kill.go", "pool"}}, // a fault, and the opening of a testbed
	{"open a window", []string{"observe.Open"}, []string{"operation", "jobs"}},
	{"read or edit the stores", []string{"capture.Open", "capture.Recorder"}, []string{"observe", "reset", "bystander"}},
	{"decide how jobs run", []string{"explore.Stage.FollowsWork", "explore.Stage.BeginWork", "explore.Stage.FindJobs"}, []string{"jobs"}},
	{"ask for a trial again", []string{"explore.ErrRepeat"}, []string{"operation"}},
	{"run jobs", []string{runJobs}, []string{"wait"}},
	{"shorten sleeps", []string{"sleeps", "testbed.Preloads"}, []string{"speed", "operation", "measure"}},
	{"give a client its operations", []string{"service.NewClient"}, []string{"operation"}},
	{"read the choice of a way", []string{"target.Target.Renewal"}, []string{"operation", "rewinder", "renew", "preflight/way.go"}},
	{
		"ask whether operations rewind",
		[]string{"renewal.Way.Rewinds", "effect.Declared.Rewound"},
		[]string{"reset", "operation", "ratelimit", "renew", "preflight/way.go", "probe"},
	},
}

// These have no direct use. Package wait calls them through interfaces.
const runJobs, awaitConsumers = "explore.Stage.RunJobs", "testbed.Testbed.AwaitConsumers"

// Package keeper calls these through an interface.
var ofProcess = []string{"target.Replica.Start", "target.Replica.Stop", "target.Replica.Kill", "process.Process.Kill"}

func load(t *testing.T, folders ...string) []*packages.Package {
	for i := range folders {
		folders[i] = harness + folders[i] + "/..."
	}
	config := &packages.Config{Mode: packages.NeedName | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo}
	loaded, err := packages.Load(config, folders...)
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("load the packages: %v", err)
	}
	return loaded
}

func TestOnlyTheRunnerBeginsAndEndsOperations(t *testing.T) {
	loaded := load(t, "engine", "probe", "bench")
	seen, wrong := map[string]bool{runJobs: true, awaitConsumers: true}, map[string]string{}
	for _, name := range ofProcess {
		seen[name] = true
	}
	for _, p := range loaded {
		for _, u := range usesIn(p) {
			for _, rule := range owned {
				at := slices.IndexFunc(rule.names, func(name string) bool { return strings.HasPrefix(u.name+".", name+".") })
				if at < 0 {
					continue
				}
				seen[rule.names[at]] = true
				if !slices.Contains(rule.owners, p.Name) && !slices.Contains(rule.owners, u.file) {
					wrong[u.file] = fmt.Sprintf("%s uses %s; let package %s %s", u.file, u.name, rule.owners[0], rule.job)
				}
			}
		}
	}
	for _, line := range slices.Sorted(maps.Values(wrong)) {
		t.Error(line)
	}
	for _, rule := range owned {
		for _, name := range rule.names {
			if !seen[name] {
				t.Errorf("nothing uses %s; if it has a new name, write that here", name)
			}
		}
	}
}

func TestStagesShareOnlyCalibrationsAndOutcomes(t *testing.T) {
	formats := []string{"combined.Stage.Orders", "combined.Stage.Crashes", "combined.Stage.Run", "combined.Stage.Varied"}
	written := map[string]bool{}
	for _, p := range load(t, "engine", "probe", "stages") {
		for _, u := range usesIn(p) {
			switch isFormat := slices.Contains(formats, u.name); {
			case isFormat && p.Name == "stages":
				t.Errorf("%s reads the file format %s; ask probe.Outcome", u.file, u.name)
			case isFormat:
				written[u.name] = true
			case p.Name != "stages" && (strings.HasPrefix(u.name, "habit.") || u.name == "target.Target.Habits"):
				t.Errorf("%s uses %s; add a field to calibration.Calibration", u.file, u.name)
			}
		}
		for _, object := range p.TypesInfo.Uses {
			if f, is := object.(*types.Func); is && f.FullName() == "context.WithValue" && p.Name != "record" { // its HTTP server names a connection so
				t.Errorf("%s puts a value into a context; pass it as an argument", p.Name)
			}
		}
	}
	if len(written) != len(formats) {
		t.Errorf("probes write only %v; if a format has a new name, write that here", written)
	}
}

// A stage runs at the end of one chain of calls, so that only a repair can run it again.
func TestOnlyTheLoopRunsAStage(t *testing.T) {
	chain := map[string]int{"probe.Stage.Run": 0, "probe.Test.Play": 0, "stages.turn.take": 0}
	for _, p := range load(t, "probe", "stages") {
		if p.Name != "probe" && p.Name != "stages" {
			continue
		}
		for _, u := range usesIn(p) {
			if u.name == "verdict.Unconfirmed" || u.name == "result.Unconfirmed" {
				t.Errorf("%s decides what an unconfirmed finding leaves; ask package confirm", u.file)
			}
		}
		for _, file := range p.Syntax {
			ast.PreorderStack(file, nil, func(n ast.Node, around []ast.Node) bool {
				name := calledBy(p, n)
				if _, runsStage := chain[name]; runsStage {
					chain[name]++
					if slices.ContainsFunc(around, isLoop) {
						t.Errorf("%s repeats a stage; return a probe.Setback", p.Fset.Position(n.Pos()))
					}
				}
				return true
			})
		}
	}
	for name, calls := range chain {
		if calls != 1 {
			t.Errorf("%s is called in %d places, want 1; to ask for a repair, return a probe.Setback", name, calls)
		}
	}
}

// calledBy names the method or the field that a node calls; "" for none.
func calledBy(p *packages.Package, n ast.Node) string {
	call, isCall := n.(*ast.CallExpr)
	if !isCall {
		return ""
	}
	selector, _ := call.Fun.(*ast.SelectorExpr)
	selected := p.TypesInfo.Selections[selector]
	if selected == nil || selected.Obj().Pkg() == nil {
		return ""
	}
	member := selected.Obj()
	return member.Pkg().Name() + "." + typeOf(member) + member.Name()
}

func isLoop(n ast.Node) bool {
	switch n.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		return true
	}
	return false
}

// use is a name of another package in a file, such as observe.Observer.Take in run/serial.go.
type use struct{ file, name string }

func usesIn(p *packages.Package) (uses []use) {
	for id, object := range p.TypesInfo.Uses {
		if from := object.Pkg(); from != nil && from != p.Types && strings.HasPrefix(from.Path(), harness) {
			file := path.Join(p.Name, filepath.Base(p.Fset.Position(id.Pos()).Filename))
			uses = append(uses, use{file, from.Name() + "." + typeOf(object) + object.Name()})
		}
	}
	return uses
}

// typeOf names the type that declares a method or a field, with a dot; "" for anything else.
func typeOf(member types.Object) string {
	scope := member.Pkg().Scope()
	if member.Parent() == scope {
		return ""
	}
	for _, name := range scope.Names() {
		if declared, isType := scope.Lookup(name).(*types.TypeName); isType {
			if found, index, _ := types.LookupFieldOrMethod(declared.Type(), true, member.Pkg(), member.Name()); found == member && len(index) == 1 {
				return name + "."
			}
		}
	}
	return ""
}
