package target

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// EnvironmentValues are the values that the file took from the environment or from its env file. They may be secrets.
func (t Target) EnvironmentValues() []string {
	if t.variables == nil {
		return nil
	}
	return t.variables.Values()
}

// Warnings name what is valid in the file, but is unlikely to do what its author meant. Each is one line with its place.
func (t Target) Warnings() []string { return t.warnings }

// decode reads the fields of a file, as those of the newest version.
func decode(name, origin string, data []byte) (t Target, err error) {
	var head fileHead
	if err := specfile.Peek(name, data, &head); err != nil {
		return t, err
	}
	if err := specfile.Refuse(name, data, Version); err != nil {
		return t, err
	}
	set := new(variables.Set)
	if head.EnvFile != "" {
		if set, err = variables.FromFile(Target{file: origin, given: name}.path(head.EnvFile)); err != nil {
			return t, specfile.Place(name, data, fileError("env_file", err))
		}
	}
	older := newMigration(head)
	err = specfile.DecodeExpanded(name, data, &t, func(field, text string) (string, error) {
		return set.Expand(older.text(field, text))
	})
	if t.variables, t.Version = set, Version; err != nil {
		return t, t.hideValues(err)
	}
	doubts := append(older.doubts, t.doubts()...)
	for _, doubt := range doubts[:min(len(doubts), maxWarnings)] {
		t.warnings = append(t.warnings, specfile.Place(name, data, doubt).Error())
	}
	return t, nil
}

const maxWarnings = 10

// scriptFlag is the flag by which shells and interpreters take a script: -c, -ec, -e.
var scriptFlag = regexp.MustCompile(`^-[a-z]*[ce]$`)

// doubts are the warnings that need more than one value. Each begins with its field.
func (t Target) doubts() (doubts []error) {
	words := t.Start.Command
	if i := slices.IndexFunc(words, variables.Reference.MatchString); i >= 0 && !slices.ContainsFunc(words[:i], scriptFlag.MatchString) {
		doubts = append(doubts, errors.New("start.command: no shell replaces ${…} in a list; write the command as one text"))
	}
	for name, value := range t.Request.Headers {
		isForm := strings.EqualFold(name, "Content-Type") && strings.HasPrefix(value, "application/x-www-form-urlencoded")
		if isForm && isJSON(t.Request.Body.Text) {
			doubts = append(doubts, errors.New("request.body: it is sent as JSON, but Content-Type says a form; write a text such as item=book&quantity=1"))
		}
	}
	return append(doubts, t.answerDoubts()...)
}

// validateVariables keeps a started service away from the developer's own stores: ${DATABASE_URL} looks like the
// throwaway database, but is the one of the shell or the env file.
func (t Target) validateVariables() error {
	if t.variables == nil || t.Running() {
		return nil
	}
	for _, own := range [][2]string{
		{t.MySQL.Env, "mysql_url"},
		{t.Start.DatabaseEnv, "database_url"},
		{t.Start.PortEnv, "port"},
		{t.Redis.Env, "redis_url"},
		{t.Redis.AddressEnv, "redis_addr"},
		{t.Start.RedisEnv, "redis_addr"},
	} {
		if t.variables.Took(own[0]) {
			return fmt.Errorf("start: ${%s} is the value of your environment, not the one of the test; write {{%s}}", own[0], own[1])
		}
	}
	return nil
}

// hideValues keeps values from the environment out of an error.
func (t Target) hideValues(err error) error {
	if len(t.EnvironmentValues()) == 0 {
		return err
	}
	return errors.New(t.variables.Hide(err.Error()))
}

// envFileVariables are what the env file adds to the environment of processes, as NAME=value.
func (t Target) envFileVariables() []string {
	if t.variables == nil {
		return nil
	}
	return t.variables.Additions()
}
