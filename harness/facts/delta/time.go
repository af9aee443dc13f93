package delta

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// timestamp matches a date with a time of day, as databases and programs write it.
var timestamp = regexp.MustCompile(`(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d)?([.,]\d+)?( ?(Z|UTC|[+-]\d\d(:?\d\d)?))?`)

// zoneName matches what Go and Java write after a timestamp: " CET m=+0.25" or "[Europe/Paris]".
var zoneName = regexp.MustCompile(`^(( [A-Z]{3,5}| [+-]\d+)?( m=[+-][\d.]+)?|\[[\w/+-]+\])$`)

// A number can be a Unix time if it lies between these years.
var (
	earliestUnix = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	latestUnix   = time.Date(2045, 1, 1, 0, 0, 0, 0, time.UTC)
)

// Time reads a value that has the form of a point in time: "2027-01-02", "2027-01-02T13:00:00Z", or a count of seconds,
// milliseconds, microseconds or nanoseconds since 1970, such as 1798894800000. It drops fractions of a second, and it
// ignores a zone, which many stores leave out.
//
// The form proves nothing about a number: 1798894800 may also be a balance.
func Time(text string) (at time.Time, ok bool) {
	if IsDecimal(text) {
		return unixTime(text)
	}
	layout := time.DateOnly
	parts := timestamp.FindStringSubmatch(text)
	if parts != nil && isOnlyTime(text, parts[0], parts[5]) {
		text = parts[1] + " " + parts[2] + parts[3]
		layout = time.DateTime[:len(text)]
	}
	at, err := time.Parse(layout, text)
	return at, err == nil
}

// isOnlyTime reports whether a text has nothing but a timestamp. The name of a zone may follow an offset.
func isOnlyTime(text, stamp, offset string) bool {
	rest, begins := strings.CutPrefix(text, stamp)
	return begins && (rest == "" || offset != "" && zoneName.MatchString(rest))
}

// IsTime reports whether a value has one of the forms of Time. That includes MySQL's "0000-00-00 00:00:00".
func IsTime(text string) bool {
	_, ok := Time(text)
	return ok || text != "" && timestamp.FindString(text) == text
}

func unixTime(number string) (at time.Time, ok bool) {
	n, _ := strconv.ParseFloat(number, 64) // a number that is too large becomes infinite
	for _, perSecond := range []float64{1, 1e3, 1e6, 1e9} {
		seconds := math.Floor(n / perSecond)
		if seconds >= float64(earliestUnix.Unix()) && seconds < float64(latestUnix.Unix()) {
			return time.Unix(int64(seconds), 0).UTC(), true
		}
	}
	return time.Time{}, false
}

// MaskTimes replaces the times inside a text: "paid at 2027-01-02 13:00" becomes "paid at (time)".
func MaskTimes(text string) string { return timestamp.ReplaceAllString(text, "(time)") }
