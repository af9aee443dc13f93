package target

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// Answers says what answers mean, as far as more is to be said than: 2xx is an execution or a replay, 4xx refuses, 5xx has failed.
type Answers struct {
	Success  []contract.Match `yaml:"success"`   // the action is done
	Refusal  []contract.Match `yaml:"refusal"`   // the action was not done, and the client stops
	TryAgain []contract.Match `yaml:"try_again"` // the client has to send the request again

	SuccessOrError []contract.Match `yaml:"success_or_error"` // a success, unless a fault has kept the action from being done

	VaryingHeaders  []string `yaml:"varying_headers"`  // a replay need not repeat them
	ReplayedHeaders []string `yaml:"replayed_headers"` // a replay must repeat them

	// Statuses of an execution. This and the following lists are for files without contract.profile.
	Executed []int `yaml:"executed"`
	Replayed []int `yaml:"replayed"`
	InFlight []int `yaml:"in_flight"` // an empty list says that duplicates wait
	Mismatch []int `yaml:"mismatch"`
	Failed   []int `yaml:"failed"`
}

// meanings are the declarations of the file. The controls show what the other answers mean.
func (t Target) meanings() contract.Meanings {
	a := t.Answers
	return contract.Meanings{
		Undeclared: contract.ByControls, Success: a.Success, Refusal: a.Refusal, TryAgain: a.TryAgain,
		VaryingHeaders: a.VaryingHeaders, ReplayedHeaders: a.ReplayedHeaders, SuccessOrError: a.SuccessOrError,
	}
}

// validateMeanings refuses a declaration that matches every answer or none, or contradicts another.
func (t Target) validateMeanings() error {
	a := t.Answers
	var earlier []contract.Match
	for _, list := range []struct {
		name    string
		matches []contract.Match
	}{{"success", a.Success}, {"refusal", a.Refusal}, {"try_again", a.TryAgain}, {"success_or_error", a.SuccessOrError}} {
		for i, m := range list.matches {
			switch field := fmt.Sprintf("answers.%s[%d]", list.name, i); {
			case m.Status == 0 && len(m.Header)+len(m.JSON)+len(m.Redirect)+len(m.Body) == 0:
				return fmt.Errorf("%s: it has no condition; write status, header, json, redirect or body", field)
			case m.Status != 0 && (m.Status < 200 || m.Status > 599):
				return fmt.Errorf("%s.status: %d is no status of an answer; write one from 200 to 599", field, m.Status)
			case m.Redirect != "" && m.Status != 0 && m.Status/100 != 3:
				return fmt.Errorf("%s.status: %d is no redirect; leave status or redirect out", field, m.Status)
			case slices.ContainsFunc(earlier, func(other contract.Match) bool { return reflect.DeepEqual(m, other) }):
				return fmt.Errorf("%s: the same answer has another meaning too; add a condition that tells them apart", field)
			}
		}
		earlier = append(earlier, list.matches...)
	}
	for i, name := range a.ReplayedHeaders {
		if slices.ContainsFunc(a.VaryingHeaders, func(other string) bool { return strings.EqualFold(name, other) }) {
			return fmt.Errorf("answers.replayed_headers[%d]: %s is in varying_headers too; remove it from one list", i, name)
		}
	}
	return nil
}
