package pagetest

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func TestCaseMigrationPageNamesUnavailableDistrictsThatItSkips(t *testing.T) {
	act, _ := newAdministered(t)
	act.load(strings.NewReplacer("xa-a", "xa-c", "Ward A", "Ward C", "roles: {", `roles: {administrator: ["xa-a:van-phong"], `).Replace(wardFile))
	second := source.File{Name: "permit.yaml", Text: []byte(strings.Replace(permit, "version: 1", "version: 2", 1))}
	_, err := admin.For(act.Operator()).Adopt(t.Context(), admin.Adoption{Files: []source.File{second}})
	act.check(err)

	faulty := storetest.NewFaulty(act.store)
	eng, err := engine.Open(t.Context(), engine.Config{
		Store:     faulty,
		Calendars: procedures.Calendar,
		Builtins:  engine.AllBuiltins(),
		Language:  "vi",
	})
	act.check(err)
	people, err := signin.New(eng, signin.Config{})
	act.check(err)
	act.Handler, err = webui.New(eng, webui.Config{Access: people, Caller: func(context.Context) (view.Identity, bool) {
		return view.Identity{District: "xa-a", Officer: "khoa"}, true
	}})
	act.check(err)

	faulty.Inject(storetest.Fault{District: "xa-c"})
	page := act.get("khoa", "/procedures/permit/migrate?from=1&to=2")
	act.expect(page, http.StatusOK, "không đọc được dữ liệu của")
}

// Version 3 changes a condition in each of the steps "examine" and "sign", which the open case has yet to complete.
func TestCaseMigrationPageLetsAdministratorAcceptChangedCondition(t *testing.T) {
	act, _ := newAdministered(t)
	adopt := func(version, condition string) {
		text := strings.NewReplacer("version: 1", "version: "+version,
			"needs: [floors]}", "needs: [floors], when: "+condition+"}",
			"to: examine}\n  done:", "to: examine, when: has(data.floors) && "+condition+"}\n  done:").Replace(permit)
		files := []source.File{{Name: "permit.yaml", Text: []byte(text)}}
		_, err := admin.For(act.Operator()).Adopt(t.Context(), admin.Adoption{Files: files})
		act.check(err)
	}
	adopt("2", "data.floors > 10")
	act.workIn("xa-a")
	adopt("3", "data.floors > 1")

	const address = "/procedures/permit/migrate?from=2&to=3"
	act.expect(act.get("khoa", address), http.StatusOK, "Không chuyển (1)", `name="conditions" value="examine"`)
	// One tick is not enough for two changed steps, but the next preview keeps it.
	act.expect(act.post("khoa", address, url.Values{"conditions": {"examine"}}), http.StatusOK,
		"Không chuyển (1)", `value="examine" checked`, `name="conditions" value="sign"`)
	form := url.Values{"conditions": {"examine", "sign"}, "reason": {"Ghi nhầm"}, "sure": {"1"}}
	act.expect(act.post("khoa", address, form), http.StatusOK, "Đã chuyển", "Đổi điều kiện ở bước")
}

func TestCaseMigrationPageMapsRenamedStepsOrWaivesThem(t *testing.T) {
	act, _ := newAdministered(t)
	adopt := func(text string) {
		files := []source.File{{Name: "permit.yaml", Text: []byte(text)}}
		_, err := admin.For(act.Operator()).Adopt(t.Context(), admin.Adoption{Files: files})
		act.check(err)
	}
	act.workIn("xa-a")
	adopt(strings.NewReplacer("version: 1", "version: 2", "examine", "check", "supplement", "papers").Replace(permit))

	const address = "/procedures/permit/migrate?from=1&to=2"
	act.expect(act.get("khoa", address), http.StatusOK, "Không chuyển (2)", `name="state.examine"`, `<option value="check"`)
	twice := url.Values{"state.examine": {"check"}, "state.supplement": {"check"}, "reason": {"Đổi tên"}, "sure": {"1"}}
	act.expect(act.post("khoa", address, twice), http.StatusUnprocessableEntity, "chỉ thay được cho một bước cũ")

	waived := url.Values{"state.examine": {"check"}, "state.supplement": {"-"}}
	act.expect(act.post("khoa", address, waived), http.StatusOK, `value="check" selected`, `value="-" selected`)

	form := url.Values{"state.examine": {"check"}, "state.supplement": {"papers"}, "reason": {"Đổi tên"}, "sure": {"1"}}
	done := act.post("khoa", address, form)
	act.expect(done, http.StatusOK, "Đã chuyển")
	act.expectNone(done, "Không chuyển")
}
