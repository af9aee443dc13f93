package fault

// Use counts what the processes have sent to the stores, by the word with which a fault names them.
type Use map[Target]int64

// Use is that so far.
func (w System) Use() Use {
	sent := Use{}
	for _, p := range w.Paths {
		if p.Route != nil {
			sent[p.Target] += p.Route.Link().Stats().BytesUp
		}
	}
	return sent
}

// Unchanged lists the parts that have got nothing since an earlier count.
func (u Use) Unchanged(before Use) (list []Target) {
	for part, sent := range before {
		if sent == u[part] {
			list = append(list, part)
		}
	}
	return list
}
