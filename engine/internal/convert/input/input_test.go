package input

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
)

// read reads an input with the one key "x".
func read(t *testing.T, value any) Input {
	t.Helper()
	in, err := Read(map[string]any{"x": value})
	if err != nil {
		t.Fatal(err)
	}
	return in
}

func TestEquivalentInputValuesOfDifferentGoTypesGiveSameText(t *testing.T) {
	type colour string
	for want, values := range map[string][]any{
		"2":          {2, "2", int8(2), uint64(2), 2.0, json.Number("2"), []int{2}, []any{nil, "2", " "}},
		"0.1":        {0.1, float32(0.1)},
		"1000000000": {1e9},
		"false":      {false, "false", []bool{false}},
		"đỏ":         {colour("đỏ"), "đo\u0309"},
		"2026-03-02": {calendar.DateOf(2026, 3, 2)},
	} {
		for _, value := range values {
			if got := read(t, value).Text("x"); got != want {
				t.Errorf("%#v: got %q, want %q", value, got, want)
			}
		}
	}
}

func TestNilBlankOrEmptyInputValueIsTreatedAsNotGiven(t *testing.T) {
	for _, value := range []any{nil, "", " \n", []string(nil), []any{}, []any{"", nil}, time.Time{}, calendar.Date(0)} {
		if read(t, value).Has("x") {
			t.Errorf("%#v is present", value)
		}
	}
}

func TestUnreadableValueGivesFieldError(t *testing.T) {
	for _, value := range []any{
		map[string]any{}, []any{"a", []any{"b"}}, []byte("%PDF"), struct{}{}, new(2), math.NaN(), math.Inf(1),
		make([]string, maxElements+1),
	} {
		in := read(t, value)
		if !in.Has("x") || in["x"].FieldError(true).IsZero() {
			t.Errorf("%T has no fault", value)
		}
	}

	list := read(t, []string{"a", "b"})["x"]
	if list.FieldError(false).IsZero() || !list.FieldError(true).IsZero() {
		t.Error("a list must be faulty exactly where one value is due")
	}
}

func TestInputNumbersAndTimesAreFormattedAccordingToFieldType(t *testing.T) {
	earlyInHanoi := time.Date(2026, 3, 2, 1, 0, 0, 0, time.FixedZone("", 7*3600))
	for _, c := range []struct {
		value any
		as    procedure.Type
		want  string
	}{
		{json.Number("20.0"), procedure.Integer, "20"},
		{json.Number("2e2"), procedure.Money, "200"},
		{json.Number("-0.0"), procedure.Integer, "0"},
		{json.Number("9007199254740993"), procedure.Integer, "9007199254740993"},
		{json.Number("1e999999999"), procedure.Integer, "1e999999999"},
		{json.Number("2.50"), procedure.Decimal, "2.5"},
		{json.Number("2.50"), procedure.String, "2.50"},
		{"1.000", procedure.Integer, "1.000"}, // it may mean a thousand
		{earlyInHanoi, procedure.Date, "2026-03-02"},
		{earlyInHanoi, procedure.Instant, "2026-03-02T01:00:00+07:00"},
	} {
		if got := read(t, c.value)["x"].TextAs(c.as); got != c.want {
			t.Errorf("%v as %s: got %q, want %q", c.value, c.as, got, c.want)
		}
	}
}

func TestInputWithTooManyKeysOrOverlongKeyIsRejected(t *testing.T) {
	many := map[string]any{}
	for i := range maxKeys + 1 {
		many[strconv.Itoa(i)] = i
	}

	for _, raw := range []map[string]any{many, {strings.Repeat("k", maxKeyBytes+1): 1}} {
		if _, err := Read(raw); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("%d keys: got %v", len(raw), err)
		}
	}
}

// FuzzRead checks, for any JSON object, that no value is blank, and that the texts which were read are an input with
// the same texts.
func FuzzRead(f *testing.F) {
	f.Add(`{"reason": "mờ", "lacks": ["plan, form", "plan", ","], "floors": 2.0, "online": true}`)
	f.Add(`{"a": null, "b": [], "c": [[1]], "d": {"e": 1}, "f": [" ", 1e400], "": "e\u0301", "lacks": {}}`)

	f.Fuzz(func(t *testing.T, text string) {
		var raw map[string]any
		decoder := json.NewDecoder(bytes.NewBufferString(text))
		decoder.UseNumber()
		if err := decoder.Decode(&raw); err != nil {
			return
		}
		in, err := Read(raw)
		if err != nil {
			return
		}

		for key, value := range in {
			if slices.ContainsFunc(value.Texts, func(s string) bool { return strings.TrimSpace(s) == "" }) {
				t.Errorf("%q has a blank element: %q", key, value.Texts)
			}
			if len(value.TextAs(procedure.Decimal)) > len(value.Text())+330 { // no float64 has more digits
				t.Errorf("%q has grown", key)
			}
			if len(value.Texts) > maxElements { // only lacks can, when its texts are split
				continue
			}

			again, err := Read(map[string]any{key: value.Texts})
			if err != nil {
				t.Fatal(err)
			}
			if !slices.Equal(again[key].Texts, value.Texts) {
				t.Errorf("%q was read as %q, and then as %q", key, value.Texts, again[key].Texts)
			}
		}
	})
}
