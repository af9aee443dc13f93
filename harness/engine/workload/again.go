package workload

// againShape uses of, keys (how many of the earlier phase; 0 is all), every, duplicates, clients, retry, impatient, manners. It repeats the requests of the
// earlier phase, like a client that never got the answers.
var againShape = Shape{
	Name: "again", Groups: true, follows: true, manners: true,
	Does: "sends every key of an earlier phase again with the same request, all duplicates of a key at one instant",
	build: func(b *builder) {
		seen, left := map[string]bool{}, map[string]bool{}
		for o := range b.earlier {
			if b.done() || (b.Keys > 0 && len(seen) == b.Keys) {
				return
			}
			if o.Key == "" || seen[o.Key] || left[o.Key] {
				continue
			}
			if (len(seen)+len(left))%max(1, b.Every) != 0 {
				left[o.Key] = true
				continue
			}
			o.Phase, o.Client, o.Retry, o.DeadlineNS = b.Name, len(seen)%b.Clients, b.Retry, int64(b.Deadline)
			o.DueNS, o.After, o.GiveUpNS, o.Group = 0, 0, 0, 0
			o.CutBody, o.SlowNS, o.Twin, o.Hold, o.Replica = 0, 0, false, nil, 0
			o.Once, o.Spelling, o.Differs = false, "", "" // it is no request in progress any more
			if b.Duplicates > 1 {
				o.Group = b.nextGroup()
			}
			seen[o.Key] = true
			for range b.Duplicates {
				d := o
				b.chooseManners(&d)
				b.send(d)
			}
		}
	},
}
