package signin_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// newOfficeWithTasks returns an office whose leaflets are first scanned and then printed by programs.
func newOfficeWithTasks(t *testing.T) *office {
	text := replaced(replaced(leaflet, "to: look}", "to: scan}"), "states:\n", `states:
  scan:
    owner: clerk
    duty: Quét | Scan
    task: scan
    within: 1 working day
    transitions:
      scanned: {title: Đã quét | Scanned, by: program, to: print}
      unread: {title: Không đọc được | Unreadable, after: expiry, to: look}
  print:
    owner: clerk
    duty: In | Print
    task: print
    within: 1 working day
    transitions:
      printed: {title: Đã in | Printed, by: program, to: look}
      skip: {title: Bỏ | Skip, after: expiry, to: look}
`)
	o := officeOver(t, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}),
		Procedures: func(string) ([]byte, error) { return []byte(text), nil },
	})
	must(t, o.engine.Advance(t.Context(), monday))
	o.load(province)
	o.load(wardIn("ward", "north"))
	return o
}

func TestServiceNeedsSomethingToDoAndProceduresUnlessItServesOnlyApplicants(t *testing.T) {
	o := newOfficeWithTasks(t)
	const noProcedures, onlyApplicants = "name the procedures", "can only let a service act on behalf of applicants"
	leaflets, scan := []string{"leaflet"}, []string{"scan"}
	for name, c := range map[string]struct {
		service view.Service
		refusal string
	}{
		"applicants":           {view.Service{ForApplicants: true}, ""},
		"officers":             {view.Service{Procedures: leaflets, ForOfficers: true}, ""},
		"a task":               {view.Service{Procedures: leaflets, Tasks: scan}, ""},
		"nothing":              {view.Service{}, noProcedures},
		"only a procedure":     {view.Service{Procedures: leaflets}, "specify whether the service acts"},
		"any procedure's task": {view.Service{ForApplicants: true, Tasks: scan}, noProcedures},
		"an unknown task":      {view.Service{Procedures: leaflets, Tasks: []string{"scan", "sing"}}, "task “sing”"},
		"a nameless task":      {view.Service{Procedures: leaflets, Tasks: []string{""}}, "task “”"},
		"a province's heads":   {view.Service{ForApplicants: true, ForHeads: true, Province: "north"}, onlyApplicants},
	} {
		c.service.Name = "portal"
		_, err := o.operator().NewServiceToken(t.Context(), "ward", c.service, day)
		isRefused := errors.Is(err, errs.ErrInvalid) && strings.Contains(err.Error(), c.refusal)
		if (c.refusal == "" && err != nil) || (c.refusal != "" && !isRefused) {
			t.Errorf("a service for %s: %v, want the refusal %q", name, err, c.refusal)
		}
	}
}

func TestAdministratorCannotLetServiceActForHeads(t *testing.T) {
	administrator := newOffice(t).As(gam, i18n.EN)
	for forHeads, want := range map[bool]error{false: nil, true: errs.ErrDenied} {
		service := view.Service{Name: "portal", Procedures: []string{"leaflet"}, ForOfficers: true, ForHeads: forHeads}
		if _, err := administrator.NewServiceToken(t.Context(), "", service, day); !errors.Is(err, want) {
			t.Errorf("with ForHeads %t, NewServiceToken = %v, want %v", forHeads, err, want)
		}
	}
}

func TestAdministratorMayReuseOwnServiceNameButNeverTheOperators(t *testing.T) {
	o := newOffice(t)
	portal := view.Service{Name: "portal", ForApplicants: true}
	token, err := o.operator().NewServiceToken(t.Context(), "ward", portal, day)
	must(t, err)
	must(t, o.As(gam, i18n.EN).RevokeToken(t.Context(), "", token.ID))
	for name, want := range map[string]error{"portal": errs.ErrConflict, "kiosk": nil} {
		for range 2 {
			if _, err := o.issueAsAdministrator("ward", name); !errors.Is(err, want) {
				t.Errorf("the administrator's token for %q: %v, want %v", name, err, want)
			}
		}
	}
}

func TestOperatorCanIssueServiceTokenWhileOfficerHasTokenOfTheirOwn(t *testing.T) {
	o := newOffice(t)
	_, err := o.As(gam, i18n.EN).NewToken(t.Context(), "", "", day)
	must(t, err)

	token, err := o.operator().NewServiceToken(t.Context(), "ward", view.Service{Name: "portal", ForApplicants: true}, day)
	must(t, err)
	_, err = o.AuthenticateToken(t.Context(), token.Secret)
	must(t, err)
}

func TestServiceTokenEndsWhenItsIssuerStaysButNoLongerAdministers(t *testing.T) {
	o := newOffice(t)
	token, err := o.issueAsAdministrator("ward", "kiosk")
	must(t, err)
	_, err = o.AuthenticateToken(t.Context(), token.Secret)
	must(t, err)

	o.load(replaced(ward, "gam: [administrator]", "gam: [auditor]"))
	o.unknown("its issuer has become an auditor", token.Secret)
}
