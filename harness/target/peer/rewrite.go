package peer

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strings"
)

// plainSchemes are the schemes without TLS. A service that is not sealed does not trust the test's certificates.
var plainSchemes = map[string]string{
	"rediss": "redis", "valkeys": "valkey", "amqps": "amqp", "smtps": "smtp", "https": "http", "mongodb+srv": "mongodb",
}

var (
	// Its group is the log-in of Go's MySQL driver.
	hostList   = regexp.MustCompile(`^(.*@tcp\()?(?:,?\s*(?:[\w.-]+|\[[\da-fA-F:]+\]):\d{1,5})+`)
	goMySQL    = regexp.MustCompile(`^.*@tcp\([^)]*\)/?[^?]*`)
	keyedValue = regexp.MustCompile(`(?i)\b(user id|\w+)=('[^']*'|[^\s;]*)`)
	// These options of a URL name another address, or ask for TLS.
	droppedOption = regexp.MustCompile(`(?i)^(ssl|tls|(host|port|socket|unix_socket)=)`)
)

// At is the value of a variable with host:port in place of all its addresses. The log-in and the database stay.
func At(v Variable, value, addr string) string {
	value, _, _ = strings.Cut(value, ","+v.Scheme+"://")
	m := urlPattern.FindStringSubmatchIndex(value)
	switch list := hostList.FindStringSubmatch(value); {
	case m == nil && list != nil:
		return list[1] + addr + value[len(list[0]):]
	case m == nil:
		host, port, _ := net.SplitHostPort(addr)
		return withSettings(value, map[string]string{"host": host, "port": port})
	case isPath(v.Addr):
		return append(SignsOf(v.Kind).Schemes, "tcp")[0] + "://" + addr
	}
	path, query, _ := strings.Cut(value[m[5]:], "?")
	query = strings.Join(slices.DeleteFunc(strings.Split(query, "&"), droppedOption.MatchString), "&")
	return strings.TrimSuffix(cmp.Or(plainSchemes[v.Scheme], v.Scheme)+value[m[3]:m[4]]+addr+path+"?"+query, "?")
}

// OwnParts are the placeholders for the host, port, user, password and name of the test's SQL database of a kind; nil
// for any other kind.
func OwnParts(kind string) map[string]string {
	prefix := map[string]string{PostgreSQL: "database", MySQL: "mysql"}[kind]
	if prefix == "" {
		return nil
	}
	parts := map[string]string{}
	for _, part := range []string{"host", "port", "user", "password", "name"} {
		parts[part] = "{{" + prefix + "_" + part + "}}"
	}
	return parts
}

// OwnValue is the value of a variable for the test's SQL database, in the same form and in placeholders.
func OwnValue(v Variable, value string) string {
	own := OwnParts(v.Kind)
	addr := own["host"] + ":" + own["port"]
	switch {
	case v.Scheme != "":
		return v.OwnURL()
	case goMySQL.MatchString(value):
		return goMySQL.ReplaceAllLiteralString(value, own["user"]+":"+own["password"]+"@tcp("+addr+")/"+own["name"])
	case hostList.MatchString(value) && strings.Contains(value, "/"):
		return addr + "/" + own["name"]
	case hostList.MatchString(value):
		return addr
	}
	return withSettings(value, own)
}

// partOfSetting has the other names of the parts, in values such as "Server=db;Port=5432;Uid=me".
var partOfSetting = map[string]string{
	"server": "host", "hostaddr": "host", "username": "user", "user id": "user", "userid": "user", "uid": "user",
	"pwd": "password", "dbname": "name", "database": "name", "name": "application",
}

func withSettings(value string, parts map[string]string) string {
	return keyedValue.ReplaceAllStringFunc(value, func(setting string) string {
		key, old, _ := strings.Cut(setting, "=")
		lower := strings.ToLower(key)
		return key + "=" + cmp.Or(parts[cmp.Or(partOfSetting[lower], lower)], old)
	})
}
