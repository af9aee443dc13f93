package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mayBranchOnKinds lists the code that may ask for a kind of store, by the reason. An entry is the beginning of
// "path:function". Take entries out; do not add any.
var mayBranchOnKinds = map[string][]string{
	"the drivers, and the packages of one server or protocol": {
		"harness/store/", "harness/provider/aws/", "harness/wire/",
		"harness/facts/evidence/",
	},
	"they read or write the fields that some stores have in target files, or the flags for these": {
		"harness/target/", "harness/testbed/fields.go", "harness/target/peer/words.go",
		"harness/store/dialled/survey.go:survey", "scenarios/target.go", "cmd/internal/recorded/found.go",
		"cmd/internal/draft/curl.go:SaveTarget",
		"harness/store/dialled/survey_promise.go:surveyUnknown",
		"harness/target/peer/rewrite.go:OwnValue",
	},
	"the PostgreSQL server that testbeds share, its roles, and who needs a server of their own": {
		"harness/testbed/database.go", "harness/testbed/lazy.go", "harness/testbed/postgres.go",
		"harness/testbed/service_role.go", "harness/probe/exploration/crashes/options.go:NeedsOwnPostgres",
		"harness/probe/exploration/crashes/crashes.go:run",
		"harness/probe/exploration/rig/open.go:testbedOptions", "harness/probe/run/lease.go:CanShare",
		"harness/trials/explore.go", "harness/trials/search.go",
	},
	"the faults of one server, and the released words redis and postgres by which scenarios and runs name them": {
		"harness/testbed/fault/postgres", "harness/testbed/fault/running_postgres.go",
		"harness/testbed/fault/failover.go", "harness/testbed/fault/crash.go",
		"harness/testbed/fault/redis_", "harness/testbed/fault/fault.go",
		"harness/testbed/fault/path.go", "harness/testbed/fault/spec.go",
		"harness/probe/run/traffic.go:beginTraffic", "scenarios/durability.go",
	},
	"explore.Judge, postgres.Observer and run.Environment read PostgreSQL themselves; other stores go the general way": {
		"harness/probe/exploration/rig/open_judge.go:openJudge",
		"harness/probe/preflight/predict.go:predictExploration",
		"harness/probe/run/evidence.go:readBefore",
	},
	"the rules for saved files, which lie below the drivers": {
		"harness/facts/history/upgrade.go",
		"harness/judge/effect/change.go:HoldsKeys",
		"harness/judge/effect/naming.go:pattern",
	},
	"the bundled server and its benchmarks": {
		"harness/bench/", "cmd/internal/benchmark/explorer.go", "cmd/internal/bundled/serve.go",
	},
	"a file header and a DNS record": {
		"harness/store/capture/files.go", "harness/sandbox/seal/names.go",
	},
}

// generalCode matches the packages that the entry of their whole layer does not cover.
var generalCode = regexp.MustCompile(`^harness/(store/(capture|dialled|notify|statement|step|server/redis)|target/peer)/`)

// A new store gets from its one folder what general code does for the stores with the same abilities. A test of
// package drivers checks who imports a driver.
func TestGeneralCodeDoesNotBranchOnAKindOfStore(t *testing.T) {
	allowed := slices.Concat(slices.Collect(maps.Values(mayBranchOnKinds))...)
	unused := slices.Clone(allowed)
	repository, files := os.DirFS("../../.."), token.NewFileSet()
	visit := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "testdata/") {
			return err
		}
		code, err := fs.ReadFile(repository, path)
		if err != nil || !kindName.Match(code) {
			return err
		}
		file, err := parser.ParseFile(files, path, code, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, b := range branchesOnKinds(file) {
			covers := func(entry string) bool {
				return strings.HasPrefix(path+":"+b.function, entry) && strings.HasPrefix(entry, generalCode.FindString(path))
			}
			if unused = slices.DeleteFunc(unused, covers); !slices.ContainsFunc(allowed, covers) {
				t.Errorf("%s: %s branches on %s; ask for a field of store.Driver or a capability", files.Position(b.at), b.function, b.name)
			}
		}
		return nil
	}
	for _, folder := range []string{"harness", "reports", "scenarios", "cmd/idemstorm", "cmd/internal"} {
		if err := fs.WalkDir(repository, folder, visit); err != nil {
			t.Fatal(err)
		}
	}
	for _, entry := range unused {
		t.Errorf("%s no longer branches on a kind of store; take it out of mayBranchOnKinds", entry)
	}
}

