package ledger

import (
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// ungated lists the new fields that an older node may ignore, each with the reason. A key is a path
// from the command, such as "Submit.Job.Title".
var ungated = map[string]string{}

// commandField is a field within a command.
type commandField struct {
	path     string
	declared []string        // the fields on the path, each as its struct type, name and wire name
	within   []reflect.Value // the structs on the path
}

// setEachField sets one field within v at a time, and calls visit while it is set.
func setEachField(v reflect.Value, f commandField, visit func(commandField)) {
	defer v.SetZero()
	switch {
	case v.Kind() == reflect.Struct && v.NumField() > 0:
		for field, value := range v.Fields() {
			tag, _, _ := strings.Cut(field.Tag.Get("msgpack"), ",")
			declared := strings.TrimSpace(v.Type().String() + "." + field.Name + " " + tag)
			if field.IsExported() && tag != "-" && !slices.Contains(f.declared, declared) {
				setEachField(value, commandField{f.path + "." + field.Name, append(f.declared, declared), append(f.within, v)}, visit)
			}
		}
		return
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		setEachField(v.Elem(), f, visit)
		return
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fallthrough
	case v.Kind() == reflect.Array:
		setEachField(v.Index(0), f, visit)
		return
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() != reflect.Struct:
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
	visit(f)
}

// An older node ignores a field that it does not know, and then diverges. Every command or field
// that is not in the list of the last release must therefore need a higher level than that release
// supports, however it is nested.
func TestFieldsAreGated(t *testing.T) {
	const path = "testdata/released-fields.txt"
	released := strings.FieldsFunc(string(readFile(t, path)), func(r rune) bool { return r == '\n' || r == '\r' })
	isNew := func(field string) bool { return !slices.Contains(released, field) }
	current := map[string]bool{}
	for _, empty := range emptyCommands() {
		v := reflect.New(reflect.TypeOf(empty)).Elem()
		setEachField(v, commandField{path: v.Type().Name(), declared: []string{v.Type().String()}}, func(f commandField) {
			for _, field := range f.declared {
				current[field] = true
			}
			level := checkNesting(t, v.Interface().(Command), f)
			if slices.ContainsFunc(f.declared, isNew) && level <= lastRelease && ungated[f.path] == "" {
				t.Errorf("%s is new, but needs only level %d; add a case to neededFor", f.path, level)
			}
		})
	}
	for _, field := range released {
		if !current[field] {
			t.Errorf("the released field %s was removed or renamed", field)
		}
	}
	if *freeze && !t.Failed() {
		if err := os.WriteFile(path, []byte(strings.Join(slices.Sorted(maps.Keys(current)), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// lastRelease is the level of the release whose fields are listed.
const lastRelease = Revision9

// checkNesting returns the level of c, and checks that no command needs less than one within it.
func checkNesting(t *testing.T, c Command, f commandField) int {
	level := neededFor(c)
	data, err := Encode(c)
	if err != nil || Needs(data) != level {
		t.Errorf("%s needs level %d, but %d once it is encoded (%v)", f.path, level, Needs(data), err)
	}
	for _, v := range f.within {
		if inner, ok := v.Interface().(Command); ok && neededFor(inner) > level {
			t.Errorf("%s needs level %d, but the %T within it needs %d", f.path, level, inner, neededFor(inner))
		}
	}
	for _, outer := range []Command{Once{Command: data}, Offline{Command: data}, Import{Commands: [][]byte{data}}} {
		if neededFor(outer) < level {
			t.Errorf("%s needs level %d, but only %d within %T", f.path, level, neededFor(outer), outer)
		}
	}
	return level
}
