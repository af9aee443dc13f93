package recorded

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// unknown stands for the output of a command, which is never run, and for a variable without a value.
const unknown = "idemstorm-unknown-value"

// Limits of a line. The parser recurses for each level of nesting.
const (
	longestLine = 256 << 10
	mostWords   = 1000
)

var errNotOneCommand = errors.New("write one curl command in each line, and put a URL with & in quotes")

// shell reads curl commands as bash does, and runs nothing.
type shell struct {
	getenv   func(string) string
	taken    map[string]string // variables of the environment that the lines use
	assigned map[string]string // variables that the lines set
	drawn    int               // random values so far
	saved    []string          // placeholders for values from answers
}

// curlCommand is one call of curl.
type curlCommand struct {
	args  []string
	stdin string
	save  map[string]string // placeholders, and the members of the answer that they stand for
}

var (
	prompt       = regexp.MustCompile(`(?m)^[ \t]*[$%] `)
	secondPrompt = regexp.MustCompile(`(?m)^> ?`)
	// cmd escapes with a caret, and doubles a quotation mark within two others.
	forCmd = regexp.MustCompile(` \^"|\^\\\^"| "[{\[]+""\w`)
	// A .http file has a method and a URL after its comments and variables.
	httpFile = regexp.MustCompile(`^(?:(?:#|//|@).*\n|\s)*(?:GET|POST|PUT|PATCH|DELETE) +\S`)
)

