package main

import (
	"strings"
	"testing"
	"time"
)

func TestASlowServiceGetsMoreTime(t *testing.T) {
	for check, want := range map[time.Duration]time.Duration{time.Second: 2, 9 * time.Second: 6, time.Hour: 15} {
		if got := measuredBudget(check); got != want*time.Minute {
			t.Errorf("a check of %v: %v", check, got)
		}
	}
}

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
