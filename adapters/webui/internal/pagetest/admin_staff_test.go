package pagetest

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

var invitationSecret = regexp.MustCompile(`invitation=([a-z0-9.-]+)`)

// enrol gives an officer of the ward a password, without a second factor.
func (act *fixture) enrol(officer string) *signin.Access {
	act.t.Helper()
	access, err := signin.New(act.Engine, signin.Config{})
	act.check(err)
	invitation, err := access.Operator(i18n.EN).Invite(act.t.Context(), "xa-a", officer, "")
	act.check(err)
	secret := invitationSecret.FindStringSubmatch(invitation.Address)[1]
	_, err = access.SetPassword(act.t.Context(), secret, "", "ngựa đúng pin ghim", "")
	act.check(err)
	return access
}

func TestPromotionWarnsOfAuthenticatorAndPrintsInvitation(t *testing.T) {
	for name, x := range map[string]struct{ address, form string }{
		"the unit's form":    {"unit?unit=mot-cua", "head=binh"},
		"on a later date":    {"unit?unit=mot-cua", "head=binh&on=2026-12-01"},
		"the officer's form": {"officer?officer=binh&unit=mot-cua", "head=yes"},
		"a departure":        {"departure?officer=an", "head.mot-cua=binh"},
		"the chair":          {"district", "chair=binh"},
		"an auditor":         {"officer?officer=binh&unit=mot-cua", "roles=auditor"},
	} {
		t.Run(name, func(t *testing.T) {
			act, _ := newAdministered(t)
			access := act.enrol("binh")
			form, err := url.ParseQuery(x.form)
			act.check(err)

			slip := act.change("/admin/"+x.address, form,
				"Lê Thị Bình sẽ cần ứng dụng xác thực", "Lê Thị Bình hiện chỉ có mật khẩu", "Xác nhận và in phiếu mời")
			act.expect(slip, http.StatusOK, "<b>Lê Thị Bình</b>", "Hãy chuẩn bị điện thoại")
			invitation, err := access.Invitation(t.Context(), invitationSecret.FindStringSubmatch(slip.text)[1], "")
			if act.check(err); invitation.Officer != "binh" || !invitation.NeedsFactor {
				t.Errorf("the invitation is for %s, and needs a second factor: %t", invitation.Officer, invitation.NeedsFactor)
			}
		})
	}

	// Chi is a head already.
	act, _ := newAdministered(t)
	act.expectNone(act.post("khoa", "/admin/unit?unit=mot-cua", url.Values{"head": {"chi"}}), "ứng dụng xác thực")
}

func TestFormerHeadWithoutRoleStaysOnTheStaff(t *testing.T) {
	for address, form := range map[string]url.Values{
		"/admin/unit?unit=van-phong":               {"head": {"khoa"}},
		"/admin/officer?officer=ha&unit=van-phong": {"was.head": {"yes"}},
	} {
		act, _ := newAdministered(t)
		act.change("/admin/officer", url.Values{"name": {"Hà"}, "unit": {"van-phong"}, "head": {"yes"}})
		access, err := signin.New(act.Engine, signin.Config{})
		act.check(err)
		session, _, err := access.StartSession(t.Context(), "xa-a", "ha")
		act.check(err)

		act.change(address, form)
		act.expectFile("no head: ha", "roles: [list_reader]")
		who, err := access.AuthenticateSession(t.Context(), session)
		if act.check(err); who != (view.Identity{District: "xa-a", Officer: "ha", Channel: who.Channel}) {
			t.Errorf("after %s, the session is that of %+v", address, who)
		}
	}
}

func TestReloadAfterAnAdditionAddsNothing(t *testing.T) {
	for _, x := range []struct{ address, form, name string }{
		{"/admin/officer", "name=Đỗ+Thị+My&unit=mot-cua&roles=desk", "Đỗ Thị My"},
		{"/admin/officer", "name=Đỗ+Thị+My&unit=mot-cua&roles=desk&on=2026-12-01", "Đỗ Thị My"},
		{"/admin/unit", "title=Trung+tâm", "Trung tâm"},
	} {
		act, _ := newAdministered(t)
		form, err := url.ParseQuery(x.form)
		act.check(err)
		act.change(x.address, form) // leaves the confirmation in form

		page := act.post("khoa", x.address, form)
		act.expect(page, http.StatusOK, "Đã thêm rồi: "+x.name)
		act.expectNone(page, `name="confirm"`)
		if offersSlip := strings.Contains(page.text, "In phiếu mời mới"); offersSlip != (form.Has("name") && !form.Has("on")) {
			t.Errorf("%s: a new invitation is offered: %t", x.form, offersSlip)
		}
	}

	act, _ := newAdministered(t)
	form := url.Values{"head": {"binh"}}
	act.change("/admin/unit?unit=mot-cua", form)
	act.expect(act.post("khoa", "/admin/unit?unit=mot-cua", form), http.StatusOK, "Đã ghi thay đổi")
}

