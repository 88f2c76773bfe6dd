package behaviour

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// nation is a store with the wards "ward-0" and so on. In each, An is a clerk who signs in as "an-0" and
// so on, and Chi is the administrator. The auditor Em of ward-0 also audits ward-1.
type nation struct {
	*storetest.Faulty
	t     *testing.T
	wards int
}

func nationWard(i int) string {
	text := strings.NewReplacer(
		"district: ward", fmt.Sprintf("district: ward-%d\ntitle: Xã số %[1]d | Ward number %[1]d", i),
		`police: ["police:hq"]`, "police: [desk]\n  administrator: [office]",
		"an: [desk]", fmt.Sprintf("an: {login: an-%d, email: an@ward.example, roles: [desk]}", i),
		"chi: [boss]", "chi: [boss, administrator], em: [auditor]", "permit: {version: 1}", "permit: {}",
	).Replace(Ward)
	if i == 1 {
		text = Replaced(text, "roles:\n", "roles:\n  auditor: [\"ward-0:office\"]\n")
	}
	return text
}

func newNation(t *testing.T, wards int) *nation {
	c := &nation{storetest.NewFaulty(memory.New(memory.Config{Virtual: true})), t, wards}
	loader := c.newNode(nil)
	for i := range wards {
		loader.Load(nationWard(i))
	}
	Must(t, loader.Advance(t.Context(), Monday))
	return c
}

// newNode opens an engine that has read nothing yet. mail may be nil.
func (c *nation) newNode(mail notification.Sender) *City {
	return OpenCity(c.t, engine.Config{
		Store:      c,
		Procedures: ProcedureFile,
		Calendars:  procedures.Calendar,
		Plugins:    []engine.Plugin{notification.New(notification.Config{Mail: mail})},
		Language:   "vi",
	})
}

// count returns the calls of the store that some work makes, by method.
func (c *nation) count(work func()) map[string]int {
	c.Inject(storetest.Fault{})
	work()
	calls := map[string]int{}
	for _, method := range c.Calls() {
		calls[method]++
	}
	return calls
}

func TestDatabaseCostOfFirstRequestAfterStartupIsIndependentOfDistrictCount(t *testing.T) {
	ctx := t.Context()
	clerk := func(n *City) *engine.Client { return n.AsOfficer("ward-0", "an").InDistrict("") }
	administrator := func(n *City) *engine.Client { return n.AsOfficer("ward-0", "chi").InDistrict("") }
	refused := func(err, kind error) error {
		if errors.Is(err, kind) {
			return nil
		}
		return fmt.Errorf("got %v, want %w", err, kind)
	}
	requests := map[string]func(n *City) error{
		"catalogue": func(n *City) error { return ErrOf(clerk(n).Procedures(ctx)) },
		"coverage":  func(n *City) error { return ErrOf(admin.For(clerk(n)).Coverage(ctx)) },
		"coverage of the past": func(n *City) error {
			return ErrOf(admin.For(clerk(n).At(Monday.Add(-time.Hour))).Coverage(ctx))
		},
		"administrator's coverage": func(n *City) error { return ErrOf(admin.For(administrator(n)).Coverage(ctx)) },
		"administrator's wards":    func(n *City) error { return ErrOf(administrator(n).Districts(ctx)) },
		"auditor's cases": func(n *City) error {
			return ErrOf(n.AsOfficer("ward-0", "em").InDistrict("").Cases(ctx, view.Query{}))
		},
		"right to reset": func(n *City) error {
			return n.AsOfficer("ward-0", "chi").InDistrict("ward-0").Can(ctx, auth.OpPasswordReset, "chi")
		},
		"ward by its title": func(n *City) error {
			return ErrOf(clerk(n).Resolve(ctx, errs.NounDistrict, engine.Scope{}, "Xã số 17"))
		},
		"child of another ward's case": func(n *City) error {
			return refused(ErrOf(clerk(n).Case(ctx, "ward-7-260302-0001.1")), errs.ErrNotFound)
		},
		"receipt": func(n *City) error {
			return refused(ErrOf(applicant.WithReceipt(ctx, n.Engine, "ward-7-260302-0001", "BCDFGHJK")), errs.ErrUnauthenticated)
		},
		"sign-in without a ward": func(n *City) error {
			sessions, err := signin.New(n.Engine, signin.Config{})
			Must(t, err)
			who, err := sessions.FindByLogin(ctx, "", "an-7")
			if who.District != "ward-7" {
				t.Errorf("an-7 is %+v", who)
			}
			return err
		},
		"another ward's login": func(n *City) error {
			return refused(ErrOf(n.TryLoad(Replaced(nationWard(0), "an-0", "an-7"), admin.LoadOptions{By: "chi"})), errs.ErrInvalid)
		},
		"adoption for all": func(n *City) error {
			return ErrOf(admin.For(administrator(n)).Adopt(ctx, admin.Adoption{Procedure: "permit", DryRun: true}))
		},
		"totals": func(n *City) error { return ErrOf(report.Totals(ctx, n.Engine)) },
	}
	few, many := newNation(t, 20), newNation(t, 40)
	for name, request := range requests {
		cost := func(c *nation) map[string]int {
			n := c.newNode(nil)
			return c.count(func() {
				if err := request(n); err != nil {
					t.Errorf("request %q = %v, want no error", name, err)
				}
			})
		}
		if a, b := cost(few), cost(many); !maps.Equal(a, b) {
			t.Errorf("%s: %v among %d wards, %v among %d", name, a, few.wards, b, many.wards)
		}
	}
	notifications := func(c *nation) map[string]int {
		n := c.newNode(new(Outbox))
		return c.count(func() { Must(t, n.RunOnce(ctx)) })
	}
	if a, b := notifications(few), notifications(many); !maps.Equal(a, b) {
		t.Errorf("the notifications of wards without cases: %v among few, %v among many", a, b)
	}
}

