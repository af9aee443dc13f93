package main

import (
	"strings"
	"testing"
)

func TestTheActionRunsTestInsteadOfTheOtherCommands(t *testing.T) {
	a := readAction(t)
	input := a.Inputs["test"]
	input.Default = "true"
	a.Inputs["test"] = input
	var commands []string
	for _, s := range a.Runs.Steps {
		if a.runs(t, s, false) && strings.HasPrefix(s.Run, "idemstorm ") {
			commands = append(commands, s.Run)
		}
	}
	if len(commands) != 1 || !strings.HasPrefix(commands[0], "idemstorm test ") {
		t.Errorf("it runs %q", commands)
	}
}
