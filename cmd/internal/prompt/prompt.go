// Package prompt asks the questions of a test at the terminal, and writes the answers into the target file.
package prompt

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"al.essio.dev/pkg/shellescape"
	"golang.org/x/term"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/rejudge"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// HasUser reports whether somebody sits at a terminal. Some CI servers give a job one.
func HasUser() bool {
	return os.Getenv("CI") == "" && term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd()))
}

// Prompt asks questions, and writes their answers into a target file.
type Prompt struct {
	in       *bufio.Reader
	out      io.Writer
	terminal terminal.Terminal
	file     string
	asked    []result.Question // the user has skipped them during the test
	tty      *os.File          // from which in reads; nil if each answer ends with Enter
}

// New asks the user at the terminal.
func New(out io.Writer, file string) Prompt {
	return Prompt{in: bufio.NewReader(os.Stdin), out: out, terminal: console.Terminal(), file: file, tty: os.Stdin}
}

// AcceptAtEnd asks the questions that a test has left open. If the target file gets a line, it judges the saved facts
// again, or else says that the line needs a new test. It returns the exit code.
func (p Prompt) AcceptAtEnd(ctx context.Context, test reports.Combined, dir string) (int, error) {
	code, open := test.Exit(), openQuestions(test.Result())
	before, _ := os.ReadFile(p.file) // without it, no line can be written
	if code != verdict.ExitInconclusive || ctx.Err() != nil {
		return code, nil
	}
	if fixes := recommended(open...); len(fixes) > 0 {
		key, _ := p.read(ctx, "\nPress a to write the recommended lines into "+console.Printable(p.file)+", or any other key to leave them: ")
		if !strings.EqualFold(key, "a") {
			return code, nil
		}
		if err := writeFixes(p.out, p.file, fixes...); err != nil {
			return code, exitcode.With(verdict.ExitUsage, err)
		}
	}
	open = slices.DeleteFunc(open, func(q result.Question) bool {
		return len(recommended(q)) > 0 || len(q.Fixes) == 0 || slices.ContainsFunc(p.asked, q.Same)
	})
	if len(open) > 0 {
		written, err := p.answer(ctx, open)
		if err != nil {
			return code, err
		}
		if slices.ContainsFunc(written, func(f result.Fix) bool { return !f.Declares() }) {
			_, err = fmt.Fprintln(p.out, "These answers need a new test: idemstorm test "+shellescape.Quote(p.file))
			return code, err
		}
	}
	if after, _ := os.ReadFile(p.file); bytes.Equal(before, after) {
		return code, nil
	}
	return rejudge.ConcludeTest(p.out, dir, p.file)
}

// Confirms asks a question whose answer is yes or no.
func (p Prompt) Confirms(ctx context.Context, question string) bool {
	key, _ := p.read(ctx, question+" Press y for yes, or any other key for no: ")
	return strings.EqualFold(key, "y")
}

// Password reads a line without showing it. It is empty after Ctrl-C.
func (p Prompt) Password(ctx context.Context, question string) string {
	fd := int(p.tty.Fd())
	state, err := term.GetState(fd)
	if err != nil {
		return ""
	}
	defer func() { _ = term.Restore(fd, state) }() // the terminal may be gone
	fmt.Fprint(p.out, console.Printable(question))
	defer fmt.Fprintln(p.out)
	typed := make(chan []byte, 1)
	go func() {
		line, _ := term.ReadPassword(fd) // the copy then names the variable
		typed <- line
	}()
	select {
	case line := <-typed:
		return string(line)
	case <-ctx.Done():
		return ""
	}
}

