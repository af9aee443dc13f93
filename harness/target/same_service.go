package target

import (
	"reflect"
	"slices"
)

// routeFields say only what is sent and how it is judged. No testbed depends on them when it starts.
var routeFields = []string{
	"Name", "Setup", "Request", "OtherBody", "RefusedBody", "FailingBody", "SlowBody", "Endpoints", "Main", "OtherRequests",
	"Routes", "KeyName", "Webhook", "AnyOrder", "Key", "Answers", "Contract", "EffectsWithin", "Rewind", "Accept",
}

// SameService reports whether two targets start the same processes in the same surroundings.
func SameService(a, b Target) bool {
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Target]()) {
		if !field.IsExported() || slices.Contains(routeFields, field.Name) {
			continue
		}
		valueIn := func(t *Target) any { return reflect.ValueOf(t).Elem().FieldByIndex(field.Index).Interface() }
		if !reflect.DeepEqual(valueIn(&a), valueIn(&b)) {
			return false
		}
	}
	derived := func(t Target) []any {
		stripe, _ := t.UndeclaredStripe()
		return []any{t.WorkDir(), t.dialled, t.sqliteFiles, t.settingArgs(), t.wantsPreloads, stripe}
	}
	return reflect.DeepEqual(derived(a), derived(b))
}
