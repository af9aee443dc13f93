package effect

import (
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// describeEntries says how an array has grown, such as "products.reviews got 2 new entries instead of 1."
func describeEntries(length Place, found mismatch) string {
	entries := show(found.got) + " new entries"
	if show(found.got) == "1" {
		entries = "1 new entry"
	}
	return fmt.Sprintf("%s got %s instead of %s.", strings.TrimSuffix(length.String(), evidence.Length), entries, show(found.want))
}

// describeSent says how many calls or messages are missing, or too many.
func describeSent(one, many string, off *big.Rat) string {
	n, what, is := show(new(big.Rat).Abs(off)), one, "is"
	if n != "1" {
		what, is = many, "are"
	}
	if off.Sign() < 0 {
		return fmt.Sprintf("%s %s %s missing.", n, what, is)
	}
	return fmt.Sprintf("The service sent %s extra %s.", n, what)
}

// describe says a mismatch of some executed operations for people.
func (ds *describer) describe(a aspect, found mismatch, done int, alike bool) string {
	off := new(big.Rat).Sub(found.got, found.want)
	by, than := show(new(big.Rat).Abs(off)), "more"
	if off.Sign() < 0 {
		than = "fewer"
	}
	count := func(noun string) string {
		if by != "1" {
			noun += "s"
		}
		return fmt.Sprintf("%s %s %s", by, than, noun)
	}
	usual := "than if each " + ds.declared.Words().Request + " is executed once."
	switch {
	case found.pending != "":
		return fmt.Sprintf("%s has stayed %s, although each execution changes that.", a.Place, quote(found.pending))
	case found.writes:
		return fmt.Sprintf("%s was changed %s %s", a.Place, count("time"), usual)
	case ds.tables.stores[a.Table] == Calls:
		one, many := CallNames(a.Table, ds.controls.mailTitle(a.Table))
		return describeSent(one, many, off)
	case a.Destination() != "":
		return describeSent("message to "+a.Destination(), "messages to "+a.Destination(), off)
	case ds.tables.stores[a.Table] == Messages:
		return describeSent("message "+a.Table, "messages "+a.Table, off)
	case a.quantity == added, a.quantity == inserted:
		return fmt.Sprintf("%s got %s %s", a.Table, count("row"), usual)
	case a.quantity == removed:
		return fmt.Sprintf("%s lost %s %s", a.Table, count("row"), usual)
	case a.quantity == holds, a.quantity == became:
		return fmt.Sprintf("%s is %s in %s %s", a.Place, quote(a.value), count("row"), usual)
	case !a.quantity.isSum():
		return fmt.Sprintf("%s was set in %s %s", a.Place, count("row"), usual)
	case alike && ds.timestamps.isTimestamp(a.Place) && found.got.Sign() < 0 && found.want.Sign() == 0:
		return fmt.Sprintf("A stale row of %s was written back: its %s went back to an earlier time.", a.Table, a.Column)
	case alike && ds.tables.stores[a.Table].HoldsKeys() && a.Column == "items" && off.Sign() < 0 && found.want.Sign() > 0:
		return fmt.Sprintf("%s got %s %s If that list is a queue, a job was never queued.", a.Table, count("item"), usual)
	case !alike:
		drift := evidence.Drift{Table: a.Table, Column: a.Column, Requests: done, Moved: a.quantity == moved}
		if drift.By, drift.Want = float(found.got), float(found.want); a.quantity == shift {
			drift.Days = 1
		}
		return drift.String()
	case a.quantity == moved:
		return fmt.Sprintf("%s moved between rows of %s instead of %s.", show(found.got), a.Place, show(found.want))
	case a.quantity == shift:
		return fmt.Sprintf("%s is off by %.4g days.", a.Place, float(off))
	case done == 0:
		return fmt.Sprintf("%s changed by %s, although no %s was executed.", a.Place, show(found.got), ds.declared.Words().Request)
	case done == 1 && strings.HasSuffix(a.Column, evidence.Length) && found.want.Sign() > 0 && found.got.Sign() >= 0:
		return describeEntries(a.Place, found)
	case done == 1:
		return fmt.Sprintf("%s changed by %s, but one execution changes it by %s.", a.Place, show(found.got), show(found.want))
	}
	return fmt.Sprintf("After the retry, the sum of %s is off by %s.", a.Place, show(off))
}

func quote(value string) string {
	if value == null {
		return "NULL"
	}
	return strconv.Quote(value)
}

func describeRepeated(a aspect, d Difference, again *tally, first *measured) string {
	r := evidence.Repeated{Table: a.Table, Column: a.Column, Added: a.quantity == added, Days: a.quantity == shift}
	switch {
	case a.Destination() != "":
		return "another message to " + a.Destination() + ", as the first time"
	case d.Store == Messages:
		return "another message " + a.Table + ", as the first time"
	case d.Store == Calls:
		call, _ := CallNames(a.Table, d.Mail)
		return "another " + call + ", as the first time"
	case d.Store == Files:
		return "more text in the " + a.Table
	case a.quantity == removed:
		r.Taken = "was deleted"
	case a.quantity == changed:
		r.Taken = "was changed"
	case a.quantity == amount, a.quantity == shift:
		if r.By = float(&again.net); d.Class != Effect && first != nil {
			r.First = float(&first.of(a).net)
		}
	}
	return r.String()
}