// review shows the questions together, and takes one answer for all their recommendations. It asks the others one by one.
func (p Prompt) review(ctx context.Context, questions []result.Question) error {
	fixes := recommended(questions...)
	if len(fixes) == 0 {
		return p.ask(ctx, questions)
	}
	fmt.Fprintln(p.out)
	if err := terminal.WriteQuestions(p.out, p.terminal, questions); err != nil {
		return err
	}
	for range mostTries {
		switch line, typed := p.read(ctx, "Press a to accept the recommended lines, o to answer one by one, or s to skip: "); {
		case !typed, strings.EqualFold(line, "s"):
			_, err := fmt.Fprintln(p.out)
			return err
		case strings.EqualFold(line, "o"):
			return p.ask(ctx, questions)
		case strings.EqualFold(line, "a"):
			if err := writeFixes(p.out, p.file, fixes...); err != nil {
				fmt.Fprintln(p.out, console.Printable(err.Error()))
			}
			return p.ask(ctx, slices.DeleteFunc(slices.Clone(questions), func(q result.Question) bool {
				return len(q.Fixes) == 0 || len(recommended(q)) > 0
			}))
		}
	}
	return nil
}

// ask asks each question that has answers to choose from, and shows the others.
func (p Prompt) ask(ctx context.Context, questions []result.Question) error {
	_, err := p.answer(ctx, questions)
	return err
}

// answer is ask, and returns the lines that it has written.
func (p Prompt) answer(ctx context.Context, questions []result.Question) (written []result.Fix, _ error) {
	for _, q := range questions {
		if ctx.Err() != nil {
			break
		}
		if err := terminal.WriteChoices(p.out, p.terminal, q); err != nil {
			return written, err
		}
		fix, chosen := p.choose(ctx, q.Fixes)
		if !chosen {
			continue
		}
		if err := writeFixes(p.out, p.file, fix); err != nil {
			fmt.Fprintln(p.out, console.Printable(err.Error()))
			continue
		}
		written = append(written, fix)
	}
	_, err := fmt.Fprintln(p.out)
	return written, err
}

// mostTries bounds how often a question is repeated after input that is no answer.
const mostTries = 5

func (p Prompt) choose(ctx context.Context, fixes []result.Fix) (fix result.Fix, chosen bool) {
	var numbers []string
	for i := range fixes {
		numbers = append(numbers, strconv.Itoa(i+1))
	}
	for try := 0; try < mostTries && len(fixes) > 0; try++ {
		line, typed := p.read(ctx, "Press "+strings.Join(numbers, ", ")+" or s: ")
		switch n, _ := strconv.Atoi(line); {
		case !typed:
			return fix, false
		case n >= 1 && n <= len(fixes):
			return fixes[n-1], true
		case strings.EqualFold(line, "s"):
			return fix, false
		}
	}
	return fix, false
}

// read asks for one key, or for a line without a terminal. It returns false at the end of the input, and after Ctrl-C.
// Then its read ends with the process.
func (p Prompt) read(ctx context.Context, question string) (answer string, typed bool) {
	next := func() (string, error) { return p.in.ReadString('\n') }
	if restore, err := singleKeys(p.tty); err == nil {
		defer restore()
		next = p.readKey
	}
	fmt.Fprint(p.out, question)
	answers := make(chan string, 1)
	go func() {
		defer close(answers)
		if answer, err := next(); err == nil {
			answers <- strings.TrimSpace(answer)
		}
	}()
	select {
	case answer, typed = <-answers:
	case <-ctx.Done():
	}
	fmt.Fprintln(p.out, console.Printable(answer))
	return answer, typed
}

// readKey returns all bytes of a key, so that the last letter of an arrow key is no answer.
func (p Prompt) readKey() (string, error) {
	const ctrlD = 4
	key := make([]byte, p.in.Size())
	n, err := p.in.Read(key)
	if err == nil && key[0] == ctrlD {
		err = io.EOF
	}
	return string(key[:n]), err
}

// ReviewDuringTest is review, and notes the questions, so that the end of the test does not ask them again.
func (p *Prompt) ReviewDuringTest(ctx context.Context, questions []result.Question) error {
	p.asked = append(p.asked, questions...)
	return p.review(ctx, questions)
}

// Agrees asks whether a test may run although nothing can refuse a connection.
func (p Prompt) Agrees(ctx context.Context) bool {
	key, _ := p.read(ctx, "If you are not sure, stop your own stores first. Press y to run the test, or any other key to stop: ")
	return strings.EqualFold(key, "y")
}