func TestLoadingWardQueriesNoOtherWard(t *testing.T) {
	c := newNation(t, 2)
	n := c.newNode(nil)
	n.Load(nationWard(2)) // a node's first load looks for plans
	c.count(func() { n.Load(nationWard(3)) })
	if asked := c.Asked(); !slices.Equal(asked, []string{"*", "ward-3"}) {
		t.Errorf("the store was asked about %q", asked)
	}
}

func TestDistrictListsAndLoginLookupStayCorrectIfDistrictMetadataIsStaleOrMissing(t *testing.T) {
	c, ctx := newNation(t, 20), t.Context()
	Must(t, ErrOf(c.newNode(nil).InDistrict("ward-2").OpenCase(ctx, PermitOpening(""))))
	old, err := c.Item(ctx, kv.Metadata.Kind(), "ward-2", "")
	Must(t, err)
	c.newNode(nil).Load(Replaced(Replaced(nationWard(2), "roles:\n", "roles:\n  auditor: [\"ward-0:office\"]\n"), "an-2", "moved"))
	type answers struct {
		coverage admin.Coverage
		audited  []string
		signsIn  view.Identity
	}
	ask := func() (a answers) {
		n := c.newNode(nil)
		a.coverage, err = admin.For(n.AsOfficer("ward-0", "em")).Coverage(ctx)
		Must(t, err)
		wards, err := n.AsOfficer("ward-0", "em").InDistrict("").Districts(ctx)
		Must(t, err)
		for _, d := range wards.Districts {
			a.audited = append(a.audited, d.District)
		}
		sessions, err := signin.New(n.Engine, signin.Config{})
		Must(t, err)
		a.signsIn, err = sessions.FindByLogin(ctx, "", "moved")
		Must(t, err)
		return a
	}
	want := ask()
	if !slices.Equal(want.audited, []string{"ward-0", "ward-1", "ward-2"}) || want.signsIn.District != "ward-2" || len(want.coverage.Titles) != 20 {
		t.Fatalf("answers with current metadata = %+v, want ward-0 to ward-2 audited, a sign-in at ward-2 and 20 districts", want)
	}
	for name, value := range map[string][]byte{"behind": old, "missing": nil, "unreadable": []byte("{")} {
		Must(t, c.PutItems(ctx, "ward-2", []store.Item{{Kind: kv.Metadata.Kind(), Value: value}}))
		if got := ask(); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
		if doc, err := audit.For(c.newNode(nil).InDistrict("ward-2")).Audit(ctx, "", audit.ClientOptions{}); err != nil || !doc.Audit.OK {
			t.Errorf("%s: the audit: %+v, %v", name, doc, err)
		}
	}
}

