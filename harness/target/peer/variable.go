package peer

import (
	"cmp"
	"maps"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// Variable is a variable that holds an address. It keeps no credentials.
type Variable struct {
	Name   string
	Source string // such as "the environment" or ".env"
	Scheme string // "" if the value is no URL
	Kind   string // of the store that the scheme stands for; "" for none
	Addr   string // host:port, or the path of a Unix socket or of its folder
	Set    bool   // the test sets this variable, so only a service that lets the source override it gets the address
}

// Read finds the addresses in some variables, in the order of their names.
func Read(source string, values map[string]string) (list []Variable) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		list = append(list, ReadOne(source, values, name)...)
	}
	return list
}

// ReadOne finds the addresses in one of some variables.
func ReadOne(source string, values map[string]string, name string) []Variable {
	list := parse(values[name])
	if port := values[strings.Replace(name, "HOST", "PORT", 1)]; list == nil && strings.Contains(name, "HOST") && isPort(port) {
		list = parse(net.JoinHostPort(values[name], port))
	}
	for i := range list {
		list[i].Name, list[i].Source = name, source
	}
	return list
}

// In says whether a list such as allow names the variable, its address or its host.
func (v Variable) In(entries []string) bool {
	host, _, _ := net.SplitHostPort(v.Addr)
	return slices.ContainsFunc(entries, func(e string) bool { return e == v.Name || e == v.Addr || e == host })
}

// ReadFiles finds the addresses in the env files that a service in a folder may load by itself.
func ReadFiles(dir string) (list []Variable) {
	for _, name := range variables.EnvFiles(dir) {
		values, _ := variables.Skim(filepath.Join(dir, name)) // the service cannot read it either
		list = append(list, Read(name, values)...)
	}
	return list
}

var (
	// Its groups are the scheme, the hosts and the rest. url.Parse refuses lists of hosts, and many passwords.
	urlPattern  = regexp.MustCompile(`^([A-Za-z][\w+.:-]*)://(?:[^/;?]*@|[^/:]*:[^/]*[^/\d][^/]*/[^?]*@)?([^/?;#\s]*)(.*)$`)
	hostAndPort = regexp.MustCompile(`^(?:.*@tcp\()?([\w.-]+:\d{1,5}|\[[\da-fA-F:]+\]:\d{1,5})(?:$|[),/])`)
	hostName    = regexp.MustCompile(`^(?:[\w.-]*|[\da-fA-F:]+)$`)
	hostSetting = regexp.MustCompile(`(?i)(?:^|[\s;:?&])(?:host|server|socket|unix_socket)=([\w./%-]+)`)
	portSetting = regexp.MustCompile(`(?i)(?:^|[\s;?&])port=(\d+)`)
	portPattern = regexp.MustCompile(`^\d{1,5}$`)
)

func isPort(text string) bool { return portPattern.MatchString(text) }

func group(pattern *regexp.Regexp, text string) string {
	if m := pattern.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

var otherPorts = map[string]string{
	"http": "80", "ws": "80", "https": "443", "wss": "443", "smtp": "25", "smtps": "465", "amqps": "5671",
}

// parse finds the addresses in a URL, in host:port, in settings such as "host=db port=5432", or in the path of a socket.
func parse(value string) (list []Variable) {
	m := urlPattern.FindStringSubmatch(value)
	switch host, port := group(hostSetting, value), group(portSetting, value); {
	case m != nil:
	case hostAndPort.MatchString(value):
		return []Variable{{Addr: group(hostAndPort, value)}}
	case host != "" && port != "":
		return []Variable{{Addr: net.JoinHostPort(host, port)}}
	case strings.HasPrefix(value, "/") && strings.Contains(filepath.Base(value), ".sock"):
		return []Variable{{Addr: value}}
	default:
		return nil
	}
	scheme, hosts, rest := m[1], m[2], m[3]
	k := kindOfScheme(scheme)
	v := Variable{Scheme: scheme, Kind: k.name}
	if path, _ := url.PathUnescape(cmp.Or(group(hostSetting, rest), hosts)); strings.HasPrefix(path, "/") {
		v.Addr = path
		return []Variable{v}
	}
	if hosts == "" && strings.Contains(scheme, "unix") {
		v.Addr, _, _ = strings.Cut(rest, "?")
		return []Variable{v}
	}
	usual, _, _ := strings.Cut(k.ports, " ")
	for addr := range strings.SplitSeq(hosts, ",") {
		host, port, err := net.SplitHostPort(addr)
		if err != nil {
			host, port = strings.Trim(addr, "[]"), cmp.Or(group(portSetting, rest), otherPorts[scheme], usual)
		}
		if isPort(port) && hostName.MatchString(host) {
			v.Addr = net.JoinHostPort(cmp.Or(host, "localhost"), port)
			list = append(list, v)
		}
	}
	return list
}
