package phantomdb

import (
	"encoding/json"
	"errors"
	"math"
	"math/big"
	"strings"
	"testing"
	"time"
)

type audit struct {
	Created time.Time `json:"created"`
	Note    time.Time
}

type ownForm struct{ time.Time }

type order struct {
	*audit
	Note    string
	Paid    *time.Time        `json:"paid,omitempty"`
	Shipped time.Time         `json:"shipped,omitzero"`
	Steps   map[int]time.Time `json:"steps"`
	Own     ownForm           `json:"own"`
	Ignored float64           `json:"-"`
	Total   json.Number       `json:"total"`
	Count   *big.Int          `json:"count"`
	hidden  error
}

func TestInstantsAreRewrittenAndNothingElse(t *testing.T) {
	at := time.Date(2026, 3, 1, 13, 0, 0, 123999999, time.FixedZone("", 3600))
	const local, utc = "2026-03-01T13:00:00.123999999+01:00", "2026-03-01T12:00:00.123Z"
	value := order{
		audit: &audit{Created: at, Note: at.Add(time.Hour)}, Note: local, Paid: &at, Steps: map[int]time.Time{7: at},
		Own: ownForm{at}, Ignored: math.NaN(), Total: "12345678901234567890.10", Count: big.NewInt(3), hidden: errors.New("x"),
	}
	text, err := marshal([]any{value, M{"$in": [1]any{at}}, at})
	wanted := `[{"Note":"LOCAL","count":3,"created":"UTC","own":"LOCAL","paid":"UTC","steps":{"7":"UTC"},` +
		`"total":12345678901234567890.10},{"$in":["UTC"]},"UTC"]`
	if wanted = strings.NewReplacer("LOCAL", local, "UTC", utc).Replace(wanted); err != nil || string(text) != wanted {
		t.Fatalf("got %s, %v; wanted %s", text, err, wanted)
	}
}

func TestValuesThatJSONWouldChangeAreRefused(t *testing.T) {
	tooLate := time.Date(9999, 12, 31, 23, 0, 0, 0, time.FixedZone("", -7200))
	for _, value := range []any{math.NaN(), float32(math.Inf(1)), "caf\xe9", M{"\xff": 1}, errors.New("x"), *big.NewInt(5), tooLate} {
		if _, err := marshal(M{"a": []any{0, value}}); err == nil || !strings.Contains(err.Error(), `"a.1" is `) {
			t.Errorf("%#v: the error is %v", value, err)
		}
	}
}

func TestCyclesAreRefused(t *testing.T) {
	type link struct{ *link }
	document, chain := M{}, &link{}
	document["self"], chain.link = document, chain
	for _, value := range []any{document, chain} {
		if _, err := marshal(value); err == nil || !strings.Contains(err.Error(), "contains itself") {
			t.Errorf("%T: the error is %v", value, err)
		}
	}
}
