package preflight

import (
	"context"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// refusesWithoutKey sends a request without a key, if the contract says that it is refused.
func (c *targetCheck) refusesWithoutKey(ctx context.Context) bool {
	promised := c.Contract.Promise(contract.KeyMissing).Does == contract.Refuses
	if !promised || !slices.Contains(controls.Further(c.ops, c.Target, true), effect.Keyless) {
		return false
	}
	a, err := c.askWithoutKey(ctx)
	return err == nil && a.Status/100 == 4
}

func (c *targetCheck) askWithoutKey(ctx context.Context) (a service.Answer, err error) {
	key, err := c.NewKey(ctx, c.Bed.Accounts.Users[0])
	if err != nil {
		return a, err
	}
	if a, err = c.AskAs(ctx, c.Bed.URLs()[0], c.endpoint, target.Usual, c.Bed.Accounts.Users[0], key, ""); err != nil {
		return a, fmt.Errorf("%w: a request without a key: %w", testbed.ErrUnreachable, err)
	}
	return a, nil
}

// sendWithoutKey sends a request without any key.
func (c *targetCheck) sendWithoutKey(ctx context.Context) error {
	if !c.Target.ClientsChooseKeys() {
		return nil
	}
	row := c.Contract.Promise(contract.KeyMissing)
	if row.Does == contract.Unstated || c.live.Keyless != "" || c.endpoint.NoKey || c.Target.Key.In == target.KeyInPath {
		return nil
	}
	a, err := c.askWithoutKey(ctx)
	if err != nil {
		return err
	}
	if executed := contract.Success(a.Status); executed == (row.Does == contract.Executes) && (executed || a.Fits(row)) {
		c.addSuccess("key: without a key the request was answered %s", a)
		return nil
	}
	c.say(CheckNote{Unjudged, fmt.Sprintf("contract.missing_key: a request without a key was answered %s, and the contract %s: a run will call this a violation; if it is meant, correct contract.missing_key", a, row)})
	return nil
}

const noKeyless = "{missing_key: {does: anything}}"

func alwaysSendKey(r *refusal) []Repair {
	if !r.keyless {
		return nil
	}
	return []Repair{addLine("The service drops a request without a key, or crashes, so the test sends none.", "contract", noKeyless)}
}
