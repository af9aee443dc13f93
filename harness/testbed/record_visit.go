package testbed

import (
	"cmp"
	"context"
	"net"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// This file serves a recording whose requests come from outside the testbed.

// Dial connects to a server.
type Dial = func(context.Context) (net.Conn, error)

// Visit gives a visitor the way to the service. A connection of the service to a store of the user ends the visit.
func Visit(ctx context.Context, b *Testbed, visitor func(ctx context.Context, service Dial) error) error {
	return b.guarded(ctx, func(ctx context.Context) error { return visitor(ctx, b.dialService) })
}

// ClicksDir has the saved clicks for a target file. It is outside the results of any one test, which get shared.
func ClicksDir(targetFile string) string {
	return filepath.Join(filepath.Dir(targetFile), "runs", ".clicks")
}

// PortsOf returns the usual port of a started service, and the one at which its developer finds it. They differ if
// Compose publishes it.
func PortsOf(b *Testbed) (inside, outside int) {
	inside = int(habit.Of(b.Target).Port.Load())
	for _, service := range b.Target.Project().Services {
		for _, mapped := range service.Ports {
			if service.Name == b.Target.Start.Compose && mapped.Inside == inside {
				outside = mapped.Published
			}
		}
	}
	return inside, cmp.Or(outside, inside)
}
