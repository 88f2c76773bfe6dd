package behaviour

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// spreadStore is a store that acts as if its districts were on different machines.
type spreadStore struct{ *storetest.Faulty }

func (spreadStore) MixesDistricts() bool { return false }

// wardNamed returns the file of another ward, which consults nobody and lets the auditor of the first
// ward audit it.
func wardNamed(name string) string {
	return strings.NewReplacer("district: ward", "district: "+name, `police: ["police:hq"]`, `police: [desk]`+"\n  auditor: [\"ward:office\"]").Replace(Ward)
}

// spreadCity has the ward, the police whom it consults, and the wards "east" and "west".
func spreadCity(t *testing.T) (*City, spreadStore) {
	time.Sleep(time.Until(Monday))
	s := spreadStore{storetest.NewFaulty(memory.New(memory.Config{}))}
	c := OpenCity(t, engine.Config{Store: s, Procedures: ProcedureFile, Calendars: procedures.Calendar})
	c.Load(strings.Replace(Ward, "{chi: [boss]}", "{chi: [boss], em: [auditor]}", 1))
	c.Load(strings.Replace(Police, "roles: {", `roles: {auditor: ["ward:office"], `, 1))
	c.Load(wardNamed("east"))
	c.Load(wardNamed("west"))
	time.Sleep(time.Second) // a configuration record takes effect only after its timestamp
	return c, s
}

// clerkWorks does what a clerk of a ward does all day, and returns the case that it opens.
func clerkWorks(t *testing.T, e *engine.Engine, district string) string {
	t.Helper()
	ctx, clerk := t.Context(), e.As(view.Identity{District: district, Officer: "an"})
	sessions, err := signin.New(e, signin.Config{})
	Must(t, err)
	_, _, err = sessions.StartSession(ctx, district, "an")
	Must(t, err)
	o := PermitOpening("")
	o.At = time.Time{}
	opened, err := clerk.OpenCase(ctx, o)
	Must(t, err)
	_, err = clerk.Do(ctx, opened.Number, engine.Command{Event: "claim"})
	Must(t, err)
	_, err = clerk.Case(ctx, opened.Case)
	Must(t, err)
	if _, err = clerk.Case(ctx, "no-such-case"); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("%s: an unknown case: %v", district, err)
	}
	for _, q := range []view.Query{{}, {Mine: "an"}, {Text: "tran thi"}} {
		found, err := clerk.InDistrict("").Cases(ctx, q)
		if err != nil || found.AsOf.Missing != nil || !slices.ContainsFunc(found.Cases, func(c view.ListedCase) bool { return c.ID == opened.Case }) {
			t.Errorf("%s: Cases(%+v) = %+v, %v; want the new case and no district missing", district, q, found, err)
		}
	}
	_, err = clerk.InDistrict("").Districts(ctx)
	Must(t, err)
	_, err = report.For(clerk).Report(ctx, report.ReportQuery{})
	Must(t, err)
	_, err = report.For(clerk.InDistrict("")).Overview(ctx, report.OverviewQuery{})
	Must(t, err)
	return opened.Case
}

func TestClerkRequestsQueryOnlyTheirOwnWard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := spreadCity(t)
		defer StartRun(t, c.Engine)()
		time.Sleep(1500 * time.Millisecond) // between two rounds
		s.Inject(storetest.Fault{})
		clerkWorks(t, c.Engine, "east")
		if got := s.Asked(); !slices.Equal(got, []string{"east"}) {
			t.Errorf("the store was asked about %q", got)
		}
	})
}

