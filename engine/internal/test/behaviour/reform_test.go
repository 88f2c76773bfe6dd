package behaviour

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// province gives the size of a reform in which wards merge: the number of wards before and after, and the number of
// open cases.
type province struct{ wards, into, cases int }

// provinceOf returns the size given in MOTCUA_REFORM, such as "500 120 200000". If that variable is not set, it returns
// p multiplied by MOTCUA_CRASH_ROUNDS/20, but at least p.
func provinceOf(t testing.TB, p province) province {
	more := max(1, roundsOf(t)/20)
	p = province{p.wards * more, p.into * more, p.cases * more}
	if s := os.Getenv("MOTCUA_REFORM"); s != "" {
		if _, err := fmt.Sscan(s, &p.wards, &p.into, &p.cases); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

func oldWard(i int) string { return fmt.Sprintf("xa-%03d", i) }

// before is the file of an old ward, with a desk and an office of its own people.
func (p province) before(i int) string {
	return strings.NewReplacer("district: ward", "district: "+oldWard(i), "an: [desk], binh: [desk]", fmt.Sprintf("an-%[1]d: [desk], binh-%[1]d: [desk]", i),
		"head: an", fmt.Sprintf("head: an-%d", i), "chi: [boss]", fmt.Sprintf("chi-%d: [boss]", i), "head: chi", fmt.Sprintf("head: chi-%d", i),
		"  office: {", fmt.Sprintf("  office-%d: {", i), "[office]", fmt.Sprintf("[office-%d]", i)).Replace(Ward)
}

// after returns the file of new ward j. It has the officers of all the wards that merge into it, in one desk and one
// office.
func (p province) after(j int) string {
	var continued, desk, boss, offices []string
	for i := j; i < p.wards; i += p.into {
		continued, offices = append(continued, oldWard(i)), append(offices, fmt.Sprintf("office-%d", i))
		desk, boss = append(desk, fmt.Sprintf("an-%d: [desk]", i)), append(boss, fmt.Sprintf("chi-%d: [boss]", i))
	}
	list := func(of []string) string { return strings.Join(of, ", ") }
	return strings.NewReplacer("district: ward", fmt.Sprintf("district: phuong-%03d\ncontinues: [%s]", j, list(continued)),
		"an: [desk], binh: [desk]", list(desk),
		"head: an", fmt.Sprintf("head: an-%d", j),
		"chi: [boss]", list(boss),
		"head: chi", fmt.Sprintf("head: chi-%d", j),
		"  office: {", fmt.Sprintf("  office: {succeeds: [%s], ", list(offices))).Replace(Ward)
}

// reformBegan is the real time at which the engine clocks of all processes showed Monday.
var reformBegan = func() time.Time {
	if nanos, err := strconv.ParseInt(os.Getenv(crashStart), 10, 64); err == nil {
		return time.Unix(0, nanos)
	}
	return time.Now()
}()

// engineOver opens an engine on a database. The kind parameter is a key of crashStores.
func engineOver(ctx context.Context, kind, db string, create bool) (*engine.Engine, store.Store, error) {
	s, err := crashStores[kind].open(ctx, db, create)
	if err != nil {
		return nil, nil, err
	}
	e, err := engine.Open(ctx, engine.Config{
		Store:       s,
		Procedures:  ProcedureFile,
		Calendars:   procedures.Calendar,
		SystemClock: func() time.Time { return Monday.Add(time.Since(reformBegan)) },
		Skew:        -1,
		Builtins:    engine.AllBuiltins(),
	})
	return e, s, err
}

// populate fills a new database with the old wards and their open cases, half of which an
// office holds.
func (p province) populate(t testing.TB, kind string) string {
	db := crashStores[kind].fresh(t)
	e, s, err := engineOver(t.Context(), kind, db, true)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i := range p.wards {
		CityOf(t, e, s).Load(p.before(i))
	}
	var all sync.WaitGroup
	for w := range 64 {
		all.Go(func() {
			for n := w; n < p.cases; n += 64 {
				i := n % p.wards
				o := PermitOpening("")
				o.Actor, o.At, o.Applicant = fmt.Sprintf("an-%d", i), time.Time{}, ""
				client := e.Operator().InDistrict(oldWard(i))
				a, err := client.OpenCase(t.Context(), o)
				if err == nil && n/p.wards%2 == 1 {
					_, err = client.Do(t.Context(), a.Case, engine.Command{Event: "pass", Actor: o.Actor})
				}
				if err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
	return db
}

// loadNewWards loads the files of all new wards, eight at a time.
func (p province) loadNewWards(ctx context.Context, e *engine.Engine) (moved int, err error) {
	var all sync.WaitGroup
	var mu sync.Mutex
	places := make(chan struct{}, 8)
	for j := range p.into {
		places <- struct{}{}
		all.Go(func() {
			defer func() { <-places }()
			l, failed := admin.For(e.Operator()).LoadDistricts(ctx, []source.File{DistrictFile(p.after(j))}, admin.LoadOptions{})
			mu.Lock()
			defer mu.Unlock()
			if failed != nil {
				err = failed
				return
			}
			moved += len(l.Districts[0].Reorganised)
		})
	}
	all.Wait()
	return moved, err
}

// reform is the main function of the process that is killed.
func reform(db string) error {
	var p province
	if _, err := fmt.Sscan(os.Getenv(crashReform), &p.wards, &p.into, &p.cases); err != nil {
		return err
	}
	e, s, err := engineOver(context.Background(), os.Getenv(crashStore), db, false)
	if err != nil {
		return err
	}
	fmt.Println("begun")
	if _, err = p.loadNewWards(context.Background(), e); err == nil {
		err = s.Close()
	}
	return err
}

// The wards of a province merge, and the process is killed at random moments. Once a load has run to its end, every
// case must exist once, have been moved once, and be assigned to the successor of its former unit.
func TestProvinceWideMergerSurvivesKill9(t *testing.T) {
	testenv.NeedFull(t)
	for kind := range crashStores {
		t.Run(kind, func(t *testing.T) { provinceOf(t, province{wards: 8, into: 2, cases: 160}).survives(t, kind) })
	}
}

func (p province) survives(t *testing.T, kind string) {
	db := p.populate(t, kind)
	killed := 0
	for lifetime := 20 * time.Millisecond; ; lifetime = lifetime * 3 / 2 {
		cmd := exec.CommandContext(t.Context(), os.Args[0])
		cmd.Env = append(os.Environ(),
			crashStore+"="+kind,
			crashDB+"="+db,
			crashReform+"="+fmt.Sprint(p.wards, p.into, p.cases),
			crashStart+"="+strconv.FormatInt(reformBegan.UnixNano(), 10),
		)
		cmd.Stderr = os.Stderr
		out, err := cmd.StdoutPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			t.Fatal(err)
		}
		testenv.WaitFor(t, "the child to begin the reform", func() { _, err = out.Read(make([]byte, 1)) })
		if err != nil {
			t.Fatal(err)
		}
		kill := time.AfterFunc(time.Duration(rand.Int64N(int64(lifetime))), func() { _ = cmd.Process.Kill() })
		err = cmd.Wait()
		if kill.Stop() && err != nil {
			t.Fatal(err)
		}
		if err == nil {
			break
		}
		killed++
	}
	t.Logf("killed %d times", killed)

	e, s, err := engineOver(t.Context(), kind, db, false)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c := CityOf(t, e, s)
	if moved, err := p.loadNewWards(t.Context(), e); err != nil || moved != 0 {
		t.Fatalf("once more: %d moved, %v", moved, err)
	}
	seen := map[string]bool{}
	for j := range p.into {
		for _, listed := range c.FindCases(fmt.Sprintf("phuong-%03d", j), view.Query{Open: true}) {
			v, moved := c.Row(listed.District, listed.ID), 0
			for _, entry := range c.Entries(v.District, v.ID) {
				if entry.Kind == journal.Recomputed || entry.Kind == journal.Reorganised {
					moved++
				}
			}
			if want := map[string]string{"check": "desk", "sign": "office"}[v.State]; v.Assignee.Unit != want || moved != 1 || seen[v.ID] {
				t.Fatalf("case %s of %s in %s: held by %s, moved %d times", v.ID, v.District, v.State, v.Assignee.Unit, moved)
			}
			seen[v.ID] = true
		}
	}
	if len(seen) != p.cases {
		t.Fatalf("%d cases of %d are there", len(seen), p.cases)
	}
	c.CheckAudit()
}

// BenchmarkReform merges the wards of a province with their cases open:
// MOTCUA_REFORM="500 120 200000" go test -bench Reform -benchtime 1x ./engine/internal/test/behaviour
func BenchmarkReform(b *testing.B) {
	p := provinceOf(b, province{wards: 50, into: 12, cases: 5000})
	for kind := range crashStores {
		b.Run(kind, func(b *testing.B) {
			for range b.N {
				b.StopTimer()
				e, s, err := engineOver(b.Context(), kind, p.populate(b, kind), false)
				if err != nil {
					b.Fatal(err)
				}
				b.StartTimer()
				if _, err := p.loadNewWards(b.Context(), e); err != nil {
					b.Fatal(err)
				}
				b.StopTimer()
				_ = s.Close()
			}
			b.ReportMetric(float64(p.cases*b.N)/b.Elapsed().Seconds(), "cases/s")
		})
	}
}
