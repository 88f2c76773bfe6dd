package admin_test

import (
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// catalogueOf publishes the given number of procedures, renamed copies of the shipped
// ones, and loads the given number of districts that run the first of them.
func catalogueOf(b *testing.B, s engine.Config, published, runs, districts int) *engine.Engine {
	b.Helper()
	renamed := regexp.MustCompile(`(?m)^procedure: .*$`)
	ward, err := procedures.District("xa-dong-anh")
	if err != nil {
		b.Fatal(err)
	}
	head, _, _ := strings.Cut(string(ward), "\nprocedures:")
	head += "\nprocedures:\n"
	var files []source.File
	for names := procedures.Names(); len(files) < published; {
		at := len(files)
		text, err := procedures.Load(names[at%len(names)])
		if err != nil {
			b.Fatal(err)
		}
		name := fmt.Sprintf("%s-%d", names[at%len(names)], at/len(names))
		files = append(files, source.File{Name: name, Text: renamed.ReplaceAll(text, []byte("procedure: "+name)), Beside: procedures.Load})
		if at < runs {
			head += "  " + name + ": {}\n"
		}
	}
	e, err := engine.Open(b.Context(), s)
	if err != nil {
		b.Fatal(err)
	}
	if _, err := admin.For(e.Operator()).Publish(b.Context(), files...); err != nil {
		b.Fatal(err)
	}
	var loading sync.WaitGroup
	callers := runtime.GOMAXPROCS(0)
	for first := range callers {
		loading.Go(func() {
			for i := first; i < districts; i += callers {
				name := fmt.Sprintf("xa-%d", i)
				f := DistrictFile(strings.Replace(head, "district: xa-dong-anh", "district: "+name, 1))
				if _, err := admin.For(e.Operator()).LoadDistricts(b.Context(), []source.File{f}, admin.LoadOptions{}); err != nil {
					b.Error(err)
				}
			}
		})
	}
	loading.Wait()
	return e
}

// A province has 500 districts that run 100 procedures each. The benchmark loads it into
// an empty store, reads it from a new node, and opens cases with this catalogue and with
// that of one district.
func BenchmarkProvince(b *testing.B) {
	config := func() engine.Config {
		return engine.Config{Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar}
	}
	held := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc) / 1e6
	}
	large := config()
	var e *engine.Engine
	b.Run("load", func(b *testing.B) {
		before := held()
		for b.Loop() {
			large = config()
			e = catalogueOf(b, large, 100, 100, 500)
		}
		b.ReportMetric(held()-before, "MB")
	})
	b.Run("read", func(b *testing.B) {
		for b.Loop() {
			next, err := engine.Open(b.Context(), large)
			if err != nil {
				b.Fatal(err)
			}
			if all, err := next.Operator().Procedures(b.Context()); err != nil || len(all.Procedures) < 100 || len(all.Procedures[0].Districts) != 500 {
				b.Fatalf("Procedures = %d procedures, %v; want at least 100, the first in 500 districts", len(all.Procedures), err)
			}
		}
	})
	open := func(e *engine.Engine) func(*testing.B) {
		return func(b *testing.B) {
			at, _ := e.Now(b.Context())
			if at.Before(Monday) {
				at = Monday
			}
			for b.Loop() {
				at = at.Add(10 * time.Second) // a day has 9,999 numbers
				_, err := e.Operator().InDistrict("xa-0").OpenCase(b.Context(), engine.Opening{Procedure: "certified-copy-0", Command: engine.Command{
					Actor: "kieu", At: at,
					Input: map[string]any{"requester": "A", "copies": "2", "original": ScanID, "copy": ScanID},
				}})
				if err != nil {
					b.Fatal(err)
				}
			}
		}
	}
	b.Run("open beside 100x500", open(e))
	b.Run("open beside what ships", open(catalogueOf(b, config(), len(procedures.Names()), len(procedures.Names()), 1)))
	b.Run("diff", func(b *testing.B) {
		var two [2]view.Procedure
		for i, name := range []string{"land-transfer-0", "house-construction-permit-0"} {
			p, err := e.Operator().Procedure(b.Context(), name, 0)
			if err != nil {
				b.Fatal(err)
			}
			two[i] = p
		}
		for b.Loop() {
			if d := render.NewProcedureDiff(two[0], two[1], i18n.EN); len(d.Differences) == 0 {
				b.Fatal("they are the same")
			}
		}
	})
}

// A province publishes 2,000 procedures, and each of its 120 wards runs 400. The benchmark asks an engine
// that has read nothing yet, as the command line does.
func BenchmarkCatalogue(b *testing.B) {
	config := engine.Config{Store: memory.New(memory.Config{}), Calendars: procedures.Calendar}
	catalogueOf(b, config, 2000, 400, 120)
	for name, ask := range map[string]func(*engine.Client) (any, error){
		"list":     func(c *engine.Client) (any, error) { return c.Procedures(b.Context()) },
		"coverage": func(c *engine.Client) (any, error) { return admin.For(c).Coverage(b.Context()) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				doc, err := ask(OpenCity(b, config).InDistrict(""))
				Must(b, err)
				render.TextOf(doc, i18n.VI)
			}
		})
	}
}

// The caller may reuse its buffer when Publish returns, as the HTTP server does. The race
// detector notices a goroutine that still reads it.
func TestPublishStopsReadingCallersBufferAtOnceWhenItReturns(t *testing.T) {
	c := VirtualCity(t)
	for i := range 20 {
		text := fmt.Appendf(nil, "procedure: faulty-%d\n", i)
		files := []source.File{{Name: "a.yaml", Text: text}, {Name: "b.yaml", Text: text}}
		if _, err := admin.For(c.Client).Publish(t.Context(), files...); !errors.Is(err, errs.ErrInvalid) {
			t.Fatal(err)
		}
		copy(text, "overwritten")
	}
}
