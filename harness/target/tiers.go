package target

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// This file says which routes follow the profile of their file, and which of them may fail open.

// dropProfileOfKeys spares a recorded route without a key the profile that the file has for the others.
func (t *Target) dropProfileOfKeys() {
	if t.Record != "" && t.Key.In == KeyInNone && contract.HasTiers(t.Contract.Profile) {
		t.Contract = Contract{}
	}
}

// isNamed reports whether a name in a list of routes means an endpoint. POST /graphql also stands for its operations.
func (t Target) isNamed(e *Endpoint, name string) bool {
	own := NameOfRoute(t, e)
	return name == own || name == e.Scope || t.Record != "" && strings.HasPrefix(own, name+" ")
}

// NameOfRoute is the name by which a list of the target file means an endpoint.
func NameOfRoute(t Target, e *Endpoint) string {
	switch {
	case len(t.Endpoints) == 0 && t.Record != "":
		return t.route
	case len(t.Endpoints) == 0 || t.Record != "":
		return e.Scope
	}
	return e.name
}

// StatesNoAnswers reports whether the file leaves it open how requests with a key are answered.
func StatesNoAnswers(t Target) bool {
	return t.Contract.Profile == "" && !t.Contract.stated() && !t.Answers.stated() && t.ClientsChooseKeys() && !t.Consumes()
}

// LeavesTiersOpen reports whether the profile has routes that may fail open, and the file does not say which.
func LeavesTiersOpen(t Target) bool {
	return contract.HasTiers(t.Contract.Profile) && !t.Contract.Exact && t.Contract.StoreDown.Does != string(contract.Executes) &&
		t.MayFailOpen == nil && !t.statesTiers
}

// FailingOpen returns the target as if its file let the main endpoint fail open.
func FailingOpen(t Target) Target {
	t.endpoints = slices.Clone(t.endpoints)
	main, _ := t.Endpoint(contract.ServiceRoute)
	main.FailsOpen = true
	return t
}
