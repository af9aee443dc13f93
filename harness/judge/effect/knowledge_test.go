package effect

import (
	"reflect"
	"testing"
)

func TestEachPartReadsOnlyThePartsBeforeIt(t *testing.T) {
	parts := reflect.VisibleFields(reflect.TypeFor[Model]()) // those of knowledge come first
	position := map[reflect.Type]int{reflect.TypeFor[*Model](): len(parts)}
	for i, part := range parts {
		position[part.Type] = i
	}
	position[reflect.TypeFor[*knowledge]()] = reflect.TypeFor[knowledge]().NumField() + 1
	for i, part := range parts {
		if part.Anonymous || part.Type.Kind() != reflect.Pointer {
			continue
		}
		for _, field := range reflect.VisibleFields(part.Type.Elem()) {
			if position[field.Type] > i {
				t.Errorf("%s reads %s, which is built from it or after it", part.Name, field.Type)
			}
		}
	}
}
