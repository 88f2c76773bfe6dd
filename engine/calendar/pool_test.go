package calendar

import (
	"reflect"
	"strings"
	"testing"
)

func TestPoolSharesLookupTablesOnlyBetweenCalendarsThatDifferJustInName(t *testing.T) {
	const text = `{"name":"a","edition":"1","title":{"vi":"L","en":"C"},"offset":"+07:00","from":"2026-01-01","to":"2026-12-31",` +
		`"sessions":[{"days":"mon-fri","hours":["08:00-12:00"]}]}`
	first, err := new(Pool).Read(text)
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
		var pool Pool
		first, _ := pool.Read(text)
		got, err := pool.Read(changed)
		want, wantErr := new(Pool).Read(changed)
		if !reflect.DeepEqual(got, want) || (err == nil) != (wantErr == nil) {
			t.Errorf("%s: got %+v, %v; want %+v, %v", c.new, got, err, want, wantErr)
		} else if err == nil && (&got.rank[0] == &first.rank[0]) != c.isShared {
			t.Errorf("%s: want shared = %t", c.new, c.isShared)
		}
	}
}
