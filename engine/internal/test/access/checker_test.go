package access

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// See [ward] for who is who.

// Each row lists all the callers who may perform an operation in the ward. The operator always may.
func TestWhoMayDoWhat(t *testing.T) {
	w := newTown(t)
	w.Load(wardLike("near", "north"))
	callers := map[string]snapshot.Scope{
		"clerk":         w.officer("binh"),
		"head":          w.officer("an"),
		"auditor":       w.officer("em"),
		"administrator": w.officer("gam"),
		"inspector":     w.officer("province:huong"),
		"stranger":      w.officer("province:khoa"),
		"namesake":      w.officer("near:binh"),
		"portal":        w.service(portal, "binh"),
		"worker":        w.service(worker, ""),
		"operator":      w.operator(),
	}
	for _, row := range []struct {
		op             auth.Operation
		about, allowed string
	}{
		{auth.OpProcedureShow, "", "clerk head auditor administrator inspector stranger namesake portal worker"},
		{auth.OpDistrictShow, "", "clerk head auditor administrator inspector portal"},
		{auth.OpCaseList, "", "clerk head auditor inspector portal worker"},
		{auth.OpCaseShow, "", "clerk head auditor inspector portal worker"},
		{auth.OpCaseOpen, "", "clerk head portal"},
		{auth.OpCaseDo, "", "clerk head portal worker"},
		{auth.OpReport, "", "clerk head auditor inspector"},
		{auth.OpAudit, "", "head auditor inspector"},
		{auth.OpAuditExport, "", "auditor inspector"},
		{auth.OpDistrictLoad, "", "administrator"},
		{auth.OpCaseMigrate, "", "administrator"},
		{auth.OpProcedurePublish, "", ""}, // Gam does not administer every district
		{auth.OpWorkList, "binh", "clerk head auditor inspector portal"},
		{auth.OpWorkList, "chi", "head auditor inspector"},  // works in a unit below An's
		{auth.OpWorkList, "dung", "head auditor inspector"}, // heads that unit
		{auth.OpWorkList, "hoa", "auditor inspector"},       // heads a unit beside An's
		{auth.OpTokenNew, "binh", "clerk"},
		{auth.OpTokenRevoke, "binh", "clerk administrator"},
		{auth.OpPasswordReset, "binh", "administrator"},
		{"an unknown operation", "", ""},
	} {
		for name, scope := range callers {
			want := errs.ErrDenied
			if name == "operator" || slices.Contains(strings.Fields(row.allowed), name) {
				want = nil
			}
			if err := w.checker(scope).Check(t.Context(), row.op, "ward", row.about); !errors.Is(err, want) {
				t.Errorf("the %s asks for %s about %q: %v, want %v", name, row.op, row.about, err, want)
			}
		}
	}
}

