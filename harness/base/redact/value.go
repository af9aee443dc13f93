package redact

import "reflect"

func walk[T any](p pass, v T) T {
	p.mu.RLock()
	defer p.mu.RUnlock()
	p.value(reflect.ValueOf(&v).Elem(), "")
	return v
}

// value redacts v, which is a copy, and copies what it refers to. name is its key in a map. Strings of named types are
// the program's own constants, and stay.
func (p pass) value(v reflect.Value, name string) {
	if v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.String:
		if v.Type() == reflect.TypeFor[string]() {
			v.SetString(p.field(name, v.String()))
		}
	case reflect.Struct:
		if p.enter != nil {
			defer p.enter(v.Addr().Interface())()
		}
		defer p.table(v) // once its rows are copies
		for i := range v.NumField() {
			if v.Field(i).CanSet() {
				p.value(v.Field(i), "")
			}
		}
	case reflect.Pointer:
		v.Set(p.copyOf(v.Elem(), name).Addr())
	case reflect.Interface:
		v.Set(p.copyOf(v.Elem(), name))
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			v.SetBytes([]byte(p.bytes(v.Bytes())))
			return
		}
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			p.value(v.Index(i), name)
		}
	case reflect.Map:
		out := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, element := range v.Seq2() {
			out.SetMapIndex(p.copyOf(key, ""), p.copyOf(element, key.String()))
		}
		v.Set(out)
	}
}

func (p pass) copyOf(v reflect.Value, name string) reflect.Value {
	out := reflect.New(v.Type()).Elem()
	out.Set(v)
	p.value(out, name)
	return out
}

// table redacts the result of a query, whose Rows have their names in Columns.
func (p pass) table(v reflect.Value) {
	rows, columns := v.FieldByName("Rows"), v.FieldByName("Columns")
	if !rows.IsValid() || !columns.IsValid() {
		return
	}
	table, _ := rows.Interface().([][]string)
	names, _ := columns.Interface().([]string)
	for _, row := range table {
		for i := range min(len(row), len(names)) {
			row[i] = p.field(names[i], row[i])
		}
	}
}
