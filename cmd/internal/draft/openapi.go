package draft

import (
	"net/url"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/openapi"
	"github.com/idemstorm/idemstorm/harness/target"
)

func readOpenAPI(file, operation string) (target.Draft, error) {
	if operation == "" {
		if all, err := openapi.ReadAll(file); err == nil && len(all) > 1 {
			return draftOfAll(all), nil
		}
	}
	o, err := openapi.ReadFile(file, operation)
	if err != nil {
		return target.Draft{}, err
	}
	return draftOf(o), nil
}

// draftOfAll has an endpoint for each operation, and starts the service of the working directory.
func draftOfAll(all []openapi.Operation) target.Draft {
	d := target.DetectFramework(".")
	d.Name = reportName(all[0].Title)
	for _, o := range all {
		e := draftOf(o)
		if u, err := url.Parse(e.URL); err == nil {
			e.Path = u.Path + e.Path
		}
		for e.Name = reportName(o.ID); slices.ContainsFunc(d.Endpoints, func(other target.Draft) bool { return other.Name == e.Name }); {
			e.Name += "-"
		}
		if d.Endpoints = append(d.Endpoints, e); d.Auth == nil {
			d.Auth = e.Auth
		}
		for _, note := range o.Notes {
			d.Notes = append(d.Notes, "endpoints."+e.Name+": "+note)
		}
	}
	return d
}

func draftOf(o openapi.Operation) target.Draft {
	d := target.Draft{
		Name: reportName(o.Title), Method: o.Method, Path: o.Path, Body: o.Body, Header: o.Header, Auth: o.Auth,
		KeyIn: o.KeyIn, KeyName: o.KeyName,
		Notes: o.Notes,
	}
	if o.KeyName != "" {
		d.Notes = append(d.Notes, "key.name: it was chosen by its name")
	} else if o.Header == "" {
		d.Notes = append(d.Notes, "key.header: the document has no parameter for it")
	}

	// A server on this machine is the running service. Of other servers, only the path is used.
	if u, err := url.Parse(o.Server); err == nil {
		if loopback.Is(u.Hostname()) {
			d.URL = strings.TrimSuffix(o.Server, "/")
		} else {
			d.Path = strings.TrimSuffix(u.Path, "/") + d.Path
		}
	}

	// The header that marks a replay suggests the profile.
	switch {
	case strings.EqualFold(o.Marker, "Idempotent-Replayed"):
		d.Profile = "stripe"
	case strings.EqualFold(o.Marker, "Idempotency-Replayed"):
		d.Profile = "adr0138"
	default:
		d.Profile = "ietf"
		if o.Marker != "" {
			d.Marker = o.Marker + ": true"
		}
	}
	return d
}

// reportName turns a title into a name for reports.
func reportName(title string) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '-'
	}, strings.ToLower(title)), "-")
}
