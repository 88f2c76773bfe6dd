package admin_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// Hill and lake are in one province, and shore is in none. Each has an administrator called Son.
const (
	hill = `language: 1
district: hill
title: Xã Tân An | Tan An commune
code: H7.1
province: highlands
calendar: vietnam
units:
  office: {title: Văn phòng | Office, officers: {son: [administrator]}}
  watch: {title: Thanh tra | Inspectors, officers: {thu: [auditor]}}
roles: {}
procedures: {}
`
	lake = `language: 1
district: lake
title: Xã Hồ | Lake commune
code: H7.2
province: highlands
calendar: vietnam
units:
  office: {title: Văn phòng | Office, officers: {son: [administrator]}}
roles: {}
procedures: {}
`
	shore = `language: 1
district: shore
title: Xã Bờ | Shore commune
calendar: vietnam
units:
  office: {title: Văn phòng | Office, officers: {son: [administrator]}}
roles: {}
procedures: {}
`
)

func newNeighbours(t *testing.T) *City {
	c := VirtualCity(t)
	for _, file := range []string{hill, lake, shore} {
		c.Load(file)
	}
	Must(t, c.Advance(t.Context(), Monday))
	return c
}

// loadOwn has the administrator of a district load its file.
func loadOwn(c *City, district, file string, opts admin.LoadOptions) (admin.Effect, error) {
	return admin.For(c.AsOfficer(district, "son")).LoadDistricts(c.T.Context(), []source.File{DistrictFile(file)}, opts)
}

func TestAdministratorCannotChangeCrossDistrictSettings(t *testing.T) {
	delegating := func(file, binding string) string { return Replaced(file, "roles: {}", "roles: {"+binding+"}") }
	for name, x := range map[string]struct{ district, file, want string }{
		"joining a province":     {"shore", shore + "province: highlands\n", "the key province"},
		"leaving a province":     {"lake", Replaced(lake, "province: highlands\n", ""), "the key province"},
		"another's code":         {"shore", shore + "code: H7.1\n", "office code"},
		"its code, respelt":      {"shore", shore + "code: H.71\n", "office code"},
		"another's id as a code": {"shore", shore + "code: WARD\n", "office code"},
		"a neighbour's title":    {"lake", Replaced(lake, "Xã Hồ", "xã  TÂN AN."), "has the title"},
		"a stranger's auditors":  {"shore", delegating(shore, `auditor: ["hill:watch"]`), "only the operator"},
		"its administrators":     {"shore", delegating(shore, `administrator: [office, "hill:office"]`), "only the operator"},
		"a neighbour's auditors": {"lake", delegating(lake, `auditor: ["hill:watch"]`), "only the operator"},
		"an unborn district":     {"shore", delegating(shore, `auditor: ["unborn:watch"]`), "only the operator"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newNeighbours(t)
			for _, opts := range []admin.LoadOptions{{}, {DryRun: true}, {On: April}} {
				_, err := loadOwn(c, x.district, x.file, opts)
				if !errors.Is(err, errs.ErrDenied) || !strings.Contains(err.Error(), x.want) {
					t.Errorf("with %+v: %v", opts, err)
				}
			}

			// The operator may do it, and the district can still change the rest of its file afterwards.
			c.Load(x.file)
			Must(t, ErrOf(loadOwn(c, x.district, Replaced(x.file, "| Office", "| Main office"), admin.LoadOptions{})))
		})
	}
}

func TestAdministratorIsDeniedMergerThatChangesDistrictsProvinceOrClassification(t *testing.T) {
	// The island has the shore's administrator as its own, and no officer whose id could clash in a merger.
	const island = `language: 1
district: island
calendar: vietnam
units:
  office: {title: Văn phòng | Office}
roles: {administrator: ["shore:office"]}
procedures: {}
`
	for key, line := range map[string]string{"the key province": "province: highlands\n", "the key classes": "classes: [remote]\n"} {
		c := newNeighbours(t)
		c.Load(island + line)

		_, err := loadOwn(c, "shore", shore+"continues: [island]\n", admin.LoadOptions{})
		if !errors.Is(err, errs.ErrDenied) || !strings.Contains(err.Error(), key) {
			t.Errorf("a merger that changes %s: %v", key, err)
		}
	}
}

func TestDistrictTitleMustBeUniqueOnlyWithinProvince(t *testing.T) {
	c := newNeighbours(t)
	Must(t, ErrOf(loadOwn(c, "shore", Replaced(shore, "Xã Bờ", "Xã Tân An"), admin.LoadOptions{})))
	Must(t, ErrOf(loadOwn(c, "lake", Replaced(lake, "Xã Hồ", "Xã Tân Ân"), admin.LoadOptions{})))
}

func TestCrossDistrictAuditorKeepsAccessAfterEitherDistrictMerges(t *testing.T) {
	audited := Replaced(lake, "roles: {}", `roles: {auditor: ["hill:watch"]}`)
	peak := Replaced(hill, "district: hill", "district: peak\ncontinues: [hill]")
	bay := Replaced(audited, "district: lake", "district: bay\ncontinues: [lake]")

	for name, x := range map[string]struct {
		mergers                 []string
		auditing, file, audited string // the two districts after the mergers, and the file of the first
	}{
		"of the auditors": {[]string{peak}, "peak", peak, "lake"},
		"of the audited":  {[]string{bay}, "hill", hill, "bay"},
		"of both":         {[]string{peak, bay}, "peak", peak, "bay"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newNeighbours(t)
			c.Load(audited)
			for _, merger := range x.mergers {
				c.Load(merger)
			}
			Must(t, c.AsOfficer(x.auditing, "thu").InDistrict(x.audited).Can(t.Context(), auth.OpAudit, ""))

			_, err := loadOwn(c, x.auditing, Replaced(x.file, "thu:", "van:"), admin.LoadOptions{})
			if !errors.Is(err, errs.ErrDenied) {
				t.Errorf("replacing the auditor: %v, want it denied", err)
			}
			c.CheckAudit()
		})
	}
}

