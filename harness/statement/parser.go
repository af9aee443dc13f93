package statement

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	pgquery "github.com/wasilibs/go-pgquery/parser"

	"github.com/idemstorm/idemstorm/harness/schedule"
)

// Text is one SQL text as it was understood: its statements, and the literals in it.
type Text struct {
	Statements []Statement
	literals   []token
}

// StartParser starts PostgreSQL's parser, or waits until it has started. It takes a second or more of processor time. Call it before statements are held
// whose clients may give up meanwhile.
var StartParser = sync.OnceFunc(func() {
	starting.Store(true)
	defer starting.Store(false)
	_, _ = pgquery.ParseToJSON("SELECT 1")
})

var starting atomic.Bool

// Starting tells whether the parser is being started, so that whoever sends a new statement waits.
func Starting() bool { return starting.Load() }

// known holds what is known of texts by their cached form. Texts of one form differ only in literals.
var known sync.Map

// Parse parses an SQL text, which may have several statements. Its results are kept in the user's cache directory, so that the parser is started only
// for texts that this machine has not seen before.
func Parse(sql string) Text {
	out, form, ts, found := findInCache(sql)
	if found {
		return out
	}
	StartParser()
	out.Statements = read(sql, ts)
	if path := cacheFile(form); path != "" && os.MkdirAll(filepath.Dir(path), 0o700) == nil {
		if data, err := json.Marshal(out.Statements); err == nil {
			_ = os.WriteFile(path, data, 0o600) // whoever finds no whole file parses the text again
		}
	}
	keep(sql, form, out)
	return out
}

// Known tells whether a text can be parsed at once, without PostgreSQL's parser.
func Known(sql string) bool {
	_, _, _, found := findInCache(sql)
	return found
}

// HasCache tells whether this version of the program has parsed texts on this machine before.
func HasCache() bool {
	path := cacheFile("")
	_, err := os.Stat(filepath.Dir(path))
	return path != "" && err == nil
}

// findInCache finds a text among those that were parsed before. What it returns of others is needed to parse them.
func findInCache(sql string) (out Text, form string, ts []token, found bool) {
	if found, ok := texts.Load(sql); ok {
		return found.(Text), "", nil, true
	}
	ts = tokens(sql)
	form = formOf(ts, true)
	for _, t := range ts {
		if t.kind == textToken || t.kind == numberToken {
			out.literals = append(out.literals, t)
		}
	}
	if form == "" {
		return out, form, ts, true
	}
	if found, ok := known.Load(form); ok {
		out.Statements, _ = found.([]Statement)
		return out, form, ts, true
	}
	data, err := os.ReadFile(cacheFile(form))
	if err != nil || json.Unmarshal(data, &out.Statements) != nil {
		out.Statements = nil
		return out, form, ts, false
	}
	keep(sql, form, out)
	return out, form, ts, true
}

func keep(sql, form string, out Text) {
	known.Store(form, out.Statements)
	if !strings.Contains(form, "?") {
		texts.Store(sql, out)
	}
}

// texts holds texts without literals, which come again.
var texts sync.Map

//go:embed lex.go parse.go statement.go
var sources embed.FS

// cacheVersion changes with the code that reads texts, and with the meaning of its results.
var cacheVersion = sync.OnceValue(func() string {
	sum := sha256.New()
	fmt.Fprint(sum, schedule.Sees, schedule.Orders, schedule.Refers, schedule.Inserts, schedule.Numbers, schedule.Claims, schedule.Locks, schedule.Deletes)
	for _, name := range []string{"lex.go", "parse.go", "statement.go"} {
		source, _ := sources.ReadFile(name) // it is part of the program
		sum.Write(source)
	}
	return "statements-" + hex.EncodeToString(sum.Sum(nil)[:6])
})

// cacheFile is the file that keeps what is known of a form; "" without a cache directory.
func cacheFile(form string) string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	sum := sha256.Sum256([]byte(form))
	return filepath.Join(dir, "idemstorm", cacheVersion(), hex.EncodeToString(sum[:12])+".json")
}
