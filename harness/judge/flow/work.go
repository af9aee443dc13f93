package flow

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// work is one amount that a step has moved, or one of its new rows or calls.
type work struct {
	place, text string
	row         string    // that holds the amount
	values      delta.Row // of a new row or a call
}

// workOf lists the work of a step, apart from the changes of the object itself.
func workOf(step Step, object effect.Change) (list []work) {
	for _, c := range step.Changes {
		switch table := c.TableName(); {
		case c.Expires, c.New == nil, c.Table == object.Table && c.Row == object.Row:
		case c.Leaves():
			list = append(list, work{place: table, text: sentSame(c), values: withoutIdentity(c)})
		case c.Old == nil:
			list = append(list, work{place: table, text: "added the same row to " + table, values: withoutIdentity(c)})
		default:
			list = append(list, amountsOf(c)...)
		}
	}
	return list
}

func sentSame(call effect.Change) string {
	return "sent the same " + cmp.Or(call.MailTitle(), call.TableName())
}

func amountsOf(c effect.Change) (list []work) {
	for _, d := range delta.Of(c.Old, c.New) {
		exact := d.Difference()
		if exact == nil || exact.Sign() == 0 || d.Path.Length {
			continue
		}
		by, _ := exact.Float64()
		place := effect.PlaceName(c, d.Path)
		list = append(list, work{place: place, text: fmt.Sprintf("changed %s by %+.10g", place, by), row: c.Row})
	}
	return list
}

// withoutIdentity is a call without its key, or a new row without its id. Two runs from one checkpoint may get the same
// id, so they cannot show that it is generated.
func withoutIdentity(c effect.Change) delta.Row {
	values := delta.Flatten(c.New)
	for column, value := range delta.Read(c.New).Members {
		if c.Leaves() && column == "key" || !c.Leaves() && c.Row != "" && value.String() == idOf(c) {
			delete(values, delta.Path{Column: column})
			break
		}
	}
	return values
}

// compare reports whether two steps may have done the same work, and lists the places that must be generated for that.
// Times never count, because two quick runs may share a time. Different words, such as "packed" and "sent", are data.
func (w work) compare(other work) (differing []string, alike bool) {
	if w.text != other.text || w.row != other.row {
		return nil, false
	}
	isUnixTime := func(text string) bool { return delta.IsDecimal(text) && delta.IsTime(text) }
	for _, d := range delta.Between(other.values, w.values) {
		switch {
		case delta.MaskTimes(d.Old) == delta.MaskTimes(d.New), isUnixTime(d.Old) && isUnixTime(d.New):
		case d.Old == delta.Null, d.New == delta.Null, !slices.Equal(plainWords(d.Old), plainWords(d.New)):
			return nil, false
		default:
			differing = append(differing, w.place+"."+d.Path.String())
		}
	}
	return differing, true
}

// plainWords lists the words without a digit: "order 7 packed" gives "order" and "packed".
func plainWords(text string) []string {
	return slices.DeleteFunc(word.FindAllString(text, -1), hasDigit)
}
