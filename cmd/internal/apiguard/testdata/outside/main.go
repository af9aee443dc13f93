// This program uses released names from another module, and sets each list that the harness reads.
package main

import (
	"errors"
	"fmt"
	"log"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/fault"
	"github.com/idemstorm/idemstorm/harness/invariant"
	"github.com/idemstorm/idemstorm/harness/pile"
	"github.com/idemstorm/idemstorm/harness/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
	"github.com/idemstorm/idemstorm/harness/workload"
)

const (
	own  = "my-own"
	file = "version: 2\nname: shop\nstart: {command: [shop]}\nrequest: {path: /orders, body: '{}'}\n"
)

func main() {
	fmt.Println("generic function:", contract.Success(int16(201)))
	var names pile.Of[string]
	names.Add(own)
	fmt.Println("generic type:", names.Len())
	_, err := postgres.FindBinDir(".")
	fmt.Println("error:", errors.Is(err, postgres.ErrNoBinaries))

	add("contract.Profiles", &contract.Profiles, contract.Profile{Name: own}, func() bool {
		return slices.Contains(contract.ProfileNames(), own)
	})
	add("contract.Strategies", &contract.Strategies, contract.Strategy{Name: own}, func() bool {
		return slices.Contains(contract.StrategyNames(), own)
	})
	add("contract.Situations", &contract.Situations, own, func() bool {
		shop, err := target.Parse("shop.yaml", []byte(file))
		if err != nil {
			log.Fatal(err)
		}
		return shop.StatedContract().Unstated[contract.Situation(own).Invariant()] != ""
	})
	add("evidence.Patterns", &evidence.Patterns, evidence.Pattern{Name: own, Match: regexp.MustCompile(own)}, func() bool {
		found, _, err := evidence.ScanSecrets([]evidence.Place{{Name: "log", Text: strings.NewReader(own + "\n")}}, nil)
		return err == nil && len(found) == 1
	})
	add("fault.Kinds", &fault.Kinds, fault.Kind{Name: own}, func() bool {
		return offersOwn(fault.Spec{Kind: "unknown"}.Validate())
	})
	add("invariant.Invariants", &invariant.Invariants, invariant.Invariant{ID: own}, func() bool {
		return slices.Contains(invariant.IDs(), own)
	})
	add("pgwire.Control", &pgwire.Control, own, func() bool {
		step := pgwire.Step{Executes: []pgwire.Statement{{SQL: own}}}
		return !step.CanRaise("40001")
	})
	add("target.SetupScopes", &target.SetupScopes, own, func() bool {
		_, err := target.Parse("shop.yaml", []byte(file+"setup: [{request: {path: /carts}, for: "+own+"}]\n"))
		return err == nil
	})
	add("workload.Shapes", &workload.Shapes, workload.Shape{Name: own}, func() bool {
		return offersOwn(workload.Spec{Phases: []workload.Phase{{Name: "first", Shape: "unknown", Keys: 1}}}.Validate())
	})
}

// add assigns a longer copy to a list, and prints whether the harness knows the entry before and after.
func add[T any](name string, list *[]T, entry T, known func() bool) {
	before := known()
	*list = append(slices.Clone(*list), entry)
	fmt.Printf("%s: %t, then %t\n", name, before, known())
}

func offersOwn(err error) bool { return err != nil && strings.Contains(err.Error(), own) }