func TestCallerMustBeNamedAndServiceMayActOnlyAsItWasAllowed(t *testing.T) {
	w := newTown(t)
	trusted := portal
	trusted.ForHeads = true
	closedToWorkers := w.service(worker, "")
	closedToWorkers.AdmitsOutsiders = false

	for name, c := range map[string]struct {
		scope snapshot.Scope
		want  error
	}{
		"an officer without a district":         {w.officer(":binh"), errs.ErrUnauthenticated},
		"a district without an officer":         {w.officer(""), errs.ErrUnauthenticated},
		"a service without a name":              {w.service(view.Service{}, "binh"), errs.ErrUnauthenticated},
		"a portal for a clerk":                  {w.service(portal, "binh"), nil},
		"a portal for nobody":                   {w.service(portal, ""), errs.ErrDenied},
		"a portal for a head":                   {w.service(portal, "an"), errs.ErrDenied},
		"a trusted portal for a head":           {w.service(trusted, "dung"), nil},
		"a trusted portal for an auditor":       {w.service(trusted, "em"), errs.ErrDenied},
		"a worker":                              {w.service(worker, ""), nil},
		"a worker for a clerk":                  {w.service(worker, "binh"), errs.ErrDenied},
		"a worker that asks about the past":     {w.service(worker, "").Rewound(Monday), errs.ErrDenied},
		"a worker in a method for people alone": {closedToWorkers, errs.ErrDenied},
	} {
		if _, _, err := apicall.Begin(t.Context(), c.scope, apicall.Present); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

func TestOnlyCurrentOfficerOfKnownDistrictIsServing(t *testing.T) {
	w := newTown(t)
	for name, want := range map[string]error{"binh": nil, "nobody": errs.ErrDenied, "nowhere:binh": errs.ErrDenied} {
		ctx, call, err := apicall.Begin(t.Context(), w.officer(name), apicall.Present)
		Must(t, err)
		if err := call.Rights.CheckServing(ctx); !errors.Is(err, want) {
			t.Errorf("%s: CheckServing = %v, want %v", name, err, want)
		}
	}
}

func TestOperationOnAllDistrictsNeedsPermissionInEach(t *testing.T) {
	w := newTown(t)
	for name, want := range map[string]error{
		"province:huong": nil, "province:khoa": errs.ErrDenied, "em": errs.ErrDenied,
	} {
		if err := w.checker(w.officer(name)).Check(t.Context(), auth.OpAudit, "", ""); !errors.Is(err, want) {
			t.Errorf("%s audits all districts: %v, want %v", name, err, want)
		}
	}
}

// Em also audits the district "near", which Gam does not administer.
func TestAdministratorCannotTakeOverLoginThatHasPowersElsewhere(t *testing.T) {
	w := newTown(t)
	w.Load(Replaced(hamlet("near"), "roles: {}", `roles: {auditor: ["ward:control"]}`+"\nprovince: north"))
	for op, want := range map[auth.Operation]error{
		auth.OpPasswordReset: errs.ErrDenied, auth.OpDistrictErase: errs.ErrDenied, auth.OpTokenRevoke: nil,
	} {
		if err := w.checker(w.officer("gam")).Check(t.Context(), op, "ward", "em"); !errors.Is(err, want) {
			t.Errorf("%s for Em: %v, want %v", op, err, want)
		}
	}
}

func TestReportOnMergedDistrictCoversTheDistrictsOfItsDate(t *testing.T) {
	w := newTown(t)
	nextHour := func() time.Time {
		now, err := w.Now(t.Context())
		Must(t, err)
		Must(t, w.Advance(t.Context(), now.Add(time.Hour)))
		return now.Add(time.Minute)
	}
	w.Load(hamlet("west"))
	w.Load(hamlet("hill"))
	separate := nextHour()
	w.Load(hamlet("east") + "continues: [west]\n")
	renamed := nextHour()
	w.Load(hamlet("city") + "continues: [hill, east]\n")
	merged := nextHour()

	for at, want := range map[time.Time]string{separate: "hill west", renamed: "east hill", merged: "city"} {
		got, err := w.checker(w.operator().ConfinedTo("city").Rewound(at)).DistrictsToReport(t.Context())
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("as of %v, the report covers %v, %v; want %s", at, got, err, want)
		}
	}
}

func TestOperatorWhoMustChooseDistrictIsShownTheFirstFive(t *testing.T) {
	w := town{City: AnotherNode(t, memory.New(memory.Config{Virtual: true}), nil)}
	Must(t, w.Advance(t.Context(), Monday))
	w.Load(hamlet("a") + "title: Hill\n")
	for _, c := range []struct{ added, want string }{
		{"b", "(a: Hill, b)"},
		{"c", "(a: Hill, b, c)"},
		{"d", "(a: Hill, b, c, d)"},
		{"e", "(a: Hill, b, c, d, e)"},
		{"f", "(a: Hill, b, c, d, e, …)"},
	} {
		w.Load(hamlet(c.added))
		_, err := w.checker(w.operator()).OneDistrict(t.Context())
		if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "there are several districts "+c.want) {
			t.Errorf("OneDistrict = %v, want the choice %s", err, c.want)
		}
	}
}
