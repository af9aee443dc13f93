package userdata

import (
	"cmp"
	"errors"
	"net/url"
	"path/filepath"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/news"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// Login is one that the service has sent to an SQL server on this machine.
type Login struct {
	Kind, Addr               string
	User, Password, Database string
}

// postgresSocket stands between the folder and the port in the path of a socket.
const postgresSocket = "/.s.PGSQL."

// URL is the entry of data for it.
func (l Login) URL() url.URL {
	u := url.URL{Scheme: l.Kind, Host: l.Addr, Path: "/" + l.Database}
	if filepath.IsAbs(l.Addr) {
		u.Host, u.RawQuery = "", "host="+l.Addr
		if folder, port, is := strings.Cut(l.Addr, postgresSocket); is {
			u.RawQuery = "host=" + folder + "&port=" + port
		}
	}
	if l.Password != "" {
		u.User = url.UserPassword(l.User, l.Password)
	} else if l.User != "" {
		u.User = url.User(l.User)
	}
	return u
}

// isOfServer is true for the database that a service may ask first whether its own exists.
func (l Login) isOfServer() bool { return l.Database == l.Kind }

// Login is that with which the source is read; zero for a file.
func (s Source) Login() Login {
	u := s.origin.URL
	if u == nil {
		return Login{}
	}
	password, _ := u.User.Password()
	return Login{s.Driver.Name, cmp.Or(target.StoreAddress(u.Host), s.origin.Socket()), u.User.Username(), password, s.origin.Database()}
}

// Logins compares the SQL database that Dev has guessed from the settings with the log-ins of the service. These know
// better: the settings may have other names, or be in a file that the service does not load.
type Logins struct {
	Noted news.Signal // follows each log-in

	mu      sync.Mutex
	follows bool // the test can begin again with another source
	watches bool
	settled bool

	source  Source // of the SQL database; zero for none
	refused error  // why it has no copy
	used    bool   // the service has logged in to its copy
	other   Login  // the first to another database
}

// LoginsOf are shared by the testbeds of a target.
func LoginsOf(t target.Target) *Logins { return habit.Own[Logins](t) }

// Follow says that the caller will Settle, and then act on Instead.
func (l *Logins) Follow() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.follows = true
}

// Begin takes the source of the SQL database, or zero. watch says that the log-ins can be seen, and may replace it.
func (l *Logins) Begin(s Source, watch bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.source, l.watches = s, watch && (l.follows || s.Name == "")
}

// Source is that of Begin.
func (l *Logins) Source() Source {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.source
}

// Awaited reports whether only a log-in can show the SQL database, and none has.
func (l *Logins) Awaited() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.watches && l.source.Name == "" && l.other.Addr == ""
}

// Excuses reports whether the service's own log-in may yet mend an error of the copy. If not, Instead returns it later.
func (l *Logins) Excuses(s Source, err error) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	isWrong := errors.Is(err, store.ErrLogin) && !s.isWhole || s.Rival != ""
	if !l.watches || s.Name != l.source.Name || !isWrong {
		return false
	}
	l.refused = err
	return true
}

func (l *Logins) hasCopy() bool { return l.source.Name != "" && l.refused == nil }

func (l *Logins) isGuess(seen Login) bool {
	guess := l.source.Login()
	return target.LeadsTo(guess.Addr, seen.Addr) && seen.Database == cmp.Or(guess.Database, guess.User)
}

func (l *Logins) mayReplace(seen Login) bool {
	isIgnored := l.hasCopy() && (l.settled || l.used || l.isGuess(seen) || seen.isOfServer())
	return l.watches && seen.Database != "" && !isIgnored
}

// WantsPassword is seldom true, because a client without a password cannot log in when it is asked for one.
func (l *Logins) WantsPassword(seen Login, isInSettings bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.mayReplace(seen) && l.other.Addr == "" && (!isInSettings || !l.hasCopy())
}

// Note takes a log-in of the service. Its password is "" if the settings have it, or if it was not asked for.
func (l *Logins) Note(seen Login) {
	defer l.Noted.Announce()
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case !l.mayReplace(seen):
		l.used = l.used || !l.settled && l.isGuess(seen)
	case l.isGuess(seen) && seen.User == l.source.Login().User && seen.Password == "": // that was refused
		l.settled = true
	case l.other.Addr == "":
		l.other = seen
	case l.other.isOfServer():
		l.other.Database = seen.Database
	}
}

// Settle says that the service has had its first requests. Until then, it may still log in to the copy.
func (l *Logins) Settle() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.settled = true
}

// Instead is the log-in with which the test must begin again; zero for none. The error is that of Excuses, if the
// service has shown no better log-in.
func (l *Logins) Instead() (Login, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.hasCopy() && (l.used || !l.settled):
		return Login{}, nil
	case l.other.Addr == "" && l.settled:
		return Login{}, l.refused
	}
	return l.other, nil
}