// The police are down, and so is every call across districts.
func TestClerksKeepWorkingInHealthyDistrictsWhileOneDistrictIsDown(t *testing.T) {
	for _, diag := range []storetest.Fault{{District: "police"}, {District: "police", Hang: true}} {
		for _, isNewNode := range []bool{false, true} {
			t.Run(fmt.Sprintf("hangs=%t/new node=%t", diag.Hang, isNewNode), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c, s := spreadCity(t)
					ctx := t.Context()
					answered, waiting := c.OpenNow(), c.OpenNow()
					_, err := c.Do(ctx, answered, engine.Command{Event: "consult", Actor: "an"})
					Must(t, errors.Join(err, c.RunOnce(ctx)))
					early := clerkWorks(t, c.Engine, "west")
					due := c.Row("west", early).StepTimer.Due
					time.Sleep(time.Until(due) - time.Minute)
					if s.Inject(diag); isNewNode {
						c = OpenCity(t, engine.Config{Store: s})
						_, err := c.Now(ctx) // check the clock now: that takes a mutex, on which synctest cannot wait
						Must(t, err)
					}
					defer StartRun(t, c.Engine)()
					time.Sleep(5 * time.Second)

					if h, err := c.Health(ctx); err != nil || !slices.Equal(h.Missing, []string{"police"}) || h.Failures == 0 {
						t.Errorf("health: %+v, %v", h, err)
					}
					if p, err := admin.Progress(ctx, c.Engine); err != nil || !slices.Equal(p.Missing, []string{"police"}) || len(p.Positions) != 3 {
						t.Errorf("progress: %+v, %v", p, err)
					}
					start := time.Now()
					_, err = c.Do(ctx, waiting, engine.Command{Event: "consult", Actor: "an"}) // a message that cannot arrive
					Must(t, err)
					clerkWorks(t, c.Engine, "east")
					clerkWorks(t, c.Engine, "west")
					for _, id := range []string{answered, waiting} {
						if doc, err := c.Case(ctx, id); err != nil || len(doc.Children) != 1 || len(doc.AsOf.Missing) != 1 {
							t.Errorf("a case with a child at the police: %+v, %v", doc.AsOf, err)
						}
					}
					if doc, err := c.Cases(ctx, view.Query{}); err != nil || len(doc.Cases) != 2 || len(doc.AsOf.Missing) != 1 {
						t.Errorf("their list: %+v, %v", doc, err)
					}
					_, err = c.District(ctx)
					Must(t, err)
					if took := time.Since(start); took > 0 {
						t.Errorf("work in the other wards waited for %s", took)
					}

					if titles, err := c.DistrictTitles(ctx); err != nil || len(titles) != 3 {
						t.Errorf("the wards to sign in to: %v, %v", titles, err)
					}
					namesWhatItLacks(t, c.Operator())
					namesWhatItLacks(t, c.As(view.Identity{District: "ward", Officer: "em"}).InDistrict(""))
					_, err = c.Operator().Resolve(ctx, errs.NounCase, engine.Scope{}, "0002")
					if !errors.Is(err, errs.ErrUnavailable) || !strings.Contains(err.Error(), "police") {
						t.Errorf("the end of a number, which may be the police's too: %v", err)
					}
					short, cancel := context.WithTimeout(ctx, time.Second)
					defer cancel()
					if _, err := c.InDistrict("police").Cases(short, view.Query{}); !errors.Is(err, errs.ErrUnavailable) {
						t.Errorf("the police's own list: %v", err)
					}

					time.Sleep(time.Until(due) + time.Second)
					if got := EntryKinds(c.Entries("west", early)); !strings.HasSuffix(got, "expired") {
						t.Errorf("a second after its due: %s", got)
					}

					s.Inject(storetest.Fault{})
					time.Sleep(15 * time.Second)
					if doc, err := report.For(c.Operator()).Overview(ctx, report.OverviewQuery{}); err != nil || doc.Missing != nil || len(doc.Districts) != 4 {
						t.Errorf("when the police are back: %+v, %v", doc.Missing, err)
					}
					if n := len(c.Rows("police")); n != 2 {
						t.Errorf("%d children at the police", n)
					}
					time.Sleep(time.Minute) // for the calls that still hang
				})
			})
		}
	}
}

// namesWhatItLacks checks that queries over all districts still answer within a second while the police are down, and
// report the police as missing.
func namesWhatItLacks(t *testing.T, c *engine.Client) {
	t.Helper()
	ctx, start := t.Context(), time.Now()
	check := func(doc any, missing view.Missing, wards int, err error) {
		t.Helper()
		if err != nil || len(missing) != 1 || missing[0].District != "police" || wards < 2 {
			t.Errorf("%T: %d wards, lacks %v, %v", doc, wards, missing, err)
		} else if text, _ := render.TextOf(doc, i18n.EN); !strings.Contains(text, "Incomplete: the data of police cannot be read") {
			t.Errorf("text of %T:\n%s\nwant it to say that the data of police cannot be read", doc, text)
		}
		if took := time.Since(start); took > time.Second {
			t.Errorf("%T took %s", doc, took)
		}
		start = time.Now()
	}
	overview, err := report.For(c).Overview(ctx, report.OverviewQuery{})
	check(overview, overview.Missing, len(overview.Districts), err)
	east, err := report.For(c.InDistrict("east")).Overview(ctx, report.OverviewQuery{})
	if err != nil || east.Missing != nil {
		t.Errorf("the overview of the east lacks %v, %v", east.Missing, err)
	}
	start = time.Now()
	list, err := c.Cases(ctx, view.Query{})
	check(list, list.AsOf.Missing, len(list.AsOf.Positions), err)
	report, err := report.For(c).Report(ctx, report.ReportQuery{})
	check(report, report.AsOf.Missing, len(report.Districts), err)
	districts, err := c.Districts(ctx)
	check(districts, districts.AsOf.Missing, len(districts.Districts), err)
	coverage, err := admin.For(c).Coverage(ctx)
	Must(t, err)
	if first := coverage.Exceptions[0]; first.Kind != admin.ExceptionBehind || !slices.Equal(first.Districts, []string{"police"}) {
		t.Errorf("the first exception is %+v, want that the police are behind", first)
	}
}

