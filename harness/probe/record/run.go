package record

import (
	"context"
	"io"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// Run records what a source sends, and writes its output to a log. That the tests of a command fail is no error.
func Run(ctx context.Context, bed *testbed.Testbed, from Source, names Names, log io.Writer) (Recording, error) {
	followed := followStores(ctx, bed)
	r := newRecorder(followed, names)
	r.firstWords.state, r.upkeep.finder.Keys = followed.first, testbed.Sessions(bed).Keys
	typed := newTyping()
	ofStart := startCalls{soFar: func() []string { return httpwire.KindsOfWrites(&bed.Ledger) }}
	ended, err := from.send(ctx, bed, typed.watch(ofStart.watch(r.begin)), log)
	r.turns.close()
	r.awaitLateCalls(ctx)
	target.HideTyped(bed.Target, typed.secrets())
	out := r.result()
	from.complete(&out)
	followed.close(ctx)
	out.Ended, out.Refused = ended, bed.Guard().RefusedServers()
	if err != nil {
		return out, err
	}
	all, dialled := slices.Concat(out.Kept, out.Quiet), testbed.DialledByCommand(bed)
	for _, k := range all {
		k.StartCalls = ofStart.beside(k)
		k.OwnServer = dialled.OwnServer && !slices.Contains(dialled.Service, k.port())
	}
	r.locked(func() { out.Notes = append(out.Notes, r.ports.ofOtherServers(dialled.Service)...) })
	out.Settings = findSettings(bed.Target, all)
	findSigners(ctx, bed, all)
	out.Notes = append(out.Notes, shrinkUploads(all)...)
	err = out.noteOwnStores(dialled)
	return out, err
}