func TestUnknownUnitWarningListsUnitsOfOtherDistrictOnlyIfThatDistrictAcceptsOurCases(t *testing.T) {
	c := newNeighbours(t)
	asking := Replaced(Ward, "police:hq", "hill:typo")
	auditedByTypo := Replaced(shore, "roles: {}", `roles: {auditor: ["hill:typo"]}`)
	for file, want := range map[string]string{asking: "does not accept cases from this district", auditedByTypo: "has no unit “typo”"} {
		if got := strings.Join(c.Load(file).Warnings, "\n"); !strings.Contains(got, want) || strings.Contains(got, "watch") {
			t.Errorf("without consent: %s", got)
		}
	}

	c.Load(hill + "answers: [ward]\n")
	wantText(t, strings.Join(c.Load(asking).Warnings, "\n"), "its units are: office, watch")
}

func TestAPreviewCountsNoConfidentialCaseForAnAdministrator(t *testing.T) {
	c := CityRunning(t, ProcedureTexts["permit"]+"confidential: true\n")
	c.MustDo(c.Open("").Case, "withdraw", "an", tuesday)
	closed := Replaced(StaffedWard, "units:", PowerCut)
	for _, opts := range []admin.LoadOptions{{DryRun: true}, {On: April}} {
		result, err := admin.For(c.AsOfficer("ward", "gam")).LoadDistricts(t.Context(), []source.File{DistrictFile(closed)}, opts)
		Must(t, err)
		if n := result.Districts[0].ConfidentialNoLongerLate; n != 0 {
			t.Errorf("with %+v: %d counted", opts, n)
		}
	}
}

func TestChildCaseOpensInAnotherDistrictOnlyOnceThatDistrictConsents(t *testing.T) {
	for name, consent := range map[string][]string{
		"by name":                 {Police},
		"the ward joins it later": {Replaced(Police, "answers: [ward]", "province: highlands"), Ward + "province: highlands\n"},
	} {
		t.Run(name, func(t *testing.T) {
			c := VirtualCity(t)
			c.Load(Replaced(Police, "answers: [ward]\n", ""))
			parent := c.Open("").Case
			c.MustDo(parent, "consult", "an", Monday.Add(time.Hour))

			// Each file is loaded on a day of its own, and only the last completes the consent.
			var consented time.Time
			for day, file := range consent {
				consented = Monday.AddDate(0, 0, day+1)
				Must(t, c.Advance(t.Context(), consented))
				if rows := c.Rows("police"); len(rows) != 0 {
					t.Fatalf("%d cases without consent", len(rows))
				}
				c.Load(file)
			}
			Must(t, c.Advance(t.Context(), consented.Add(time.Hour)))

			child := c.Row("police", c.Row("ward", parent).Children[0].ID)
			if waited := child.Opened.Sub(consented); waited < 0 || waited > time.Millisecond {
				t.Errorf("opened at %s, and the consent is of %s", child.Opened, consented)
			}
			c.CheckAudit()
		})
	}
}

// marketStall has one step at the tax office, and asks the fire police for an opinion.
const marketStall = `language: 1
procedure: stall
version: 1
title: Sạp chợ | Market stall
legal: {basis: [Quy chế chợ]}
roles: {desk: Một cửa | Desk, tax: Thuế | Tax office, police: Công an | Police}
open: {title: Nộp | Apply, by: desk, to: assess}
states:
  assess:
    at: tax
    owner: desk
    duty: Tính phí | Assess the fee
    within: 2 working days
    transitions:
      assessed: {title: Đã tính | Assessed, to: consult}
  consult:
    owner: desk
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 5 working days
    opens: {fire: {at: police, within: 3 working days}}
    transitions:
      answered: {title: Đã có ý kiến | Answered, after: all children, to: sign}
  sign: {owner: desk, duty: Ký | Sign, within: 1 working day, transitions: {grant: {title: Cấp | Grant, to: granted}}}
  granted: {title: Đã cấp | Granted, outcome: done}
`

func TestAdoptingProcedureSucceedsAndListsExternalOfficeRolesNotMappedToAnyUnit(t *testing.T) {
	c := VirtualCity(t)
	files := []source.File{{Name: "stall.yaml", Text: []byte(marketStall)}}
	rollout, err := admin.For(c.Operator().InLanguage(i18n.EN)).Adopt(t.Context(), admin.Adoption{Files: files, Districts: []string{"ward"}})
	Must(t, err)

	want := []admin.UnboundRole{{Role: "tax", Title: "Tax office", IsOffice: true}}
	if rollout.Districts[0].Status != admin.EffectChanged || !slices.Equal(rollout.Unbound, want) {
		t.Errorf("Adopt = %+v, want it adopted with %+v", rollout, want)
	}
}
