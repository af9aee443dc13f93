package testbed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
)

// withComposeSettings returns a driver whose stores have the settings of the Compose file before their first client.
func (b *Testbed) withComposeSettings(d store.Driver) store.Driver {
	if d.Server == nil || b.served().Running() || len(b.served().Project().Services) == 0 {
		return d
	}
	start := d.Start
	d.Start = func(ctx context.Context, spec store.Spec) (store.Store, error) {
		started, err := start(ctx, spec)
		if err != nil || spec.Name == keyStore {
			return started, err
		}
		err = b.configure(ctx, store.Named{Name: spec.Name, Driver: d, Store: started})
		if err != nil {
			return nil, errors.Join(err, started.Close(ctx))
		}
		return started, nil
	}
	return d
}

func (b *Testbed) configure(ctx context.Context, n store.Named) (err error) {
	folder := b.served().Project()
	services := dialled.NewDirectory(folder, drivers.All).ServicesFor(b.served(), n.Driver, n.Name)
	if len(services) == 0 {
		return nil
	}
	source, settings := services[0].Name+" in "+folder.ComposeFile, dialled.SettingsOf(services[0])
	for _, other := range services[1:] {
		if !maps.Equal(settings.Values, dialled.SettingsOf(other).Values) {
			warn(ctx, fmt.Sprintf("%s has other settings than %s; if the service uses %[1]s, give its URL with --env", other.Name, source))
		}
	}
	var applied []string
	left := slices.Sorted(maps.Keys(settings.Values))
	if n.Driver.Configure != nil {
		applied, left, err = n.Driver.Configure(ctx, n.Store, settings)
	}
	if err != nil {
		return fmt.Errorf("apply the settings of %s: %w", source, err)
	}
	if len(applied) > 0 {
		warn(ctx, fmt.Sprintf("the test's %s takes these settings of %s: %s", n.Driver.Title, source, strings.Join(applied, ", ")))
	}
	const mostNamed = 12
	if len(left) > mostNamed {
		left = append(left[:mostNamed], fmt.Sprintf("and %d more", len(left)-mostNamed))
	}
	if len(left) > 0 {
		warn(ctx, fmt.Sprintf("the test's %s lacks these settings of %s: %s", n.Driver.Title, source, strings.Join(left, ", ")))
	}
	return nil
}
