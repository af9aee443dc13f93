package stripe

import (
	"maps"
	"reflect"
)

// Checkpoint returns a function that brings back the present objects, and removes all others. The events of past calls
// stay.
func (a *Account) Checkpoint() (rewind func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	kept := new(Account)
	kept.copyFrom(a)
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.copyFrom(kept)
	}
}

func (a *Account) copyFrom(other *Account) {
	c := copies{}
	a.objects, a.listed, a.details = map[string]object{}, map[string][]object{}, map[string]details{}
	for id, o := range other.objects {
		a.objects[id] = c.object(o)
	}
	for name, list := range other.listed {
		a.listed[name] = copyEach(list, c.object)
	}
	for id, d := range other.details {
		d.params, d.lineItems = c.object(d.params), copyEach(d.lineItems, c.value)
		a.details[id] = d
	}
	clear(a.announced)
	if a.announced == nil {
		a.announced = maps.Clone(other.announced)
	}
	maps.Copy(a.announced, other.announced)
}

// copies are those of objects, by the address of the original. An object that is part of several stays one object.
type copies map[uintptr]object

func (c copies) object(o object) object {
	at := reflect.ValueOf(o).Pointer()
	if o != nil && c[at] == nil {
		c[at] = object{}
		for name, member := range o {
			c[at][name] = c.value(member)
		}
	}
	return c[at]
}

func (c copies) value(v any) any {
	switch v := v.(type) {
	case object:
		return c.object(v)
	case []object:
		return copyEach(v, c.object)
	case []any:
		return copyEach(v, c.value)
	}
	return v
}

// copyEach keeps nil and an empty list apart, as JSON does.
func copyEach[From, To any](list []From, copyOf func(From) To) []To {
	if list == nil {
		return nil
	}
	out := []To{}
	for _, element := range list {
		out = append(out, copyOf(element))
	}
	return out
}
