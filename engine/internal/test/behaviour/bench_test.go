package behaviour

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

// BenchmarkDo executes commands on a store in memory, to measure the engine without a
// database. `motcua-lab bench` measures it with one.
func BenchmarkDo(b *testing.B) {
	for _, callers := range []int{1, 16, 256} {
		b.Run(fmt.Sprint(callers), func(b *testing.B) {
			c := NewCity(b, memory.New(memory.Config{}), nil)
			cases := make([]string, 1024)
			for i := range cases {
				o := PermitOpening("")
				o.At = time.Time{}
				a, err := c.OpenCase(b.Context(), o)
				if err != nil {
					b.Fatal(err)
				}
				cases[i] = a.Case
			}
			b.ReportAllocs()
			b.ResetTimer()
			var all sync.WaitGroup
			for w := range callers {
				all.Go(func() {
					for n := w; n < b.N; n += callers {
						event := engine.Claim
						if n/len(cases)%2 == 1 {
							event = engine.Release
						}
						if _, err := c.Do(b.Context(), cases[n%len(cases)], engine.Command{Event: event, Actor: "an"}); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			all.Wait()
		})
	}
}

// BenchmarkReadConfigLogs makes a new engine read the configuration logs of 100 copies of a sample ward. It reports the
// time and the retained memory per ward.
func BenchmarkReadConfigLogs(b *testing.B) {
	const wards = 100
	sample, err := procedures.District("phuong-hoan-kiem")
	Must(b, err)
	config := engine.Config{Store: memory.New(memory.Config{}), Procedures: procedures.Load, Calendars: procedures.Calendar}
	c := OpenCity(b, config)
	for i := range wards {
		file := DistrictFile(strings.ReplaceAll(string(sample), "phuong-hoan-kiem", fmt.Sprint("ward-", i)))
		_, err := admin.For(c.Operator()).LoadDistricts(b.Context(), []source.File{file}, admin.LoadOptions{})
		Must(b, err)
	}
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	for b.Loop() {
		c = OpenCity(b, config)
		Must(b, ErrOf(signin.ReadOfficers(b.Context(), c.Engine, "")))
	}
	with := heap()
	runtime.KeepAlive(c)
	b.ReportMetric((with-heap())/wards, "kept-B/ward")
	b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N)/wards, "µs/ward")
	runtime.KeepAlive(config)
}
