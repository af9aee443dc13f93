package testbed

import "github.com/idemstorm/idemstorm/harness/sandbox/seal"

// answerer may take a connection that a sealed process opens. The connect call waits meanwhile. One that decides by the
// address alone leaves the call as it is, so that it can still be refused.
type answerer func(b *Testbed, d *seal.Dial) (taken bool)

// answerers are asked in this order. The last one takes any host, and passes the downloads among its calls on.
var answerers = []answerer{
	(*Testbed).answerOwnListener,
	(*Testbed).answerOwnProcess,
	(*Testbed).answerKnownHost,
	(*Testbed).passAllowed,
	(*Testbed).answerHostedStore,
	(*Testbed).answerStore,
	(*Testbed).answerForService,
	(*Testbed).passRegistry,
	(*Testbed).answerOtherHost,
}

func (b *Testbed) passAllowed(d *seal.Dial) bool  { return b.guard.PassAllowed(d) }
func (b *Testbed) passRegistry(d *seal.Dial) bool { return b.guard.PassRegistry(d) }

// answer refuses and names a connection that no answerer takes.
func (b *Testbed) answer(d *seal.Dial) {
	b.noteDirectDial(d)
	for _, takes := range answerers {
		if takes(b, d) {
			return
		}
	}
	b.guard.Refuse(d)
}

// processOf is the number by which the stores know the process of a dial; see store.Store.
func (b *Testbed) processOf(d *seal.Dial) int {
	if d.From.Role != seal.Companion {
		return d.From.Number
	}
	number, _ := b.companionNumbers.Load(d.From) // it is stored before the process starts
	return number.(int)
}