// read returns the curl commands of a text. After a prompt it reads one command; documentation shows its output below.
func (s *shell) read(text string) (commands []curlCommand, err error) {
	text = strings.TrimLeft(text, "\ufeff \t\r\n")
	if !strings.Contains(text, "\n") { // its lines may end with a carriage return alone
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	switch {
	case len(text) > longestLine:
		return nil, errors.New("the line is longer than 256 KiB; write a target file with body: {file: FILE}")
	case forCmd.MatchString(text):
		return nil, errors.New(`the line is for Windows' cmd; copy it as "cURL (bash)" or "cURL (POSIX)"`)
	case httpFile.MatchString(text):
		return nil, errors.New("this is the format of a .http file; let your editor copy the request as a curl line, and give that")
	case strings.HasPrefix(text, "{") && strings.Contains(text, `"_postman_id"`):
		return nil, errors.New("this is a Postman collection; open one request in Postman, and copy its code snippet for cURL")
	}
	scripts, prompted := []string{text}, strings.HasPrefix(text, "$ ") || strings.HasPrefix(text, "% ")
	if prompted {
		scripts = prompt.Split(secondPrompt.ReplaceAllString(text, ""), -1)
	}
	for _, script := range scripts {
		for statement, err := range syntax.NewParser().StmtsSeq(strings.NewReader(asTyped(script))) {
			if err != nil {
				return nil, fmt.Errorf("%w; write the line as for bash", err)
			}
			decodeFirefox(statement)
			found, err := s.statement(statement)
			if err != nil {
				return nil, err
			}
			if commands = append(commands, found...); prompted {
				break
			}
		}
	}
	return commands, nil
}

// statement reads a call of curl, or an assignment. It skips echo, and the options of a script, such as set -eu.
func (s *shell) statement(statement *syntax.Stmt) ([]curlCommand, error) {
	var assigns []*syntax.Assign
	switch cmd := statement.Cmd.(type) {
	case *syntax.DeclClause:
		assigns = cmd.Args
	case *syntax.CallExpr:
		if len(cmd.Args) == 0 {
			assigns = cmd.Assigns
		}
	}
	if statement.Background {
		return nil, errNotOneCommand
	}
	switch cmd := statement.Cmd.(type) {
	case *syntax.TimeClause:
		if cmd.Stmt != nil {
			return s.statement(cmd.Stmt)
		}
	case *syntax.BinaryCmd:
		if cmd.Op == syntax.AndStmt {
			first, err := s.statement(cmd.X)
			second, failed := s.statement(cmd.Y)
			return append(first, second...), cmp.Or(err, failed)
		}
	}
	stages := pipeline(statement)
	if name := program(statement); name == "set" || name == "echo" {
		return nil, nil
	}
	if len(assigns) == 1 && assigns[0].Name != nil && assigns[0].Value != nil {
		return s.assign(assigns[0].Name.Value, assigns[0].Value)
	}
	stdin := ""
	if len(stages) > 1 && program(stages[1]) == "curl" {
		if text, known := s.printedBy(stages[0]); known {
			stdin, stages = text, stages[1:]
		}
	}
	c, err := s.curl(stages[0]) // the others only show the answer
	c.stdin = cmp.Or(c.stdin, stdin)
	return []curlCommand{c}, err
}

// printedBy is the output of echo, or of cat with one file that can be read.
func (s *shell) printedBy(statement *syntax.Stmt) (text string, known bool) {
	name := program(statement)
	if name != "echo" && name != "cat" || len(statement.Redirs) > 0 {
		return "", false
	}
	words, err := s.words(statement.Cmd.(*syntax.CallExpr))
	switch {
	case err != nil || len(words) < 2:
		return "", false
	case name == "cat":
		text, err = readFile(words[1], 1)
		return text, err == nil && len(words) == 2
	case words[1] == "-n":
		return strings.Join(words[2:], " "), true
	}
	return strings.Join(words[1:], " ") + "\n", !strings.HasPrefix(words[1], "-")
}

// jqPath is a filter of jq that only selects a member.
var jqPath = regexp.MustCompile(`^(?:\.[\w-]+|\.?\[\d+\])+$`)

// assign sets a variable. With NAME=$(curl … | jq -r .member) it stands for that member of the answer.
func (s *shell) assign(name string, value *syntax.Word) (_ []curlCommand, err error) {
	var stages []*syntax.Stmt
	for node := range syntax.Preorder(value) {
		if inner, is := node.(*syntax.CmdSubst); is && stages == nil && len(inner.Stmts) == 1 {
			stages = pipeline(inner.Stmts[0])
		}
	}
	if stages == nil || program(stages[0]) != "curl" {
		s.assigned[name], err = expand.Literal(s.config(value), value)
		return nil, err
	}
	c, err := s.curl(stages[0])
	if err != nil {
		return nil, err
	}
	var filter []string
	if len(stages) > 1 && program(stages[1]) == "jq" {
		filter, _ = s.words(stages[1].Cmd.(*syntax.CallExpr)) // without words it is refused below
	}
	if len(filter) == 0 || !jqPath.MatchString(filter[len(filter)-1]) {
		return nil, fmt.Errorf("%s: write %[1]s=$(curl … | jq -r .member) to take a value from an answer", name)
	}
	members := strings.FieldsFunc(filter[len(filter)-1], func(c rune) bool { return strings.ContainsRune(".[]", c) })
	saved := freeName(savedPrefix+identifier(name), func(saved string) bool { return !slices.Contains(s.saved, saved) })
	s.assigned[name], s.saved = "{{"+saved+"}}", append(s.saved, saved)
	c.save[saved] = strings.Join(members, ".")
	return []curlCommand{c}, nil
}

// pipeline lists the commands that pipes connect.
func pipeline(statement *syntax.Stmt) []*syntax.Stmt {
	if pipe, is := statement.Cmd.(*syntax.BinaryCmd); is && (pipe.Op == syntax.Pipe || pipe.Op == syntax.PipeAll) {
		return append(pipeline(pipe.X), pipeline(pipe.Y)...)
	}
	return []*syntax.Stmt{statement}
}

// program is the name of the program that a statement calls; "" if it is no plain call.
func program(statement *syntax.Stmt) string {
	if call, is := statement.Cmd.(*syntax.CallExpr); is && len(call.Args) > 0 && len(call.Assigns) == 0 {
		return strings.TrimSuffix(path.Base(call.Args[0].Lit()), ".exe")
	}
	return ""
}

func (s *shell) curl(statement *syntax.Stmt) (c curlCommand, err error) {
	switch name := program(statement); name {
	case "":
		return c, errNotOneCommand
	case "curl":
	default:
		return c, fmt.Errorf("a line begins with %.24q, but must begin with curl; %w", name, errNotOneCommand)
	}
	words, err := s.words(statement.Cmd.(*syntax.CallExpr))
	if err != nil {
		return c, err
	}
	c = curlCommand{args: words[1:], save: map[string]string{}}
	for _, r := range statement.Redirs { // where the output goes does not matter
		if c.stdin, err = s.input(r, c.stdin); err != nil {
			return c, err
		}
	}
	return c, nil
}

// input is the standard input after a redirection.
func (s *shell) input(r *syntax.Redirect, before string) (string, error) {
	switch r.Op {
	case syntax.Hdoc, syntax.DashHdoc:
		if quoted := r.Word.Lit() == "" || strings.Contains(r.Word.Lit(), `\`); quoted && r.Hdoc != nil {
			return r.Hdoc.Lit(), nil
		}
		return expand.Document(s.config(r), r.Hdoc)
	case syntax.WordHdoc:
		text, err := expand.Literal(s.config(r), r.Word)
		return text + "\n", err
	case syntax.RdrIn:
		name, err := expand.Literal(s.config(r), r.Word)
		if err != nil {
			return "", err
		}
		return readFile(name, 1)
	}
	return before, nil
}

func (s *shell) words(call *syntax.CallExpr) (words []string, err error) {
	for word, err := range expand.FieldsSeq(s.config(call), call.Args...) {
		if err != nil {
			return nil, fmt.Errorf("%w; write the value itself", err)
		}
		if words = append(words, word); len(words) > mostWords {
			return nil, fmt.Errorf("the line has more than %d words; put the body in quotes", mostWords)
		}
	}
	return words, nil
}

// config expands the variables below a node, and notes those that come from the environment.
func (s *shell) config(below syntax.Node) *expand.Config {
	for node := range syntax.Preorder(below) {
		if p, is := node.(*syntax.ParamExp); is && p.Param != nil && s.assigned[p.Param.Value] == "" {
			s.taken[p.Param.Value] = s.getenv(p.Param.Value)
			if p.Exp == nil { // it has no default
				s.taken[p.Param.Value] = cmp.Or(s.taken[p.Param.Value], unknown)
			}
		}
	}
	return &expand.Config{
		Env: expand.FuncEnviron(func(name string) string { return cmp.Or(s.assigned[name], s.taken[name]) }),
		CmdSubst: func(w io.Writer, c *syntax.CmdSubst) error {
			_, err := io.WriteString(w, s.outputOf(c))
			return err
		},
		ProcSubst: func(*syntax.ProcSubst) (string, error) { return "", errors.New("<(…) is never run") },
	}
}

// drawsRandom matches the words of commands that print a new random value.
var drawsRandom = regexp.MustCompile(`(?i)\b(uuid(gen|[47])?|(new-?)guid|openssl rand|u?random(uuid|bytes)?)\b`)

// outputOf stands for the output of a command. A random value becomes a UUID that is generated for each key.
func (s *shell) outputOf(c *syntax.CmdSubst) string {
	if len(c.Stmts) == 1 && program(c.Stmts[0]) == "cat" {
		text, known := s.printedBy(c.Stmts[0])
		if known && json.Valid([]byte(text)) && strings.ContainsAny(strings.TrimSpace(text)[:1], "{[") { // a bare value may be a credential
			return text
		}
	}
	var command strings.Builder
	if syntax.NewPrinter().Print(&command, c) != nil || !drawsRandom.MatchString(command.String()) {
		return unknown
	}
	s.drawn++
	return fmt.Sprintf("00000000-%04x-4000-8000-{{unique}}", s.drawn)
}
