// Package explore runs a server through every order of its SQL statements, and through a failure at each of them.
//
// Requests, proxies, history, evidence and checks are those of every run. Only the time at which a statement reaches the database is decided here. A
// few actors (identical requests, a request and a cleanup, …) start on a Stage. The proxy holds each of their statements, which is a step. The
// explorer releases one step, waits until every actor is held, blocked or done, and chooses the next one. A schedule is the list of these choices. It
// begins with a new key, ends when every actor has its answer, and then its rows are judged.
//
// The search is stateless: to reach its last choice, a schedule is replayed from the beginning. That works only if the server's next statement
// follows from the answers that it got. If it does not, a replayed prefix does not fit, and the result says so.
//
// The search covers all orders of the statements at the proxy, as far as locks allow them. It does not cover orders inside one statement, inside a
// simple-protocol message with several statements, effects of time, or what actors tell each other other than through the database. Result.Open lists
// what of this happened.
package explore
