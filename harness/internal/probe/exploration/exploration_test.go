package exploration

import (
	"reflect"
	"testing"
)

func TestNoFieldLeadsFromCrashPointsToASearchOrToPairs(t *testing.T) {
	ofCrashPoints, ofAll := pathsFrom(reflect.TypeFor[crashRun]()), pathsFrom(reflect.TypeFor[*Exploration]())
	for _, state := range []reflect.Type{reflect.TypeFor[Exploration](), reflect.TypeFor[searches](), reflect.TypeFor[requestGroup]()} {
		if path, found := ofCrashPoints[state]; found {
			t.Errorf("crashRun%s leads to %v", path, state)
		}
		if _, found := ofAll[state]; !found {
			t.Errorf("the test does not even find %v in an exploration", state)
		}
	}
}

// pathsFrom returns one path of fields to each type that a type leads to.
func pathsFrom(root reflect.Type) map[reflect.Type]string {
	paths := map[reflect.Type]string{}
	var visit func(reflect.Type, string)
	visit = func(at reflect.Type, path string) {
		if _, seen := paths[at]; seen {
			return
		}
		paths[at] = path
		switch at.Kind() {
		case reflect.Struct:
			for field := range at.Fields() {
				visit(field.Type, path+"."+field.Name)
			}
		case reflect.Map:
			visit(at.Key(), path)
			visit(at.Elem(), path)
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Chan:
			visit(at.Elem(), path)
		}
	}
	visit(root, "")
	return paths
}
