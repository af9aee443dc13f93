package schema

import (
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/reports"
)

// requiredInYAML are the fields that a file must have.
var requiredInYAML = map[string][]string{
	"scenarios.Scenario": {"name", "summary", "workload", "invariants"},
	"workload.Spec":      {"phases"},
	"workload.Phase":     {"name", "shape"},
	"workload.Retry":     {"attempts"},
	"fault.Spec":         {"kind", "for"},
	"invariant.Gate":     {"group", "quantile", "limit"},
	"target.CallWebhook": {"path"},
	"target.Request":     {"path"},
	"target.Endpoint":    {"path"},
	"trials.List":        {"services"},
	"trials.Service":     {"target"},
}

// share is a number that is a part of a whole.
var share = object{"minimum": 0, "maximum": 1}

// constraints are what the type of a field does not say, by type and field. They may be looser than the program, never stricter.
var constraints = map[string]object{
	"verdict.Run.Schema":         {"const": 1},
	"evidence.Set.Schema":        {"const": 1},
	"schedule.Schedule.Schema":   {"const": 1},
	"bench.Result.Schema":        {"const": bench.Schema},
	"reports.RunEvent.Schema":    {"const": reports.EventSchema},
	"verdict.Conformance.Schema": {"const": verdict.ConformanceSchema},
	"reports.RunEvent.Event": {"enum": []string{
		reports.EventStart, reports.EventPhase, reports.EventProgress, reports.EventPhaseEnd, reports.EventVerdict, reports.EventError, reports.EventEnd,
	}},
	"reports.RunEvent.Exit": {"enum": []int{0, 1, 2, 3, 4, 5}},
	"history.Attempt.Cause": {"enum": []string{
		history.CauseTimeout, history.CauseGaveUp, history.CauseReset, history.CauseRefused, history.CauseInterrupted, history.CauseOther,
	}},
	"history.Fault.Phase":  {"enum": []string{history.FaultStriking, history.FaultBegan, history.FaultHealing, history.FaultHealed}},
	"history.Operation.ID": {"minimum": 1},
	"history.Attempt.N":    {"minimum": 1},

	"scenarios.Scenario.Version": {"enum": []int{0, 1}},
	"target.Target.Always": {"type": nil, "anyOf": []object{
		{"type": "string"}, {"type": "array", "items": object{"type": "string"}}, {"type": "object", "additionalProperties": object{"type": "string"}},
	}},
	"trials.List.Version":           {"enum": []int{0, 1}},
	"trials.List.Services":          {"anyOf": nil, "type": "array", "minItems": 1, "items": object{"$ref": "#/$defs/trials.Service"}},
	"trials.Service.Name":           {"pattern": "^([A-Za-z0-9][A-Za-z0-9._-]*)?$"},
	"trials.Service.Scenario":       {"type": nil, "anyOf": []object{{"type": "string"}, {"type": "array", "items": object{"type": "string"}}}},
	"trials.Service.CrashPoints":    {"type": nil, "anyOf": []object{{"type": "boolean"}, {"type": "array", "minItems": 1, "items": object{"type": "string"}}}},
	"target.Target.Version":         {"enum": []int{0, 1, 2, 3, 4, 5, 6}},
	"scenarios.Scenario.Name":       {"pattern": "^[a-z][a-z0-9-]{0,63}$"},
	"scenarios.Scenario.Summary":    {"minLength": 1},
	"scenarios.Scenario.Invariants": {"anyOf": nil, "type": "array", "minItems": 1, "items": object{"enum": invariant.AllIDs()}},
	"target.Settings.Replicas":      {"minimum": 0, "maximum": 16},
	"target.Settings.Pool":          {"minimum": 0, "maximum": 200},
	"target.Settings.StorePool":     {"minimum": 0, "maximum": 200},
	"target.Settings.Isolation":     {"enum": []string{"", "read committed", "repeatable read", "serializable"}},
	"target.Settings.Standby":       {"enum": []string{"", "asynchronous", "synchronous"}},
	"target.Settings.Strategy":      {"enum": append([]string{""}, contract.StrategyNames()...)},
	"workload.Spec.Phases":          {"anyOf": nil, "type": "array", "minItems": 1, "items": object{"$ref": "#/$defs/workload.Phase"}},
	"workload.Phase.Shape":          {"enum": shapes()},
	"workload.Phase.Hot":            share,
	"workload.Phase.Refused":        share,
	"workload.Phase.Impatient":      share,
	"workload.Phase.Clients":        {"minimum": 0, "maximum": 10000},
	"workload.Phase.Keys":           {"minimum": 0},
	"workload.Phase.Duplicates":     {"minimum": 0},
	"workload.Phase.Rate":           {"minimum": 0, "maximum": 1e6},
	"workload.Phase.Replica":        {"minimum": 0, "maximum": 16},
	"workload.Manners.CutBody":      share,
	"workload.Manners.Twin":         share,
	"workload.SlowBody.Share":       share,
	"workload.Retry.Attempts":       {"minimum": 1, "maximum": 1000},
	"workload.Fixture.Users":        {"minimum": 0},
	"workload.Fixture.Positions":    {"minimum": 0},
	"workload.Fixture.Cash":         {"pattern": `^([0-9]{1,15}(\.[0-9]{1,2})?)?$`},
	"fault.Spec.Kind":               {"enum": kinds()},
	"fault.Spec.Replica":            {"minimum": 0},
	"fault.Spec.Share":              share,
	"invariant.Gate.Quantile":       {"exclusiveMinimum": 0, "exclusiveMaximum": 1},
	"scenarios.Scenario.MaxErrors":  share,
}

// adjustments change the schemas of types that encode themselves.
var adjustments = map[string]func(whole, properties object){
	"history.Attempt": func(_, properties object) {
		properties["body"] = object{"type": "string", "description": "answer body, where it is valid UTF-8"}
		properties["body_b64"] = object{"type": "string", "contentEncoding": "base64", "description": "answer body, where it is not"}
	},
	"target.Body": func(whole, _ object) {
		whole["anyOf"] = []object{{"type": "string"}, {"type": "object"}, {"type": "array"}}
		for _, key := range []string{"type", "properties", "additionalProperties"} {
			delete(whole, key)
		}
	},
	"target.Call": func(whole, properties object) {
		one := []object{{"required": []string{"url"}}, {"anyOf": []object{{"required": []string{"answers"}}, {"required": []string{"simulate"}}}}}
		whole["anyOf"] = []object{{"type": "string"}, {"type": "object", "properties": properties, "additionalProperties": false, "oneOf": one}}
		for _, key := range []string{"type", "properties", "additionalProperties"} {
			delete(whole, key)
		}
	},
	"target.Store": func(whole, properties object) {
		whole["anyOf"] = []object{{"type": "string"}, {"type": "object", "properties": properties, "additionalProperties": false}}
		for _, key := range []string{"type", "properties", "additionalProperties"} {
			delete(whole, key)
		}
	},
	"history.Event": func(whole, _ object) {
		whole["minProperties"], whole["maxProperties"] = 1, 1
	},
}

func kinds() (names []string) {
	for _, k := range fault.Kinds {
		names = append(names, k.Name)
	}
	return names
}

func shapes() (names []string) {
	for _, s := range workload.Shapes {
		names = append(names, s.Name)
	}
	return names
}