// lockedStore is a store in which the writes of some districts hang, as under a lock, while they
// can be read.
type lockedStore struct {
	store.Store
	isLocked func(district string) bool
}

func (s lockedStore) MixesDistricts() bool { return false }

func (s lockedStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if s.isLocked(changes[0].Row.District) {
		time.Sleep(10 * time.Second)
		return nil, fmt.Errorf("%w: locked", store.ErrUnavailable)
	}
	return s.Store.Commit(ctx, changes)
}

// The number of locked districts exceeds the number that the scheduler works on at a time. The ward also asks one
// locked district for an opinion.
func TestTimersFireWhileOtherWardsAreLocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := spreadCity(t)
		for i := range 10 {
			c.Load(wardNamed(fmt.Sprint("locked-", i)))
			time.Sleep(time.Millisecond)
			clerkWorks(t, c.Engine, fmt.Sprint("locked-", i))
		}
		time.Sleep(4 * time.Second)
		id, asking := c.OpenNow(), c.OpenNow()
		due := c.Row("ward", id).StepTimer.Due
		time.Sleep(time.Until(due) - 8*time.Second)
		isLocked := func(district string) bool { return district == "police" || strings.HasPrefix(district, "locked-") }
		locked := OpenCity(t, engine.Config{Store: lockedStore{s, isLocked}})
		stop := StartRun(t, locked.Engine)
		_, err := locked.Do(t.Context(), asking, engine.Command{Event: "consult", Actor: "an"})
		Must(t, err)
		// The timers of the locked wards fall due at the same time. Those wards may occupy all of the scheduler's
		// workers, but only for a second.
		time.Sleep(time.Until(due) + time.Second + 100*time.Millisecond)
		if got := EntryKinds(c.Entries("ward", id)); got != "opened expired" {
			t.Errorf("a second after its due: %s", got)
		}
		stop()
		time.Sleep(time.Minute) // for the commits that still hang
	})
}

func TestChildCaseCanBeReadAndAnsweredWhileParentsDistrictIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := spreadCity(t)
		asked, err := c.Do(t.Context(), c.OpenNow(), engine.Command{Event: "consult", Actor: "an"})
		Must(t, errors.Join(err, c.RunOnce(t.Context())))
		s.Inject(storetest.Fault{District: "ward"})
		expert := c.As(view.Identity{District: "police", Officer: "dung"})
		if doc, err := expert.Case(t.Context(), asked.Number+".1"); err != nil || len(doc.AsOf.Missing) != 1 {
			t.Errorf("Case of the child is as of %+v, %v; want one district missing", doc.AsOf, err)
		}
		_, err = expert.Do(t.Context(), asked.Number+".1", engine.Command{Event: "agree"})
		Must(t, err)
	})
}

func TestParentCaseOmitsTimeBreakdownOfChildWhoseDistrictIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := spreadCity(t)
		id := c.OpenNow()
		_, err := c.Do(t.Context(), id, engine.Command{Event: "consult", Actor: "an"})
		Must(t, errors.Join(err, c.RunOnce(t.Context())))
		time.Sleep(time.Hour)
		if c.CaseOf("ward", id).Children[0].Breakdown == nil {
			t.Fatal("the request has no account while its district answers")
		}

		s.Inject(storetest.Fault{District: "police"})
		doc, err := c.Case(t.Context(), id)
		Must(t, err)
		if breakdown := doc.Children[0].Breakdown; breakdown != nil {
			t.Errorf("the request has %+v", breakdown)
		}
		if notes := strings.Join(doc.Breakdown.Notes, " "); !strings.Contains(notes, "some overruns may be missing") {
			t.Errorf("the account says %q", notes)
		}
		if missing := doc.AsOf.Missing; len(missing) != 1 || missing[0].District != "police" {
			t.Errorf("missing: %+v", missing)
		}
	})
}

func TestReportTotalsExcludeCasesOfUnreachableDistrict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := spreadCity(t)
		c.OpenNow()
		Must(t, c.RunOnce(t.Context()))
		want := func(districts int, open int64) {
			t.Helper()
			if got, err := report.Totals(t.Context(), c.Engine); err != nil || got.Districts != districts || got.Open != open {
				t.Errorf("want %d districts with %d open cases, got %+v, %v", districts, open, got, err)
			}
		}
		want(4, 1)
		s.Inject(storetest.Fault{District: "ward"})
		want(3, 0)
	})
}
