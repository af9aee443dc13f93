// Package wire is the path between a server under test and a store or another service that it uses. Faults break this path, and the explorer decides
// through it which step runs when.
//
// A Proxy passes bytes, and can refuse, hang, reset, slow, throttle or half-open the connections (Link). What the bytes mean is known to the packages
// below this one, one for each protocol: they follow the connections (Options.Serve), and ask a controller what to do with each step (Action).
//
// Conventions: "up" is client to server, and "down" the reverse. The client sees a cut or a refusal as a TCP reset. The connection to the server is
// closed in order, as a server sees it when its client dies.
package wire
