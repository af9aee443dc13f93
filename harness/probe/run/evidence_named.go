package run

import (
	"context"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// addExecutions adds the executions that were found by key or token. The first source is the one that is judged. Charges are an effect of their own:
// they are judged beside the other sources, not compared with them.
func (r *run) addExecutions(set *evidence.Set, found map[string][]evidence.Execution, owners service.Owners) error {
	for _, name := range r.client.Sources() {
		list, read := found[name]
		if !read {
			continue
		}
		own := owners.FindOwners(list, r.client.Scope, r.client.RowsIn(name))
		if name == target.SourceProvider && set.Orders != nil {
			set.Charges = []evidence.Charge{}
			for _, a := range own {
				set.Charges = append(set.Charges, evidence.Charge{ID: a.ID, Key: a.Key, User: a.User, Operation: a.Op})
			}
			continue
		}
		source := evidence.Source{Name: name, Executions: []evidence.Execution{}}
		for _, a := range own {
			source.Executions = append(source.Executions, a.Execution)
		}
		set.Sources = append(set.Sources, source)
		if set.Orders != nil {
			continue
		}
		set.Orders = []evidence.Order{}
		ids := map[service.Requester][]string{} // of the rows so far
		for _, a := range own {
			o, err := a.Order()
			if err != nil {
				return fmt.Errorf("%w: %s: evidence.%s: %w", service.ErrTargetFile, r.Target.File(), name, err)
			}
			route, _ := r.contract.Route(a.Route)
			if route.Evidence.Orders <= 1 {
				o.Leg = 0 // each row is an execution, whatever a column of this name means to the service
			}
			if o.Execution == "" { // an execution leaves Evidence.Orders rows, one after the other: it is named after the first of them
				ids[a.Requester] = append(ids[a.Requester], a.ID)
				last := len(ids[a.Requester]) - 1
				o.Execution = ids[a.Requester][last-last%max(1, route.Evidence.Orders)]
			}
			o.User, o.Endpoint, o.Key, o.Operation = a.User, history.Scope(route.Scope(), a.Variation), a.Key, a.Op
			if user := a.Columns["user"]; user != a.Named && r.Target.HasUser(user) {
				o.SavedFor = user
			}
			set.Orders = append(set.Orders, o)
		}
	}
	return nil
}

// addNamedRows adds audit rows and stored keys whose rows name only a key.
func (r *run) addNamedRows(ctx context.Context, set *evidence.Set, owners service.Owners) (err error) {
	e := r.Target.Evidence
	rows := func(name, sql string) (own []service.ExecutionWithOwner, err error) {
		list, err := evidence.FromSQL(ctx, r.bed.EvidenceDSN(), sql, "key", owners.Names())
		if err != nil {
			return nil, fmt.Errorf("evidence.%s: %w", name, err)
		}
		return owners.FindOwners(list, r.client.Scope, service.OneRow), nil
	}
	for _, source := range []struct {
		name, sql string
		to        *[]evidence.Audit
	}{{"audits", e.Audits, &set.Audits}, {"replays", e.Replays, &set.Replays}} {
		if source.sql == "" {
			continue
		}
		own, err := rows(source.name, source.sql)
		if err != nil {
			return err
		}
		*source.to = []evidence.Audit{}
		for _, a := range own {
			audit := a.Audit()
			audit.User, audit.Endpoint, audit.Key, audit.Operation = a.User, history.Scope(r.client.Scope(a.Route), a.Variation), a.Key, a.Op
			*source.to = append(*source.to, audit)
		}
	}
	nameExecutions(set)
	if e.Records == "" {
		return nil
	}
	own, err := rows("records", e.Records)
	if err != nil {
		return err
	}
	set.Records = []evidence.Record{}
	for _, a := range own {
		record, err := a.Record()
		if err != nil {
			return fmt.Errorf("evidence.records: %w", err)
		}
		if states := []string{"in_flight", "completed", "failed"}; !slices.Contains(states, record.Status) {
			return fmt.Errorf("evidence.records: a row has the status %q; write the column status so that it is one of in_flight, completed and failed, as in CASE WHEN finished THEN 'completed' ELSE 'in_flight' END AS status", record.Status)
		}
		record.User, record.Endpoint, record.Key = a.User, history.Scope(r.client.Scope(a.Route), a.Variation), a.Key
		set.Records = append(set.Records, record)
	}
	return nil
}

// nameExecutions assigns the executions of a key, in turn, to its audit rows that name none. Where order rows do not name their execution, audit rows
// cannot: their column of this name means something else.
func nameExecutions(set *evidence.Set) {
	type scope struct {
		user          int64
		endpoint, key string
	}
	executions, named := map[scope][]string{}, false
	for _, o := range set.Orders {
		named = named || o.Columns["execution"] != ""
		at := scope{o.User, o.Endpoint, o.Key}
		if !slices.Contains(executions[at], o.Execution) {
			executions[at] = append(executions[at], o.Execution)
		}
	}
	for i := range set.Audits {
		a := &set.Audits[i]
		if a.Execution != "" && named {
			continue
		}
		at := scope{a.User, a.Endpoint, a.Key}
		if left := executions[at]; len(left) > 0 {
			a.Execution, executions[at] = left[0], left[1:]
		} else {
			a.Execution = "none of " + a.ID
		}
	}
}

// rowOwners takes the owners of rows from the plan, once for the whole run.
func (r *run) rowOwners() service.Owners {
	if r.owners == nil {
		r.owners = service.OwnersOf(r.Target, r.plan.Operations())
	}
	return r.owners
}
