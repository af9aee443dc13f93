package recorded

import (
	"cmp"
	"errors"
	"fmt"
	"io"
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

// shellWords splits one command into words as a shell does. taken are the variables that it has used.
func shellWords(line string, getenv func(string) string) (words []string, taken map[string]string, err error) {
	switch {
	case len(line) > longestLine:
		return nil, nil, errors.New("the line is longer than 256 KiB; write a target file with body: {file: FILE}")
	case strings.Contains(line, ` ^"`):
		return nil, nil, errors.New(`the line is for Windows' cmd; copy it as "cURL (bash)" or "cURL (POSIX)"`)
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(strings.TrimPrefix(line, "\ufeff")), "")
	if err != nil {
		return nil, nil, fmt.Errorf("%w; write the line as for bash", err)
	}
	var call *syntax.CallExpr
	if len(file.Stmts) == 1 && len(file.Stmts[0].Redirs) == 0 {
		call, _ = file.Stmts[0].Cmd.(*syntax.CallExpr)
	}
	if call == nil || len(call.Assigns) > 0 {
		return nil, nil, errors.New("write one curl command, without pipes or redirections, and put a URL with & in quotes")
	}
	taken = map[string]string{}
	for node := range syntax.Preorder(call) {
		if p, is := node.(*syntax.ParamExp); is && p.Param != nil {
			taken[p.Param.Value] = getenv(p.Param.Value)
			if p.Exp == nil { // it has no default
				taken[p.Param.Value] = cmp.Or(taken[p.Param.Value], unknown)
			}
		}
	}
	config := &expand.Config{
		Env: expand.FuncEnviron(func(name string) string { return taken[name] }),
		CmdSubst: func(w io.Writer, _ *syntax.CmdSubst) error {
			_, err := io.WriteString(w, unknown)
			return err
		},
		ProcSubst: func(*syntax.ProcSubst) (string, error) { return "", errors.New("<(…) is never run") },
	}
	for word, err := range expand.FieldsSeq(config, call.Args...) {
		if err != nil {
			return nil, nil, fmt.Errorf("%w; write the value itself", err)
		}
		if words = append(words, word); len(words) > mostWords {
			return nil, nil, fmt.Errorf("the line has more than %d words; put the body in quotes", mostWords)
		}
	}
	return words, taken, nil
}
