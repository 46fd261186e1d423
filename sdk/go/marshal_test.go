package phantomdb

import (
	"encoding/json"
	"errors"
	"log"
	"math"
	"math/big"
	"strings"
	"sync"
	"testing"
	"time"
)

type account struct {
	Hash   string
	Score  float64
	Reason error
}

type chain struct{ *chain }

type order struct {
	sync.Mutex
	account
	Hash    *struct{} `json:",omitempty"`
	Score   string
	Reason  string
	Guard   sync.RWMutex
	Log     *log.Logger
	Tags    map[string]struct{}
	Paid    time.Time
	Ignored float64 `json:"-"`
	Total   json.Number
	Count   *big.Int
	Chain   *chain
	hidden  error
}

var instant = time.Date(2026, 3, 1, 13, 0, 0, 123999999, time.FixedZone("", 3600))

func TestDocumentsKeepTheFormOfEncodingJSON(t *testing.T) {
	value := &order{
		account: account{"\xff", math.NaN(), errors.New("x")}, Log: log.Default(), Tags: map[string]struct{}{"a": {}},
		Paid: instant, Ignored: math.NaN(), Total: "1.10", Count: big.NewInt(3), Chain: &chain{}, hidden: errors.New("x"),
	}
	value.Lock()
	defer value.Unlock()
	value.Guard.RLock()
	defer value.Guard.RUnlock()
	value.Chain.chain = value.Chain
	wanted := `{"Score":"","Reason":"","Guard":{},"Log":{},"Tags":{"a":{}},"Paid":"2026-03-01T13:00:00.123999999+01:00",` +
		`"Total":1.10,"Count":3,"Chain":{}}`
	if text, err := marshal(value); err != nil || string(text) != wanted {
		t.Fatalf("got %s, %v; wanted %s", text, err, wanted)
	}
}

func TestTimestampsHaveTheSharedForm(t *testing.T) {
	text, err := marshal(map[Timestamp]Timestamp{{instant}: {instant}})
	if err != nil || string(text) != `{"2026-03-01T12:00:00.123Z":"2026-03-01T12:00:00.123Z"}` {
		t.Fatalf("got %s, %v", text, err)
	}
	var read Timestamp
	if err := json.Unmarshal([]byte(`"2026-03-01T13:00:00.123999999+01:00"`), &read); err != nil || !read.Equal(instant) {
		t.Errorf("read %v, %v", read, err)
	}
	if text, err := marshal(Timestamp{time.Date(9999, 12, 31, 23, 0, 0, 0, time.FixedZone("", -7200))}); err == nil {
		t.Errorf("the year 10000 became %s", text)
	}
}

func TestValuesThatJSONWouldChangeAreRefused(t *testing.T) {
	type day time.Time
	for _, value := range []any{math.NaN(), float32(math.Inf(1)), "caf\xe9", M{"\xff": 1}, errors.New("x"), *big.NewInt(5), day(instant)} {
		if _, err := marshal(M{"a": []any{0, value}}); err == nil || !strings.Contains(err.Error(), `"a.1" is `) {
			t.Errorf("%#v: the error is %v", value, err)
		}
	}
}

func TestCyclesAreRefused(t *testing.T) {
	document := M{}
	document["self"] = document
	if _, err := marshal(document); !errors.Is(err, errTooDeep) {
		t.Errorf("the error is %v", err)
	}
}
