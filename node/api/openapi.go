package api

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// object is a JSON object. Its keys are marshalled in sorted order.
type object = map[string]any

// Document returns the OpenAPI 3.1 description of all Operations.
func Document() []byte {
	s := schemas{}
	paths := object{}
	for _, o := range Operations {
		path, _ := paths[o.Path].(object)
		if path == nil {
			path = object{}
			paths[o.Path] = path
		}
		path[strings.ToLower(o.Method)] = o.describe(s)
	}
	webhooks := describeWebhooks(s)
	problem := object{"description": "The request failed. \"detail\" gives the cause and the remedy.", "content": object{"application/problem+json": object{"schema": s.of(reflect.TypeFor[Problem]())}}}
	data, err := json.MarshalIndent(object{
		"openapi":  "3.1.0",
		"info":     object{"title": "faxmesh", "version": "1", "description": "Send, receive and monitor faxes. Authenticate with a bearer token from faxmesh token create."},
		"servers":  []object{{"url": Base}},
		"paths":    paths,
		"webhooks": webhooks,
		"components": object{
			"schemas":         s.all(),
			"responses":       object{"Problem": problem},
			"securitySchemes": object{"token": object{"type": "http", "scheme": "bearer"}},
		},
		"security": []object{{"token": []string{}}},
	}, "", "  ")
	if err != nil {
		panic(err) // maps, strings and numbers always marshal
	}
	return append(data, '\n')
}

var inPath = regexp.MustCompile(`\{(\w+)\}`)

func (o operation) describe(s schemas) object {
	var parameters []object
	for _, m := range inPath.FindAllStringSubmatch(o.Path, -1) {
		parameters = append(parameters, object{"name": m[1], "in": "path", "required": true, "schema": object{"type": "string"}})
	}
	for _, q := range o.Query {
		parameters = append(parameters, object{"name": q.Name, "in": "query", "description": q.Says, "schema": o.typeOf(q.Name).schema()})
	}
	code, answer := "200", object{"description": "Success."}
	if o.Creates {
		code = "201"
	}
	if _, file := o.Body.(binaryBody); o.Creates && !file { // the server assigns upload IDs
		parameters = append(parameters, object{"name": "Idempotency-Key", "in": "header", "schema": object{"type": "string"},
			"description": "Any text of up to 255 characters, scoped to the account. " +
				"Repeating a request with the same key creates no duplicate; " +
				"reusing the key of a fax for a different request returns status 409."})
	}
	if o.Answer != nil {
		answer["content"] = s.content(o.Answer)
	} else {
		code = "204"
	}
	d := object{"operationId": o.ID, "summary": o.Says, "responses": object{code: answer, "default": object{"$ref": "#/components/responses/Problem"}}}
	if parameters != nil {
		d["parameters"] = parameters
	}
	if o.Body != nil {
		content := s.content(o.Body)
		if o.takesForm() {
			form := s.fields(reflect.TypeOf(o.Body))
			delete(form, "required") // a form has no empty lists, and files replace uploads
			form["properties"].(object)[filePart] = object{"type": "array", "items": object{"type": "string", "format": "binary"}, "description": "the documents, in page order"}
			content["multipart/form-data"] = object{"schema": form}
		}
		d["requestBody"] = object{"required": true, "content": content}
	}
	return d
}

// schemas holds the named schemas of the document.
type schemas map[string]object

func (s schemas) all() object {
	all := object{}
	for name, schema := range s {
		all[name] = schema
	}
	return all
}

func (s schemas) content(v any) object {
	if file, ok := v.(binaryBody); ok {
		types := object{}
		for name := range strings.FieldsSeq(file.Type) {
			types[name] = object{"schema": object{"type": "string", "format": "binary"}}
		}
		return types
	}
	return object{"application/json": object{"schema": s.of(reflect.TypeOf(v))}}
}

const millisUnit = "milliseconds since 1970 UTC"

// of returns the schema of t. A struct is added to s and returned as a reference.
func (s schemas) of(t reflect.Type) object {
	switch t {
	case reflect.TypeFor[time.Time]():
		return object{"type": "string", "format": "date-time"}
	case reflect.TypeFor[fax.Millis]():
		return object{"type": "integer", "format": "int64", "description": millisUnit}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return s.of(t.Elem())
	case reflect.Bool:
		return object{"type": "boolean"}
	case reflect.String:
		return annotate(object{"type": "string"}, t)
	case reflect.Float32, reflect.Float64:
		return object{"type": "number"}
	case reflect.Slice, reflect.Array:
		if t.Elem().Kind() == reflect.Uint8 {
			return object{"type": "string", "contentEncoding": "base64"}
		}
		return object{"type": []string{"array", "null"}, "items": s.of(t.Elem())}
	case reflect.Map:
		return object{"type": "object", "additionalProperties": s.of(t.Elem())}
	case reflect.Struct:
		name := nameOf(t)
		if s[name] == nil {
			s[name] = object{} // placeholder for recursive types
			s[name] = annotate(s.fields(t), t)
		}
		return object{"$ref": "#/components/schemas/" + name}
	}
	if t.ConvertibleTo(reflect.TypeFor[int64]()) {
		return object{"type": "integer", "format": "int64"}
	}
	panic("no OpenAPI schema for type " + t.String())
}

func (s schemas) fields(t reflect.Type) object {
	properties := object{}
	var required []string
	for i := range t.NumField() {
		f := t.Field(i)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "-" || !f.IsExported() {
			continue
		}
		if f.Anonymous && name == "" { // flatten embedded structs
			inner := s.fields(f.Type)
			maps.Copy(properties, inner["properties"].(object))
			if more, ok := inner["required"].([]string); ok {
				required = append(required, more...)
			}
			continue
		}
		name = cmp.Or(name, f.Name)
		property := s.of(f.Type)
		field := genericName(t) + "." + f.Name
		if values := fieldEnums[field]; values != nil {
			if items, isList := property["items"].(object); isList {
				items["enum"] = values
			} else {
				property["enum"] = values
			}
		}
		if text := described().Comments[field]; text != "" {
			if property["description"] == millisUnit {
				text += " (" + millisUnit + ")"
			}
			property["description"] = text
		}
		properties[name] = property
		if !strings.Contains(options, "omit") && f.Type.Kind() != reflect.Pointer {
			required = append(required, name)
		}
	}
	o := object{"type": "object", "properties": properties}
	if required != nil {
		o["required"] = required
	}
	return o
}

// nameOf returns the schema name of a type: Page[fax.Job] becomes JobPage.
func nameOf(t reflect.Type) string {
	name := t.Name()
	if outer, inner, generic := strings.Cut(name, "["); generic {
		inner = strings.TrimSuffix(inner, "]")
		name = inner[strings.LastIndex(inner, ".")+1:] + outer
	}
	return string(unicode.ToUpper(rune(name[0]))) + name[1:]
}