func TestGeneratedLoginIsFreeInEveryDistrictAndScheduledChange(t *testing.T) {
	act, _ := newAdministered(t)
	hung := func() url.Values {
		return url.Values{"name": {"Nguyễn Văn Hùng"}, "unit": {"mot-cua"}, "roles": {"desk"}}
	}
	elsewhere := hung()
	elsewhere.Set("login", "HungNV")
	again(elsewhere, act.post("xa-b:khoa", "/admin/officer", elsewhere))
	act.expect(act.post("xa-b:khoa", "/admin/officer", elsewhere), http.StatusOK, "<b>HungNV</b>")

	scheduled := hung()
	scheduled.Set("on", "2026-12-01")
	act.change("/admin/officer", scheduled) // gets hungnv2
	act.expect(act.change("/admin/officer", hung()), http.StatusOK, "<b>hungnv3</b>")

	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 16)))
	act.expectFile("login: hungnv2", "login: hungnv3")
	act.expectNone(act.get("khoa", "/admin"), "hẹn vào ngày", "đã bị bỏ")
}

func TestScheduledChangeThatFailsRaisesAlert(t *testing.T) {
	act, _ := newAdministered(t)
	my := func() url.Values {
		return url.Values{"name": {"Đỗ Thị My"}, "login": {"my"}, "unit": {"mot-cua"}, "roles": {"desk"}}
	}
	scheduled := my()
	scheduled.Set("on", "2026-11-18")
	act.change("/admin/officer", scheduled)
	elsewhere := my() // another ward takes the login first
	act.post("xa-b:khoa", "/admin/officer", again(elsewhere, act.post("xa-b:khoa", "/admin/officer", elsewhere)))

	const failed, dropped = "Không thực hiện được thay đổi đã hẹn vào ngày 18/11/2026", "thay đổi đã hẹn đã bị bỏ"
	act.expectNone(act.get("khoa", "/admin"), failed)
	_ = act.Advance(t.Context(), monday.AddDate(0, 0, 2)) // may report the failure too
	act.expect(act.get("khoa", "/admin"), http.StatusOK, failed)
	act.expectNone(act.get("xa-b:khoa", "/admin"), failed)

	// The next change drops the failed one, and the alert says so for a week.
	act.change("/admin/closure", url.Values{"date": {"2026-12-01"}, "reason": {"Bão"}})
	act.expect(act.get("khoa", "/admin"), http.StatusOK, dropped)
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 10)))
	act.expectNone(act.get("khoa", "/admin"), failed, dropped)
}

func TestHeadRecordsLeaveOfOfficerBelowAndBothAreTold(t *testing.T) {
	act, number := newAdministered(t)
	act.change("/admin/officer", url.Values{"name": {"Đỗ Thị My"}, "unit": {"mot-cua"}, "roles": {"desk"}})
	const address = "/admin/absence?officer=binh"
	act.expect(act.get("an", "/"), http.StatusOK, `href="/admin/absence"`)
	act.expect(act.get("an", "/officers/binh"), http.StatusOK, address)
	list := act.get("an", "/admin/absence")
	act.expect(list, http.StatusOK, address, "officer=mydt")
	act.expectNone(list, "officer=an", "officer=chi")
	page := act.get("an", address)
	act.expect(page, http.StatusOK, `value="mydt"`)
	act.expectNone(page, `value="an"`, `value="chi"`, `href="/admin"`)

	form := url.Values{"to": {"2026-11-20"}, "substitute": {"mydt"}}
	preview := act.post("an", address, form)
	act.expect(preview, http.StatusOK, number, "Đỗ Thị My làm thay Lê Thị Bình")
	act.expectFile("no leave")
	act.expect(act.post("an", address, again(form, preview)), http.StatusOK, "Đã ghi thay đổi")
	act.expectFile(`{officer: binh, from: "2026-11-16", to: "2026-11-20", substitute: mydt}`)
	act.expect(act.get("binh", "/"), http.StatusOK, "Bạn được ghi là vắng từ 16/11/2026 đến 20/11/2026")
	act.expect(act.get("mydt", "/"), http.StatusOK, "Bạn làm thay Lê Thị Bình từ 16/11/2026 đến 20/11/2026")
	act.expect(act.get("chi", "/history"), http.StatusOK, "Nguyễn Văn An")

	for _, officer := range []string{"an", "chi", "nobody"} {
		act.expect(act.get("an", "/admin/absence?officer="+officer), http.StatusForbidden)
	}
	act.expect(act.get("binh", "/admin/absence"), http.StatusForbidden)
	backdated := url.Values{"from": {"2026-11-13"}, "to": {"2026-11-17"}}
	act.expect(act.post("an", "/admin/absence?officer=mydt", backdated), http.StatusUnprocessableEntity, "những ngày đã qua")

	cancel := url.Values{"cancel": {"yes"}}
	done := act.post("an", address+"&from=2026-11-16", again(cancel, act.post("an", address+"&from=2026-11-16", cancel)))
	if to := done.Header().Get("Location"); !strings.HasPrefix(to, "/admin/absence?") {
		t.Errorf("the cancellation leads to %q:\n%s", to, done.text)
	}
	act.expectFile("no leave")
}

