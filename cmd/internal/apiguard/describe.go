package apiguard

import (
	"fmt"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/txtar"
)

// Describe writes an API as an archive with one Go file for each package. A type of an internal package is declared in the
// place of its public alias: users see no difference, but apidiff would take it for another type.
func Describe(api API) ([]byte, error) {
	var packages []*types.Package
	for _, path := range api.Paths {
		p, err := api.Import(path)
		if err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
	public := publicNames(packages)
	var archive txtar.Archive
	for _, p := range packages {
		d := describer{p, homeOf(p), public, map[string]string{}}
		archive.Files = append(archive.Files, txtar.File{Name: p.Path(), Data: []byte(d.file())})
	}
	return txtar.Format(&archive), nil
}

type describer struct {
	pkg     *types.Package
	home    *types.Package          // where the code of pkg lives, with its unexported types
	public  map[string]types.Object // aliases, by the spelling of their internal types
	imports map[string]string       // paths by name
}

var (
	identifier     = regexp.MustCompile(`\w+`)
	qualified      = regexp.MustCompile(`«(.*?)»\.(\w+)`)
	typeParameters = regexp.MustCompile(`(\w+) [^,\]]+`) // with their constraints
	madeUp         = regexp.MustCompile(`#\w+ `)         // the compiler's name for a result without one
)

func markPath(p *types.Package) string { return "«" + p.Path() + "»" }

func spell(t types.Type) string { return madeUp.ReplaceAllString(types.TypeString(t, markPath), "") }

// file declares the exported names, and the unexported types that these mention.
func (d describer) file() string {
	names := slices.DeleteFunc(d.pkg.Scope().Names(), func(name string) bool { return !token.IsExported(name) })
	var head, body strings.Builder
	for i := 0; i < len(names); i++ {
		text := qualified.ReplaceAllStringFunc(d.declaration(d.lookup(names[i])), d.qualify)
		fmt.Fprintln(&body, text)
		for _, word := range identifier.FindAllString(text, -1) {
			if _, isType := d.lookup(word).(*types.TypeName); isType && !slices.Contains(names, word) {
				names = append(names, word)
			}
		}
	}
	fmt.Fprintln(&head, "package", d.pkg.Name())
	for _, name := range slices.Sorted(maps.Keys(d.imports)) {
		fmt.Fprintf(&head, "import %s %q\n", name, d.imports[name])
	}
	return head.String() + body.String()
}

func (d describer) lookup(name string) types.Object {
	if o := d.pkg.Scope().Lookup(name); o != nil || token.IsExported(name) {
		return o
	}
	return d.home.Scope().Lookup(name)
}

func (d describer) declaration(object types.Object) string {
	switch o := object.(type) {
	case *types.Const:
		kind, value := " "+spell(o.Type()), o.Val().ExactString()
		if strings.HasPrefix(kind, " untyped ") {
			kind = ""
		}
		if o.Val().Kind() == constant.Float {
			value = "1.0 * " + value // a fraction
		}
		return fmt.Sprintf("const %s%s = %s", o.Name(), kind, value)
	case *types.Func:
		return "func " + o.Name() + strings.TrimPrefix(spell(o.Type()), "func") + " {}" // a generic function needs a body
	case *types.TypeName:
		declared := origin(o)
		named, ok := types.Unalias(declared.Type()).(*types.Named)
		if ok && (!declared.IsAlias() || d.public[spell(named)] == o) {
			return namedType(named)
		}
		object = declared
	}
	return madeUp.ReplaceAllString(types.ObjectString(object, markPath), "")
}

func namedType(t *types.Named) string {
	text := fmt.Sprintf("type %s %s", spell(t), spell(visible(t.Underlying())))
	ofValues := types.NewMethodSet(t)
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() { // with those of embedded fields
		receiver := typeParameters.ReplaceAllString(spell(t), "$1")
		if !m.Obj().Exported() {
			continue
		}
		if ofValues.Lookup(nil, m.Obj().Name()) == nil {
			receiver = "*" + receiver
		}
		text += fmt.Sprintf("\nfunc (%s) %s%s", receiver, m.Obj().Name(), strings.TrimPrefix(spell(m.Type()), "func"))
	}
	return text
}

// visible leaves out the tags and the unexported fields of a struct. It keeps whether the struct can be compared.
func visible(t types.Type) types.Type {
	s, ok := t.(*types.Struct)
	if !ok {
		return t
	}
	fields := exportedFields(s)
	if types.Comparable(types.NewStruct(fields, nil)) != types.Comparable(s) {
		fields = append(fields, types.NewField(token.NoPos, nil, "_", types.NewSlice(types.Typ[types.Int]), false))
	}
	return types.NewStruct(fields, nil)
}

// exportedFields includes those that unexported embedded structs add.
func exportedFields(s *types.Struct) (fields []*types.Var) {
	for _, name := range fieldNames(s) {
		if f, _, _ := types.LookupFieldOrMethod(s, false, nil, name); f != nil {
			if field, ok := f.(*types.Var); ok && !slices.Contains(fields, field) {
				fields = append(fields, field)
			}
		}
	}
	return fields
}

func fieldNames(t types.Type) (names []string) {
	switch t := t.Underlying().(type) {
	case *types.Pointer:
		return fieldNames(t.Elem())
	case *types.Struct:
		for f := range t.Fields() {
			if f.Exported() {
				names = append(names, f.Name())
			} else if f.Embedded() {
				names = append(names, fieldNames(f.Type())...)
			}
		}
	}
	return names
}

// qualify turns a name with its marked path into Go, and notes the import that it needs.
func (d describer) qualify(spelled string) string {
	parts := qualified.FindStringSubmatch(spelled)
	path, name := parts[1], parts[2]
	if alias := d.public[spelled]; alias != nil {
		path, name = alias.Pkg().Path(), alias.Name()
	}
	if path == d.pkg.Path() || path == d.home.Path() && !token.IsExported(name) {
		return name
	}
	short := identifier.FindString(path[strings.LastIndex(path, "/")+1:])
	for d.pkg.Scope().Lookup(short) != nil || d.imports[short] != "" && d.imports[short] != path {
		short += "_"
	}
	d.imports[short] = path
	return short + "." + name
}
