// Package html writes results as pages.
//
// A page is one file without scripts and without outside requests, and its content security policy forbids both. Charts
// are SVG from this package's own templates: they need fault bands, open-ended boxes and broken time axes, which plotting
// libraries do not have, and a text alternative and a data table beside each.
package html
