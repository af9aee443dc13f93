package main

import (
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

// gateFlags are the limits that `run` adds to each scenario.
type gateFlags struct {
	p99       time.Duration
	maxErrors *float64
}

func (g *gateFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.Func("p99", "exit with 4 if the p99 of the requests that no fault disturbs is above this `duration`, such as 250ms (default: no limit)", g.setP99)
	flags.Func("max-errors", "exit with 4 if more than this `share` of the requests that no fault disturbs gets a 5xx, a 429 or no answer, such as 1% (default: no limit)", g.setMaxErrors)
}

func (g *gateFlags) setP99(text string) error {
	limit, err := time.ParseDuration(text)
	if err != nil || limit <= 0 {
		return errors.New("write a time above 0 with its unit, such as 250ms")
	}
	g.p99 = limit
	return nil
}

// setMaxErrors refuses a bare 1, which would allow every error while it reads like 1%.
func (g *gateFlags) setMaxErrors(text string) error {
	limit, err := parseShare("max-errors", text, 1)
	if err != nil || limit == nil || *limit == 1 && !strings.Contains(text, "%") {
		return errors.New("write a share between 0% and 100%, such as 1%")
	}
	g.maxErrors = limit
	return nil
}
