package wire

import (
	"context"
	"net"
	"net/url"
	"strings"
)

// Dialled is the address of a guest, and "" for any other client.
func (c *Conn) Dialled() string {
	if c.Guest == nil {
		return ""
	}
	return c.Guest.Addr
}

// Guest is a client that has dialled an address of its own, with the user, the password and the database that it has
// there. A proxy accepts any log-in of a guest, and logs in to the server by itself.
type Guest struct {
	Addr  string // as it was dialled: host:port, or the path of a Unix socket
	URL   string // has the user, the password and the database that the server knows
	Names Names  // nil leads every log-in to those of URL
}

// Names relates the users and databases of guests to those of a server. Many connections call it at once.
type Names interface {
	// Admit returns the log-in for the server. own is that of Guest.URL.
	Admit(ctx context.Context, asked, own Login) (Login, error)
	// Password is that of a user whose client insists that the server knows it; "" for all others.
	Password(user string) string
	// Adapt returns SQL that means on this server what the guest's SQL means on its own.
	Adapt(ctx context.Context, asked Login, sql string) string
}

// Login is who connects to which database.
type Login struct {
	User, Password, Database string
	Role                     string // that the user acts as; "" for the user's own
}

// Host is the name that was dialled.
func (g *Guest) Host() string {
	if g != nil {
		if host, _, err := net.SplitHostPort(g.Addr); err == nil {
			return host
		}
	}
	return "localhost"
}

// Admit returns the log-in that the server gets in place of the guest's.
func (g *Guest) Admit(ctx context.Context, asked Login) (Login, error) {
	var own Login
	if u, err := url.Parse(g.URL); err == nil {
		own.User, own.Database = u.User.Username(), strings.TrimPrefix(u.Path, "/")
		own.Password, _ = u.User.Password()
	}
	if g.Names == nil {
		return own, nil
	}
	return g.Names.Admit(ctx, asked, own)
}
