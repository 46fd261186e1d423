package phantomdb

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf8"
)

// maxDepth ends the inspection of a value that contains itself.
const maxDepth = 10000

var (
	jsonMarshalerType = reflect.TypeFor[json.Marshaler]()
	textMarshalerType = reflect.TypeFor[encoding.TextMarshaler]()
	errTooDeep        = errors.New("phantomdb: the document contains itself, or is nested too deeply")
)

// marshal is [json.Marshal], but fails for a value that JSON would lose or change, and names its path.
func marshal(value any) ([]byte, error) {
	text, err := json.Marshal(value)
	inspection := inspector{output: text}
	problem := inspection.visit(reflect.ValueOf(value), 0)
	if problem == nil || err == nil && errors.Is(problem, errTooDeep) { // encoding/json can skip a cycle.
		return text, err
	}
	return nil, problem
}

// inspector visits the parts of one value that encoding/json may write. path leads to the current part.
type inspector struct {
	path    []string
	output  []byte // It is nil if encoding/json has failed.
	decoded any
}

// written returns the output at the current path. That tells whether encoding/json has omitted the current part, or
// preferred another field of its name, so that the inspector need not repeat those rules.
func (in *inspector) written() any {
	if in.decoded == nil {
		decoder := json.NewDecoder(bytes.NewReader(in.output))
		decoder.UseNumber()
		if decoder.Decode(&in.decoded) != nil {
			return nil
		}
	}
	node := in.decoded
	for _, step := range in.path {
		elements, _ := node.([]any)
		members, _ := node.(map[string]any)
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(elements) {
			node = elements[i]
		} else {
			node = members[step]
		}
	}
	return node
}

func (in *inspector) refuse(description string) error {
	if len(in.path) == 0 {
		return errors.New("phantomdb: the value is " + description)
	}
	return fmt.Errorf("phantomdb: %q is %s", strings.Join(in.path, "."), description)
}

func (in *inspector) visitPart(step string, value reflect.Value, depth int) error {
	in.path = append(in.path, step)
	err := in.visit(value, depth+1)
	in.path = in.path[:len(in.path)-1]
	return err
}

func (in *inspector) visit(value reflect.Value, depth int) error {
	switch kind := value.Kind(); {
	case depth > maxDepth:
		return errTooDeep
	case kind == reflect.Invalid:
	case kind == reflect.Pointer || kind == reflect.Interface:
		return in.visit(value.Elem(), depth+1)
	case marshalsItself(value):
	case kind == reflect.Float32 || kind == reflect.Float64:
		if number := value.Float(); in.output == nil && (math.IsNaN(number) || math.IsInf(number, 0)) {
			return in.refuse(fmt.Sprint(number, ", which JSON cannot hold"))
		}
	case kind == reflect.String:
		if text := value.String(); !utf8.ValidString(text) && in.written() == string([]rune(text)) {
			return in.refuse("a string that is not valid UTF-8: use a []byte")
		}
	case kind == reflect.Slice || kind == reflect.Array:
		return in.visitElements(value, depth)
	case kind == reflect.Map:
		return in.visitMap(value, depth)
	case kind == reflect.Struct:
		return in.visitStruct(value, depth)
	}
	return nil
}

func (in *inspector) visitStruct(value reflect.Value, depth int) error {
	if !hidesContents(value) {
		return in.visitFields(value, depth)
	}
	if members, ok := in.written().(map[string]any); ok && len(members) == 0 {
		return in.refuse(fmt.Sprintf("a %s, which has no exported fields: convert it, or tag it `json:\"-\"`", value.Type()))
	}
	return nil
}

func (in *inspector) visitElements(value reflect.Value, depth int) error {
	if value.Type().Elem().Kind() == reflect.Uint8 {
		return nil
	}
	for i := range value.Len() {
		if err := in.visitPart(strconv.Itoa(i), value.Index(i), depth); err != nil {
			return err
		}
	}
	return nil
}

func (in *inspector) visitMap(value reflect.Value, depth int) error {
	for entry := value.MapRange(); entry.Next(); {
		key := keyText(entry.Key())
		if !utf8.ValidString(key) && in.written() != nil {
			return in.refuse("a map with a key that is not valid UTF-8")
		}
		if err := in.visitPart(key, entry.Value(), depth); err != nil {
			return err
		}
	}
	return nil
}

func (in *inspector) visitFields(value reflect.Value, depth int) (err error) {
	for i := 0; i < value.NumField() && err == nil; i++ {
		field, member := value.Type().Field(i), value.Field(i)
		tag := field.Tag.Get("json")
		name, _, _ := strings.Cut(tag, ",")
		embedsStruct := field.Anonymous && reflect.Indirect(member).Kind() == reflect.Struct
		switch {
		case tag == "-" || !field.IsExported() && !embedsStruct || isHandle(member):
		case name != "":
			err = in.visitPart(name, member, depth)
		case !embedsStruct:
			err = in.visitPart(field.Name, member, depth)
		case depth > maxDepth:
			err = in.visit(member, depth)
		default:
			err = in.visitFields(reflect.Indirect(member), depth+1)
		}
	}
	return err
}

// marshalsItself reports whether encoding/json calls a method of the value, which then chooses its own form.
func marshalsItself(value reflect.Value) bool {
	receiver := value.Type()
	if value.CanAddr() {
		receiver = reflect.PointerTo(receiver)
	}
	return receiver.Implements(jsonMarshalerType) || receiver.Implements(textMarshalerType)
}

// hidesContents reports whether a struct, such as an error or a big.Int, holds something but would be written as {}.
// The state of a lock is not content.
func hidesContents(value reflect.Value) bool {
	if value.Type().PkgPath() == "sync" && value.Type().Name() != "Map" {
		return false
	}
	for i := range value.NumField() {
		if field := value.Type().Field(i); field.IsExported() || field.Anonymous {
			return false
		}
	}
	return !value.IsZero()
}

// isHandle reports whether a field points to an opaque struct, such as a *log.Logger, which is not the document's data.
func isHandle(field reflect.Value) bool {
	return field.Kind() == reflect.Pointer && field.Elem().Kind() == reflect.Struct && hidesContents(field.Elem())
}

// keyText returns the name that encoding/json gives to a key. For an unsupported key, json.Marshal reports the error.
func keyText(key reflect.Value) string {
	switch {
	case key.Kind() == reflect.String:
		return key.String()
	case key.Type().Implements(textMarshalerType) && key.CanInterface():
		if marshaler, ok := key.Interface().(encoding.TextMarshaler); ok && (key.Kind() != reflect.Pointer || !key.IsNil()) {
			text, _ := marshaler.MarshalText()
			return string(text)
		}
	case key.CanInt():
		return strconv.FormatInt(key.Int(), 10)
	case key.CanUint():
		return strconv.FormatUint(key.Uint(), 10)
	}
	return ""
}
