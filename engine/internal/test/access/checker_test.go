package access

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// See [ward] for who is who.

// Each row lists all the callers who may perform an operation in the ward. The operator always may.
func TestWhoMayDoWhat(t *testing.T) {
	w := newTown(t)
	w.Load(wardLike("near", "north"))
	callers := map[string]*engine.Client{
		"clerk":         w.client("binh"),
		"head":          w.client("an"),
		"auditor":       w.client("em"),
		"administrator": w.client("gam"),
		"inspector":     w.client("province:huong"),
		"stranger":      w.client("province:khoa"),
		"namesake":      w.client("near:binh"),
		"portal":        w.serviceClient(portal, "binh"),
		"operator":      w.Operator(),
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
		answers := map[string]error{
			// Can is closed to workers, so ask the Checker that the methods for workers use.
			"worker": w.checker(w.service(worker, "")).Check(t.Context(), row.op, "ward", row.about),
		}
		for name, client := range callers {
			answers[name] = client.InDistrict("ward").Can(t.Context(), row.op, row.about)
		}
		for name, err := range answers {
			want := errs.ErrDenied
			if name == "operator" || slices.Contains(strings.Fields(row.allowed), name) {
				want = nil
			}
			if !errors.Is(err, want) {
				t.Errorf("the %s asks for %s about %q: %v, want %v", name, row.op, row.about, err, want)
			}
		}
	}
}

func TestCallerMustBeNamedAndServiceMayActOnlyAsItWasAllowed(t *testing.T) {
	w := newTown(t)
	trusted := portal
	trusted.ForHeads = true

	for name, c := range map[string]struct {
		client *engine.Client
		want   error
	}{
		"an officer without a district":     {w.client(":binh"), errs.ErrUnauthenticated},
		"a district without an officer":     {w.client(""), errs.ErrUnauthenticated},
		"a service without a name":          {w.serviceClient(view.Service{}, "binh"), errs.ErrUnauthenticated},
		"a portal for a clerk":              {w.serviceClient(portal, "binh"), nil},
		"a portal for nobody":               {w.serviceClient(portal, ""), errs.ErrDenied},
		"a portal for a head":               {w.serviceClient(portal, "an"), errs.ErrDenied},
		"a trusted portal for a head":       {w.serviceClient(trusted, "dung"), nil},
		"a trusted portal for an auditor":   {w.serviceClient(trusted, "em"), errs.ErrDenied},
		"a worker":                          {w.serviceClient(worker, ""), nil},
		"a worker for a clerk":              {w.serviceClient(worker, "binh"), errs.ErrDenied},
		"a worker that asks about the past": {w.serviceClient(worker, "").At(Monday), errs.ErrDenied},
	} {
		if _, err := c.client.Cases(t.Context(), view.Query{Task: "registry"}); !errors.Is(err, c.want) {
			t.Errorf("%s lists the cases: %v, want %v", name, err, c.want)
		}
	}
	if err := w.serviceClient(worker, "").Can(t.Context(), auth.OpCaseList, ""); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("a worker calls Can, which is only for people: %v, want ErrDenied", err)
	}
}

func TestOnlyOfficerOfKnownDistrictIsToldThatCaseIsNotFound(t *testing.T) {
	w := newTown(t)
	for name, want := range map[string]error{
		"binh": errs.ErrNotFound, "nobody": errs.ErrDenied, "nowhere:binh": errs.ErrDenied,
	} {
		if _, err := w.client(name).Case(t.Context(), "no-such-case"); !errors.Is(err, want) {
			t.Errorf("%s asks for a missing case: %v, want %v", name, err, want)
		}
	}
}

// Huong audits both the province and the ward, Khoa only the province, and Em only the ward.
func TestOperationOnAllDistrictsNeedsPermissionInEach(t *testing.T) {
	w := newTown(t)
	for name, want := range map[string]error{
		"province:huong": nil, "province:khoa": errs.ErrDenied, "em": errs.ErrDenied,
	} {
		if err := w.client(name).InDistrict("").Can(t.Context(), auth.OpAudit, ""); !errors.Is(err, want) {
			t.Errorf("%s audits all districts: %v, want %v", name, err, want)
		}
	}
}

func TestAdministratorCannotTakeOverLoginThatHasPowersElsewhere(t *testing.T) {
	w := newTown(t)
	gam := w.client("gam").InDistrict("ward")
	Must(t, gam.Can(t.Context(), auth.OpPasswordReset, "em"))
	Must(t, gam.Can(t.Context(), auth.OpDistrictErase, "em"))

	// Em now also audits the district "near", which Gam does not administer.
	w.Load(Replaced(hamlet("near"), "roles: {}", `roles: {auditor: ["ward:control"]}`+"\nprovince: north"))
	for op, want := range map[auth.Operation]error{
		auth.OpPasswordReset: errs.ErrDenied, auth.OpDistrictErase: errs.ErrDenied, auth.OpTokenRevoke: nil,
	} {
		if err := gam.Can(t.Context(), op, "em"); !errors.Is(err, want) {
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
