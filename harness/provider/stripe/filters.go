package stripe

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
)

// passes reports whether an object fits a parameter of a list. Most parameters are conditions on the member of their name.
func passes(o object, name string, wanted any) bool {
	switch kind := o.text("object"); {
	case kind == subscriptions.name && (name == "price" || name == "plan"):
		return slices.ContainsFunc(o.inner("items").list("data"), func(item any) bool { return item.(object).inner("price").id() == wanted })
	case kind == subscriptions.name && name == "status" && wanted == "ended":
		return o["status"] == canceled
	case kind == invoiceItems.name && name == "pending":
		return holds(o["invoice"] == nil, ":", fmt.Sprint(wanted))
	}
	switch wanted := wanted.(type) {
	case []any: // such as lookup_keys
		return slices.Contains(wanted, any(o.text(strings.TrimSuffix(name, "s"))))
	case object: // bounds, or members such as recurring[interval]
		for part, value := range wanted {
			if operator, is := ranges[part]; is && !holds(o[name], operator, wanted.text(part)) || !is && !passes(o.inner(name), part, value) {
				return false
			}
		}
		return true
	}
	return name == "status" && wanted == "all" || holds(o[name], ":", fmt.Sprint(wanted))
}

var ranges = map[string]string{"gt": ">", "gte": ">=", "lt": "<", "lte": "<="}

// adoptLookupKeys takes each unknown lookup key for that of a monthly price from the dashboard.
func (a *Account) adoptLookupKeys(keys []any) {
	for _, key := range keys {
		text, _ := key.(string)
		if text != "" && !slices.ContainsFunc(a.listed[prices.name], func(o object) bool { return o["lookup_key"] == text }) {
			price, _ := a.find(prices, prices.prefix+rand.Text())
			price["lookup_key"], a.listed[prices.name] = text, append(a.listed[prices.name], price)
			recur(price)
		}
	}
}
