package stripe

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
)

// savedAccount is an account as plain data. An object that is part of several is saved once, and named by its number.
type savedAccount struct {
	Objects   []map[string]savedValue // the first one has the number 1
	ByID      map[string]savedValue
	Listed    map[string]savedValue
	Details   map[string]savedDetails
	Announced map[string]bool

	numbers map[uintptr]int // while saving: by the address of an object
	loaded  []object        // while loading: by number
}

type savedDetails struct {
	Params, LineItems savedValue
	Foreign           bool
}

// savedValue keeps the types apart that JSON does not. At most one field is set.
type savedValue struct {
	Object  int          `json:",omitzero"`
	Objects []savedValue `json:",omitzero"`
	List    []savedValue `json:",omitzero"`
	Whole   *int64       `json:",omitzero"`
	Plain   any          `json:",omitzero"`
}

// SaveObjects returns what Checkpoint keeps, for LoadObjects of another account.
func (a *Account) SaveObjects() ([]byte, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := &savedAccount{Announced: a.announced, numbers: map[uintptr]int{}}
	s.Listed = convert(a.listed, func(list []object) savedValue { return s.save(list) })
	s.ByID = convert(a.objects, func(o object) savedValue { return s.save(o) })
	s.Details = convert(a.details, func(d details) savedDetails {
		return savedDetails{s.save(d.params), s.save(d.lineItems), d.foreign}
	})
	return json.Marshal(s)
}

// LoadObjects replaces all objects.
func (a *Account) LoadObjects(saved []byte) error {
	var s savedAccount
	if err := json.Unmarshal(saved, &s); err != nil {
		return err
	}
	s.loaded = make([]object, len(s.Objects)+1)
	other := &Account{announced: s.Announced}
	other.objects = convert(s.ByID, s.loadObject)
	other.listed = convert(s.Listed, func(v savedValue) []object { return copyEach(v.Objects, s.loadObject) })
	other.details = convert(s.Details, func(d savedDetails) details {
		return details{s.loadObject(d.Params), copyEach(d.LineItems.List, s.load), d.Foreign}
	})
	a.mu.Lock()
	defer a.mu.Unlock()
	a.copyFrom(other)
	return nil
}

func (s *savedAccount) save(v any) savedValue {
	switch v := v.(type) {
	case object:
		return s.saveObject(v)
	case []object:
		return savedValue{Objects: copyEach(v, s.saveObject)}
	case []any:
		return savedValue{List: copyEach(v, s.save)}
	case int64:
		return savedValue{Whole: &v}
	}
	return savedValue{Plain: v}
}

func (s *savedAccount) saveObject(o object) savedValue {
	at := reflect.ValueOf(o).Pointer()
	if o != nil && s.numbers[at] == 0 {
		members := map[string]savedValue{}
		s.Objects = append(s.Objects, members)
		s.numbers[at] = len(s.Objects)
		maps.Copy(members, convert(o, s.save))
	}
	return savedValue{Object: s.numbers[at]}
}

func (s *savedAccount) load(v savedValue) any {
	switch {
	case v.Object > 0:
		return s.loadObject(v)
	case v.Objects != nil:
		return copyEach(v.Objects, s.loadObject)
	case v.List != nil:
		return copyEach(v.List, s.load)
	case v.Whole != nil:
		return *v.Whole
	}
	return v.Plain
}

func (s *savedAccount) loadObject(v savedValue) object {
	n := v.Object
	if n > 0 && s.loaded[n] == nil {
		s.loaded[n] = object{}
		maps.Copy(s.loaded[n], convert(s.Objects[n-1], s.load))
	}
	return s.loaded[n]
}

// convert takes the values in the order of their keys, so that equal accounts are saved as equal bytes.
func convert[From, To any](values map[string]From, to func(From) To) map[string]To {
	converted := map[string]To{}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		converted[key] = to(values[key])
	}
	return converted
}
