package notification_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
)

// The alert is sent even at night, whatever the officer's settings, and even if the officer's address has just changed.
func TestOfficerIsAlwaysNotifiedOfLoginChange(t *testing.T) {
	c := newNotifyingCity(t, ProcedureTexts["permit"], nil)
	chi := view.Identity{District: "ward", Officer: "chi"}
	_, err := notification.For(c.As(chi)).SetSettings(t.Context(), notification.NotificationSettings{Language: i18n.EN})
	Must(t, err)
	c.expect(13*time.Hour, "")
	invite := func(id string, isReset bool) {
		by := view.Identity{District: "ward", Officer: "an"}
		Must(t, apicall.Unwrap(c.Engine).RecordCredential(t.Context(), apicall.Credential{
			IsInvitation: true,
			IsReset:      isReset,
			ID:           id,
			For:          chi,
			By:           by,
			Until:        Monday.AddDate(0, 0, 3),
		}))
	}
	invite("first", false)
	c.expect(time.Second, "")
	invite("second", true)
	wantWords(t, c.expect(time.Second, "chi:account")[0], "Phạm Chi", "reset your password", "Done by: Nguyễn An")

	c.IsDown = true
	moved := strings.NewReplacer("chi@ward", "thief@ward", "Lê Bình", "Lê Thị Bình").Replace(WardWithMail)
	c.Load(moved)
	c.expect(time.Second, "")
	c.IsDown = false
	if notified := c.expect(time.Minute, "chi:account")[0]; notified.To.Email != "chi@ward.example" {
		t.Errorf("it went to %s", notified.To.Email)
	}
	c.Load(strings.Replace(moved, "email: an@", "login: other, email: an@", 1))
	c.expect(time.Second, "an:account")
	c.expect(time.Hour, "")
}

// A merged ward's former districts also store its officers' names. They must get no alert, because no background work
// would send and remove it there.
func TestOfficerEmailChangeAfterMergerQueuesNoAlertInFormerDistrict(t *testing.T) {
	c := newNotifyingCity(t, ProcedureTexts["permit"], nil)
	town := Replaced(WardWithMail, "district: ward", "district: town\ncontinues: ward")
	town = Replaced(town, "binh@ward", "binh@town")
	c.Load(town)
	c.Load(Replaced(town, "chi@ward", "chi@town"))
	c.expect(time.Second, "chi:account binh:account")
	if left, err := c.Store.Items(t.Context(), "alert", ""); err != nil || len(left) > 0 {
		t.Errorf("%d alerts are left: %v", len(left), err)
	}
}

func TestOfficerIsNotifiedWhenAdministratorTakesOverTheirRights(t *testing.T) {
	c := newNotifyingCity(t, ProcedureTexts["permit"], nil)
	file := strings.NewReplacer(
		"binh@ward.example, roles: [desk", "binh@ward.example, roles: [desk, administrator",
		"  boss: [office]", "  boss: [office]\n  administrator: [desk]",
	).Replace(WardWithMail)
	c.Load(file)
	change := func(old, next, want string) []outbound.Notification {
		t.Helper()
		file = strings.Replace(file, old, next, 1)
		_, err := admin.For(c.AsOfficer("ward", "binh")).LoadDistricts(t.Context(), []source.File{{Text: []byte(file)}}, admin.LoadOptions{})
		Must(t, err)
		return c.expect(time.Second, want)
	}
	notified := change("procedures:", `leave: [{officer: chi, from: "2026-01-05", to: "2026-12-30", substitute: binh}]`+"\nprocedures:", "chi:account")
	wantWords(t, notified[0], "Lê Bình được làm việc và ký thay bạn", "30/12/2026")
	change("2026-12-30", "2026-12-29", "")
	change("2026-12-29", "2026-12-31", "chi:account")
	change("an@ward.example, roles: [desk", "an@ward.example, roles: [desk, auditor", "") // for somebody else
	notified = change("roles: [boss]}", "roles: [boss]}, binh: [boss]", "chi:account")
	wantWords(t, notified[0], "tự giao thêm quyền", "Văn phòng", "Lê Bình")
	change("head: an", "head: binh", "an:account")
	change("desk, administrator", "desk, administrator, auditor", "chi:account") // in the unit that he now heads
}

func TestAbsentOfficerAndSubstituteAreToldOfLeave(t *testing.T) {
	c := newNotifyingCity(t, ProcedureTexts["permit"], nil)
	c.Load(Replaced(WardWithMail, "roles: [boss]}", "roles: [boss]}, gam: [administrator]"))
	today := calendar.Zone{}.DateOf(Monday)
	record := func(change admin.LeaveChange, want string) []outbound.Notification {
		t.Helper()
		Must(t, ErrOf(admin.For(c.AsOfficer("ward", "gam")).RecordLeave(t.Context(), change)))
		return c.expect(time.Second, want)
	}

	change := admin.LeaveChange{Leave: engine.Leave{Officer: "an", From: today, To: today + 2}}
	wantWords(t, record(change, "an:account")[0], "Bạn được ghi là vắng")
	change.Substitute = "binh"
	told := record(change, "an:account binh:account")
	wantWords(t, told[0], "Lê Bình được làm việc và ký thay bạn")
	wantWords(t, told[1], "Bạn làm thay")
	change.Cancel = true
	told = record(change, "an:account binh:account")
	wantWords(t, told[0], "không còn được ghi là vắng")
	wantWords(t, told[1], "không còn làm thay")
}
