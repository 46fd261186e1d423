package phantomdb

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// instantLayout is the form of JavaScript's Date.toISOString. Its fixed width makes instants sort as strings.
const instantLayout = "2006-01-02T15:04:05.000Z"

// maxDepth ends the inspection of a value that contains itself.
const maxDepth = 10000

var (
	timeType          = reflect.TypeFor[time.Time]()
	jsonMarshalerType = reflect.TypeFor[json.Marshaler]()
	textMarshalerType = reflect.TypeFor[encoding.TextMarshaler]()
)

// marshal is [json.Marshal], but writes each time.Time in instantLayout, and fails for values that JSON would change.
// encoding/json has no hook for a type, so this finds the instants by reflection and replaces them in its output.
func marshal(value any) ([]byte, error) {
	var inspection inspector
	if err := inspection.visit(reflect.ValueOf(value), 0); err != nil {
		return nil, err
	}
	text, err := json.Marshal(value)
	if err != nil || len(inspection.instants) == 0 {
		return text, err
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var tree any
	if err := decoder.Decode(&tree); err != nil {
		return nil, err
	}
	for _, instant := range inspection.instants {
		tree = replaceInstant(tree, instant.path, instant.value)
	}
	return json.Marshal(tree)
}

// replaceInstant leaves the node unchanged if encoding/json has omitted the field, or preferred another of its name.
func replaceInstant(node any, path []string, value time.Time) any {
	if len(path) == 0 {
		if text, ok := node.(string); ok && text == value.Format(time.RFC3339Nano) {
			return value.UTC().Format(instantLayout)
		}
		return node
	}
	switch container := node.(type) {
	case map[string]any:
		if member, ok := container[path[0]]; ok {
			container[path[0]] = replaceInstant(member, path[1:], value)
		}
	case []any:
		if i, err := strconv.Atoi(path[0]); err == nil && i >= 0 && i < len(container) {
			container[i] = replaceInstant(container[i], path[1:], value)
		}
	}
	return node
}

type locatedInstant struct {
	path  []string
	value time.Time
}

// inspector visits the parts of one value that encoding/json writes. path leads to the current part.
type inspector struct {
	path     []string
	instants []locatedInstant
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
		return errors.New("phantomdb: the document contains itself, or is nested too deeply")
	case kind == reflect.Invalid:
	case kind == reflect.Pointer || kind == reflect.Interface:
		return in.visit(value.Elem(), depth+1)
	case kind == reflect.Struct && value.Type() == timeType && value.CanInterface():
		return in.visitInstant(value.Interface().(time.Time))
	case marshalsItself(value):
	case kind == reflect.Float32 || kind == reflect.Float64:
		if number := value.Float(); math.IsNaN(number) || math.IsInf(number, 0) {
			return in.refuse(fmt.Sprint(number, ", which JSON cannot hold"))
		}
	case kind == reflect.String:
		if !utf8.ValidString(value.String()) {
			return in.refuse("a string that is not valid UTF-8: use a []byte")
		}
	case kind == reflect.Slice || kind == reflect.Array:
		return in.visitElements(value, depth)
	case kind == reflect.Map:
		return in.visitMap(value, depth)
	case kind == reflect.Struct:
		if hidesContents(value) {
			return in.refuse(fmt.Sprintf("a %s, which has no exported fields: convert it, or tag it `json:\"-\"`", value.Type()))
		}
		return in.visitFields(value, depth)
	}
	return nil
}

func (in *inspector) visitInstant(value time.Time) error {
	if year := value.UTC().Year(); year < 0 || year > 9999 {
		return in.refuse("a time outside the years 0 to 9999, which would sort wrongly")
	}
	in.instants = append(in.instants, locatedInstant{slices.Clone(in.path), value})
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
		if !utf8.ValidString(key) {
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
		case tag == "-" || !field.IsExported() && !embedsStruct:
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
func hidesContents(value reflect.Value) bool {
	for i := range value.NumField() {
		if field := value.Type().Field(i); field.IsExported() || field.Anonymous {
			return false
		}
	}
	return !value.IsZero()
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