// Binh's case is about to be late when her head sends her on leave.
func TestAuditNamesHeadWhoseLeaveTookADelayOffAnOfficer(t *testing.T) {
	act := newFixtureWith(t, strings.Replace(permit, "starts: [sign]", "starts: [examine]", 1))
	number := act.fileCase("Trần Thị Nở")
	act.transition(number, "binh", engine.Claim)
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 2)))
	form := url.Values{"to": {"2026-11-30"}}
	act.post("an", "/admin/absence?officer=binh", again(form, act.post("an", "/admin/absence?officer=binh", form)))
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 14)))

	doc, err := audit.For(act.in("xa-a").InLanguage(i18n.EN)).Audit(t.Context(), "", audit.ClientOptions{})
	act.check(err)
	text := render.Text(doc, i18n.EN)
	if !regexp.MustCompile(`by “an” .*: recorded leave for “binh”`).MatchString(text) {
		t.Errorf("the audit does not name the head:\n%s", text)
	}
}

func TestAuditSaysThatLeaveWasEnteredAfterTheOfficerHadWorkedThatDay(t *testing.T) {
	act := newFixtureWith(t, strings.Replace(permit, "starts: [sign]", "starts: [examine]", 1))
	act.transition(act.fileCase("Trần Thị Nở"), "binh", engine.Claim)
	act.check(act.Advance(t.Context(), monday.Add(7*time.Hour)))
	form := url.Values{"to": {"2026-11-30"}}
	act.post("an", "/admin/absence?officer=binh", again(form, act.post("an", "/admin/absence?officer=binh", form)))
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 14)))

	doc, err := audit.For(act.in("xa-a").InLanguage(i18n.EN)).Audit(t.Context(), "", audit.ClientOptions{})
	act.check(err)
	if !slices.ContainsFunc(doc.Findings, func(f auditview.AuditFinding) bool {
		return strings.Contains(f.Message.In(i18n.EN), "a day on which the officer worked")
	}) {
		t.Errorf("the audit does not say that Binh had worked: %v", doc.Findings)
	}
}

func TestNewHeadTakesOverTheWorkOfTheHead(t *testing.T) {
	for address, form := range map[string]url.Values{
		"/admin/unit?unit=kinh-te":                {"head": {"ron"}},
		"/admin/officer?officer=ron&unit=kinh-te": {"head": {"yes"}},
	} {
		act := newEmptyWard(t)
		preview := act.post("ich", address, filledIn(act.get("ich", address), form))
		digest := regexp.MustCompile(`name="confirm" value="(\w+)"`).FindStringSubmatch(preview.text)
		if digest == nil {
			t.Fatalf("%s has no preview:\n%s", address, preview.text)
		}
		act.expect(act.post("ich", address, filledIn(preview, url.Values{"confirm": digest[1:]})), http.StatusOK, "Phiếu mời")

		district, err := act.in("phuong-hoan-kiem").District(t.Context())
		act.check(err)
		roles := district.Unit("kinh-te").Officers
		if !slices.Contains(roles["ron"], "head") || slices.Contains(roles["phong"], "head") || len(roles["phong"]) == 0 {
			t.Errorf("after %s, the roles are %v", address, roles)
		}
	}
}

func TestPreviewOfAMoveNamesTheRoleThatTheNewUnitNeeds(t *testing.T) {
	const address, warning = "/admin/officer?officer=ron&unit=kinh-te", "chưa có vai trò “Bộ phận Một cửa”"
	act := newEmptyWard(t)
	form := filledIn(act.get("ich", address), url.Values{"unit": {"trung-tam"}})
	act.expect(act.post("ich", address, form), http.StatusOK, warning)

	form.Add("roles", "one_stop")
	page := act.post("ich", address, form)
	act.expect(page, http.StatusOK, `name="confirm"`)
	act.expectNone(page, warning)
}

func TestResetPageEndsSessionAndPasswordButReprintedInvitationLocksNobodyOut(t *testing.T) {
	act, _ := newAdministered(t)
	access := act.enrol("binh")
	binh := signin.Credentials{District: "xa-a", Login: "binh", Password: "ngựa đúng pin ghim"}

	act.expect(act.post("khoa", "/admin/invitation?officer=binh&invite=1", nil), http.StatusOK, "/password?invitation=")
	phone, _, err := access.SignIn(t.Context(), binh)
	act.check(err)

	slip := act.post("khoa", "/admin/invitation?officer=binh", nil)
	act.expect(slip, http.StatusOK, "đã được đăng xuất")
	if _, err := access.AuthenticateSession(t.Context(), phone); err == nil {
		t.Error("the phone's session still works")
	}
	if _, _, err := access.SignIn(t.Context(), binh); err == nil {
		t.Error("the old password still works")
	}
	_, err = access.SetPassword(t.Context(), invitationSecret.FindStringSubmatch(slip.text)[1], "", "một mật khẩu khác hẳn", "")
	act.check(err)
}
