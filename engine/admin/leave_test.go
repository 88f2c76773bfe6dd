package admin_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// hamlet has a chair above two heads. Deputy works under Ha but also heads the desk, and Shared works in both units.
const hamlet = `language: 1
district: hamlet
calendar: vietnam
units:
  top: {title: Leaders, head: chair, officers: {chair: [list_reader], quan: [administrator]}}
  office:
    title: Office
    parent: top
    head: ha
    officers: {ha: {name: Ha}, lan: [list_reader], my: [list_reader], deputy: [list_reader], shared: [list_reader]}
  desk: {title: Desk, parent: top, head: deputy, officers: {oanh: [list_reader], shared: [list_reader]}}
roles: {}
`

func TestHeadRecordsOnlyPresentLeaveOfOfficersBelow(t *testing.T) {
	c := VirtualCity(t)
	c.Load(hamlet)
	Must(t, c.Advance(t.Context(), Monday))
	today := calendar.Zone{}.DateOf(Monday)
	leave := func(officer string, from, to calendar.Date, substitute string) admin.LeaveChange {
		return admin.LeaveChange{Leave: engine.Leave{Officer: officer, From: today + from, To: today + to, Substitute: substitute}}
	}
	edit := func(begins calendar.Date, change admin.LeaveChange) admin.LeaveChange {
		change.Replaces = today + begins
		return change
	}
	cancel := func(officer string, begins calendar.Date) admin.LeaveChange {
		return admin.LeaveChange{Leave: engine.Leave{Officer: officer}, Replaces: today + begins, Cancel: true}
	}
	mornings := func(change admin.LeaveChange) admin.LeaveChange {
		morning, _ := calendar.ParseSession("08:00-12:00")
		change.Hours = []calendar.Session{morning}
		return change
	}

	for _, x := range []struct {
		what, by string
		change   admin.LeaveChange
		want     error
	}{
		{"her officer, from today", "ha", leave("lan", 0, 2, "my"), nil},
		{"the same again", "ha", leave("lan", 0, 2, "my"), nil},
		{"cancelling it on its first day", "ha", cancel("lan", 0), nil},
		{"cancelling it twice", "ha", cancel("lan", 0), errs.ErrNotFound},
		{"by a colleague", "my", leave("lan", 0, 2, ""), errs.ErrDenied},
		{"her own", "ha", leave("ha", 0, 2, "lan"), errs.ErrDenied},
		{"hers, by the chair", "chair", leave("ha", 20, 22, "lan"), nil},
		{"the chair's", "ha", leave("chair", 0, 2, ""), errs.ErrDenied},
		{"another unit's officer", "ha", leave("oanh", 0, 2, ""), errs.ErrDenied},
		{"her officer who heads another unit", "ha", leave("deputy", 0, 2, ""), errs.ErrDenied},
		{"nobody's", "ha", leave("", 0, 2, ""), errs.ErrInvalid},
		{"herself as the substitute", "ha", leave("lan", 0, 2, "ha"), errs.ErrDenied},
		{"a substitute from another unit", "ha", leave("lan", 0, 2, "oanh"), errs.ErrDenied},
		{"a substitute who would gain a post elsewhere", "ha", leave("shared", 0, 2, "lan"), errs.ErrDenied},
		{"the same without a substitute", "ha", leave("shared", 0, 2, ""), nil},
		{"backdated", "ha", leave("lan", -1, 2, ""), errs.ErrInvalid},
		{"with a mistyped year", "ha", leave("lan", 0, 400, ""), errs.ErrInvalid},
		{"backdated, by the administrator", "quan", leave("lan", -5, 2, "oanh"), nil},
		{"cancelling a leave that has begun", "ha", cancel("lan", -5), errs.ErrInvalid},
		{"moving its first day", "ha", edit(-5, leave("lan", -6, 2, "oanh")), errs.ErrInvalid},
		{"changing its hours", "ha", edit(-5, mornings(leave("lan", -5, 2, "oanh"))), errs.ErrInvalid},
		{"extending the administrator's substitute", "ha", edit(-5, leave("lan", -5, 3, "oanh")), errs.ErrDenied},
		{"ending it before yesterday", "ha", edit(-5, leave("lan", -5, -2, "oanh")), errs.ErrInvalid},
		{"ending it with yesterday", "ha", edit(-5, leave("lan", -5, -1, "oanh")), nil},
		{"changing a leave that is over", "ha", edit(-5, leave("lan", -5, -1, "my")), errs.ErrInvalid},
	} {
		if _, err := admin.For(c.AsOfficer("hamlet", x.by)).RecordLeave(t.Context(), x.change); !errors.Is(err, x.want) {
			t.Errorf("%s: %v, want %v", x.what, err, x.want)
		}
	}

	district, err := c.Operator().InDistrict("hamlet").District(t.Context())
	if Must(t, err); len(district.Leave) != 3 || district.LeaveOn("lan", today-1) == nil || district.LeaveOn("lan", today) != nil {
		t.Errorf("the leave is %+v, want Ha's, Shared's, and Lan's until yesterday", district.Leave)
	}
}

