// Package userns keeps Linux namespaces open without root. A holder is a copy of this program in a user and mount
// namespace of its own. It sets them up, and makes descriptors there. It ends when its channel is closed, and so with
// this program.
package userns