func TestAuditDetectsDistrictMetadataThatDiffersFromConfigLog(t *testing.T) {
	c, ctx := newNation(t, 2), t.Context()
	value, err := c.Item(ctx, kv.Metadata.Kind(), "ward-1", "")
	Must(t, err)
	// An audit compares these fields with the configuration log. If a code change makes an existing log give a
	// different or an additional value, kv.Metadata needs a new kind.
	const stored = `{"district":"ward-1","title":{"vi":"Xã số 1","en":"Ward number 1"},` +
		`"position":11,"began":"1970-01-01T00:00:00.000001Z","changed_at":"1970-01-01T00:00:00.000001Z",` +
		`"listed_since":"1970-01-01T00:00:00.000001Z",` +
		`"decided_until":"2026-12-31T17:00:00Z","codes":["ward-1"],"overseers":{"auditor":["ward-0:office"]},"bound":["ward-0"],` +
		`"runs":[{"n":"permit","v":1}],"login_marks":"84S/eZQ5kPk="}`
	if string(value) != stored {
		t.Errorf("the metadata is %s", value)
	}
	for old, altered := range map[string]string{
		"ward-0:office": "ward-0:desk",                      // an auditor
		`"v":1`:         `"v":1,"s":5`,                      // when it began to run a procedure
		"84S/":          "AAAA",                             // a login
		"Xã số 1":       "Xã số 2",                          // the title
		`"codes":`:      `"continued_by":"ward-0","codes":`, // hides it at sign-in
	} {
		Must(t, c.PutItems(ctx, "ward-1", []store.Item{{Kind: kv.Metadata.Kind(), Value: []byte(Replaced(string(value), old, altered))}}))
		doc, err := audit.For(c.newNode(nil).InDistrict("ward-1")).Audit(ctx, "", audit.ClientOptions{})
		if err != nil || !strings.Contains(doc.Audit.Verdict.EN, "metadata") {
			t.Errorf("Audit with %s planted says %q, %v; want it to name the metadata", altered, doc.Audit.Verdict.EN, err)
		}
	}
}

// The database is rolled back, and a configuration record is lost. The record that begins the new epoch then takes the
// same position in the log.
func TestMetadataOfConfigChangeLostInDatabaseRestoreIsNotStored(t *testing.T) {
	ctx, s := t.Context(), &SwappedStore{Store: VirtualCity(t).Store}
	c, earlier := AnotherNode(t, s, nil), VirtualCity(t)
	changed := Replaced(Ward, "binh: [desk]", "em: [desk]")
	c.Load(changed)
	secret, err := s.Secret(ctx, "ward")
	Must(t, errors.Join(err, earlier.Store.SetSecret(ctx, "ward", secret), earlier.Advance(ctx, Monday.Add(time.Second))))
	s.Store = earlier.Store
	c.Load(changed) // the node has not noticed yet
	Must(t, ErrOf(backup.BeginEpoch(ctx, earlier.Engine, "ward")))
	Must(t, earlier.RunOnce(ctx))
	earlier.CheckAudit()
}

func TestMetadataKeepsNothingOfAnErasedLogin(t *testing.T) {
	c, ctx := newNation(t, 1), t.Context()
	Must(t, admin.For(c.newNode(nil).InDistrict("ward-0")).EraseOfficer(ctx, "an"))
	var meta configlog.Metadata
	value, _ := c.Item(ctx, kv.Metadata.Kind(), "ward-0", "")
	if json.Unmarshal(value, &meta) == nil && meta.Logins != nil && meta.MayHaveLogin("an-0", false) {
		t.Errorf("the metadata is %s", value)
	}
}

func TestIdleWardStillGetsAlertsAndMorningNotifications(t *testing.T) {
	c, ctx, mail := newNation(t, 20), t.Context(), new(Outbox)
	n := c.newNode(mail)
	Must(t, n.RunOnce(ctx))
	o := PermitOpening("")
	o.At = time.Time{}
	Must(t, ErrOf(n.InDistrict("ward-3").OpenCase(ctx, o)))
	n.Load(Replaced(nationWard(4), "an-4", "other"))
	Must(t, n.Advance(ctx, Monday.Add(10*time.Minute)))
	if got := mail.Take(); len(got) != 1 || got[0].District != "ward-4" {
		t.Errorf("want only the alert of a new login, and no morning notification at midday: %+v", got)
	}
	Must(t, n.Advance(ctx, Monday.Add(24*time.Hour)))
	if got := mail.Take(); len(got) != 1 || got[0].District != "ward-3" {
		t.Errorf("want the morning notification of the ward with a case: %+v", got)
	}
}
