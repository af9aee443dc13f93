package exploration

import "github.com/idemstorm/idemstorm/harness/explore"

// installGates lets the stage decide on each step of the requests.
func (x *Exploration) installGates() error {
	// owner is the actor that uses the paths of a replica; false if nobody controls them.
	owner := func(replica int) (actor int, controlled bool) {
		switch {
		case replica == x.processes() && replica > 1 && len(x.opts.Together) == 0:
			return 0, false
		case x.opts.OneProcess:
			return explore.Shared, true
		}
		return replica - 1, true
	}
	for _, path := range x.bed.Paths {
		if actor, controlled := owner(path.Replica); controlled {
			if err := path.Proxy.SetController(x.stage.Gate(actor)); err != nil {
				return err
			}
		}
	}
	for _, path := range x.bed.RedisPaths {
		if actor, controlled := owner(path.Replica); controlled {
			if err := path.Proxy.SetController(x.stage.RedisGate(actor)); err != nil {
				return err
			}
		}
	}
	for _, path := range x.bed.MySQLPaths {
		if actor, controlled := owner(path.Replica); controlled {
			if err := path.Proxy.SetController(x.stage.MySQLGate(actor)); err != nil {
				return err
			}
		}
	}
	for _, path := range x.bed.StorePaths {
		if actor, controlled := owner(path.Replica); controlled && path.Replica > 0 {
			if err := path.Proxy.SetController(x.stage.StoreGate(actor, path.Store, path.Addr)); err != nil {
				return err
			}
		}
	}
	for _, path := range x.bed.CallPaths {
		if actor, controlled := owner(path.Replica); controlled && path.Replica > 0 {
			path.Proxy.SetController(x.stage.CallGate(actor, path.Service))
		}
	}
	return nil
}
