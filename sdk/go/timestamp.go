package phantomdb

import (
	"errors"
	"strconv"
	"time"
)

// Timestamp is an instant that documents and filters hold in the form that all SDKs share, 2026-03-01T12:00:00.123Z.
// Its fixed width makes instants sort and compare correctly. Finer digits are cut off. It reads any RFC 3339 text.
type Timestamp struct{ time.Time }

// AppendText appends the shared form. It fails outside the years 0 to 9999, where that would sort wrongly.
func (t Timestamp) AppendText(text []byte) ([]byte, error) {
	utc := t.UTC()
	if utc.Year() < 0 || utc.Year() > 9999 {
		return nil, errors.New("phantomdb: a time outside the years 0 to 9999 would sort wrongly")
	}
	return utc.AppendFormat(text, "2006-01-02T15:04:05.000Z"), nil
}

// MarshalText returns the shared form.
func (t Timestamp) MarshalText() ([]byte, error) { return t.AppendText(nil) }

// MarshalJSON returns the shared form as a JSON string.
func (t Timestamp) MarshalJSON() ([]byte, error) {
	text, err := t.MarshalText()
	if err != nil {
		return nil, err
	}
	return strconv.AppendQuote(nil, string(text)), nil
}
