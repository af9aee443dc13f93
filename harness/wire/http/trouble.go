package httpwire

import (
	"io"
	"net/http"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
	"github.com/idemstorm/idemstorm/harness/provider/payment"
)

// account is the simulated Stripe behind the proxy, or nil. Its delays and failures happen while it holds the key of a
// call; those of any other service happen on the way.
func (p *Proxy) account() *callkey.Replayer {
	if s, is := p.next.(*callkey.Replayer); is && s.Account {
		return s
	}
	return nil
}

// act lets the service answer. The caller calls end when the answer leaves the service.
func (p *Proxy) act(w http.ResponseWriter, r *http.Request, b payment.Behaviour, fails bool) (end func()) {
	work := func() { p.wait(time.Duration(b.DelayMillis) * time.Millisecond) }
	account := p.account()
	switch {
	case account == nil:
		work()
		p.next.ServeHTTP(w, r)
	case b.DelayMillis+b.ReplyDelayMillis == 0 && !b.FailAfterActing:
		account.ServeHTTP(w, r)
	default:
		failing := b.FailAfterActing && b.Reply == payment.Reply{} // any other reply comes from a gateway
		return account.Begin(w, r, callkey.Trouble{Work: work, Fails: fails && failing, Failing: failing})
	}
	return func() {}
}

// fail writes the answer of a call that a fault has struck.
func (p *Proxy) fail(w http.ResponseWriter, b payment.Behaviour, why string) {
	if p.account() == nil || b.Reply != (payment.Reply{}) {
		b.Fail(w, why)
		return
	}
	callkey.WriteError(w, http.StatusInternalServerError, "api_error", "", why)
}

// inject writes the error that a controller has chosen.
func (p *Proxy) inject(w http.ResponseWriter, status int) {
	const why = "injected by the proxy"
	if p.account() != nil {
		callkey.WriteError(w, status, "api_error", "", why)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, `{"error":"`+why+`"}`)
}