func TestBranchesOnAKindOfStoreAreFound(t *testing.T) {
	for code, want := range map[string]bool{
		`if b.MySQL != nil {}`:                                true,
		`if dsn := b.PostgresDSN(); dsn != "" {}`:             true,
		`shared := t.UsesRedis()`:                             true,
		`return s == effect.Mongo`:                            true,
		`switch name { case "kafka": }`:                       true,
		`switch s.(type) { case *pgstore.Store: }`:            true,
		`_, is := s.(*sqs.Store)`:                             true,
		`_, is := strings.CutPrefix(dsn, evidence.MySQL)`:     true,
		`if d.SQL && signatures != nil {}`:                    false,
		`if p, err := OpenPostgres(ctx); err != nil {}`:       false,
		`if failed { return errors.New("Redis is missing") }`: false,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func f() { "+code+" }", parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		if got := branchesOnKinds(file); len(got) > 0 != want {
			t.Errorf("%s: found %v", code, got)
		}
	}
}

var (
	kindName = regexp.MustCompile(`(?i:postgres|pgstore|mysql|mariadb|redis|mongo|sqlite|rabbitmq|kafka|\bnats|\bsqs)|NATS|SQS`)
	// asksForKind matches the functions whose result is a condition, wherever they are called.
	asksForKind = regexp.MustCompile(`^(Uses\w+|PostgresDSN)$`)
	// compares matches the functions of strings and slices whose arguments are a condition.
	compares = regexp.MustCompile(`^(Contains|EqualFold|(Has|Cut)(Prefix|Suffix))$`)
)

type branch struct {
	at             token.Pos
	function, name string
}

// branchesOnKinds finds the names and texts in conditions that have the name of a kind of store in them.
func branchesOnKinds(file *ast.File) (found []branch) {
	for _, declaration := range file.Decls {
		function := ""
		if f, ok := declaration.(*ast.FuncDecl); ok {
			function = f.Name.Name
		}
		look := func(n ast.Node) bool {
			name := ""
			switch n := n.(type) {
			case *ast.Ident:
				name = n.Name
			case *ast.BasicLit:
				name = n.Value
			}
			if kindName.MatchString(name) && !slices.ContainsFunc(found, func(b branch) bool { return b.at == n.Pos() }) {
				found = append(found, branch{n.Pos(), function, name})
			}
			return true
		}
		for n := range ast.Preorder(declaration) {
			for _, condition := range conditionsOf(n) {
				if condition != nil {
					ast.Inspect(condition, look)
				}
			}
		}
	}
	return found
}

// conditionsOf returns the parts of a node that decide between ways. Some may be nil.
func conditionsOf(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.IfStmt:
		return []ast.Expr{n.Cond}
	case *ast.ForStmt:
		return []ast.Expr{n.Cond}
	case *ast.SwitchStmt:
		return []ast.Expr{n.Tag}
	case *ast.CaseClause:
		return n.List
	case *ast.TypeAssertExpr:
		return []ast.Expr{n.Type}
	case *ast.BinaryExpr:
		if slices.Contains([]token.Token{token.EQL, token.NEQ, token.LAND, token.LOR}, n.Op) {
			return []ast.Expr{n}
		}
	case *ast.CallExpr:
		switch called, _ := n.Fun.(*ast.SelectorExpr); {
		case called == nil:
		case asksForKind.MatchString(called.Sel.Name):
			return []ast.Expr{called.Sel}
		case compares.MatchString(called.Sel.Name):
			return n.Args
		}
	}
	return nil
}
