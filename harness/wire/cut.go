package wire

// Cut breaks one open connection now.
func (p *Proxy) Cut(id uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for c := range p.conns {
		if c.ID == id {
			c.End(ByReset)
		}
	}
}
