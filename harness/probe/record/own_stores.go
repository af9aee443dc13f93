package record

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/replay"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// noteOwnStores says for each request whether the recording could see the data of its server. It fails if all
// requests have worked on a store that the test could not read.
func (r *Recording) noteOwnStores(dialled testbed.Dialled) error {
	all := slices.Concat(r.Kept, r.Quiet)
	own := slices.DeleteFunc(slices.Clone(all), func(k *Kept) bool { return !k.OwnServer })
	sawRows := slices.ContainsFunc(own, func(k *Kept) bool { return replay.HasRows(k.Changes) })
	sight := replay.NoDatabase
	if sawRows || dialled.Database {
		sight = replay.SomeData
	}
	for _, title := range slices.Sorted(maps.Keys(dialled.OwnStores)) {
		why := dialled.OwnStores[title]
		if why == nil {
			r.Notes = append(r.Notes, fmt.Sprintf("The tests start a %s of their own. Idemstorm's answered in its place, to see their data.", title))
			continue
		}
		unread := fmt.Sprintf("tests start a %s of their own, which cannot be recorded: %v. %s", title, why, replay.ShareStores)
		if !sawRows && len(own) == len(all) {
			return errors.New("record: the " + unread)
		}
		r.Notes, sight = append(r.Notes, "The "+unread+"."), replay.NoDatabase
	}
	for _, k := range own {
		k.Sight = sight
	}
	return nil
}