func TestHeadCannotPassHerUnitsDelayUpBySendingEverybodyOnLeave(t *testing.T) {
	c := VirtualCity(t)
	c.Load(Replaced(Replaced(hamlet, "lan: [list_reader], my: [list_reader]", "lan: [officer], my: [officer], son: [list_reader]"),
		"roles: {}", "roles: {officer: [office]}"))
	Must(t, c.Advance(t.Context(), Monday))
	today := calendar.Zone{}.DateOf(Monday)

	for _, x := range []struct {
		what, by, officer, substitute string
		want                          error
	}{
		{"one of two officers", "ha", "lan", "", nil},
		{"the other too", "ha", "my", "", errs.ErrDenied},
		{"with a substitute who is away", "ha", "my", "lan", errs.ErrDenied},
		{"with a substitute who is at work", "ha", "my", "son", nil},
		{"that substitute", "ha", "son", "", errs.ErrDenied},
		{"the same, by the head of the unit that is then charged", "chair", "son", "", nil},
	} {
		leave := engine.Leave{Officer: x.officer, From: today, To: today + 2, Substitute: x.substitute}
		_, err := admin.For(c.AsOfficer("hamlet", x.by)).RecordLeave(t.Context(), admin.LeaveChange{Leave: leave})
		if !errors.Is(err, x.want) {
			t.Errorf("%s: %v, want %v", x.what, err, x.want)
		}
	}
}

func TestFormerHeadStaysWhileTheFileListsHer(t *testing.T) {
	c := VirtualCity(t)
	c.Load(hamlet)
	roles := func(officer string) string {
		district, err := c.Operator().InDistrict("hamlet").District(t.Context())
		Must(t, err)
		return strings.Join(district.Unit("office").Officers[officer], " ")
	}

	// My loses her only role on purpose. Loading the file again, as at each start, changes nothing.
	replaced := Replaced(Replaced(hamlet, "head: ha", "head: lan"), "my: [list_reader]", "my: {name: My}")
	for range 2 {
		c.Load(replaced)
		if roles("ha") != "list_reader" || roles("my") != "" {
			t.Errorf("the former head has the roles %q, and My has %q", roles("ha"), roles("my"))
		}
	}

	c.Load(Replaced(replaced, "ha: {name: Ha}, ", ""))
	c.Load(replaced)
	if roles("ha") != "" {
		t.Error("an old file has brought back a former head who had left")
	}
}

func TestNewLoginMustDifferInMoreThanLetterCase(t *testing.T) {
	c := VirtualCity(t)
	c.Load(Replaced(hamlet, "lan: [list_reader]", "lan: {login: Lan.VT, roles: [list_reader]}"))
	for _, login := range []string{"lan.vt", "OANH"} {
		text := Replaced(hamlet, "lan: [list_reader], my: [list_reader]",
			"lan: {login: Lan.VT, roles: [list_reader]}, my: {login: "+login+", roles: [list_reader]}")
		_, err := admin.For(c.Operator()).LoadDistricts(t.Context(), []source.File{{Text: []byte(text)}}, admin.LoadOptions{})
		if !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("giving My the login %s: %v, want ErrInvalid", login, err)
		}
	}
}
