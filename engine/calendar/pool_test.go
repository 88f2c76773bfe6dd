package calendar_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
)

func TestPoolSharesLookupTablesOnlyBetweenCalendarsThatDifferJustInName(t *testing.T) {
	const text = `{"name":"a","edition":"1","title":{"vi":"L","en":"C"},"offset":"+07:00","from":"2026-01-01","to":"2026-12-31",` +
		`"sessions":[{"days":"mon-fri","hours":["08:00-12:00"]}]}`
	first, err := new(calendar.Pool).Read(text)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		old, new string
		isShared bool
	}{
		{`"name":"a"`, `"name":"a+xã"`, true},
		{`"name":"a"`, `"name":"\u0062"`, false},
		{`"name":"a"`, `"name":"b","provisional":[2026]`, false},
		{`"name":"a"`, `"name":"no spaces"`, false},
		{`12:00`, `11:00`, false},
	} {
		changed := strings.Replace(first.JSON(), c.old, c.new, 1)
		var pool calendar.Pool
		first, _ := pool.Read(text)
		got, err := pool.Read(changed)
		want, wantErr := new(calendar.Pool).Read(changed)
		if !reflect.DeepEqual(got, want) || (err == nil) != (wantErr == nil) {
			t.Errorf("%s: got %+v, %v; want %+v, %v", c.new, got, err, want, wantErr)
		} else if err == nil && (tableOf(got) == tableOf(first)) != c.isShared {
			t.Errorf("%s: want shared = %t", c.new, c.isShared)
		}
	}
}

// tableOf returns the address of the largest lookup table of c. Sharing shows in no result.
func tableOf(c *calendar.Calendar) uintptr {
	return reflect.ValueOf(c).Elem().FieldByName("rank").Pointer()
}
