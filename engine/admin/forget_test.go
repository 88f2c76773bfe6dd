package admin_test

import (
	"encoding/base64"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
)

// base64Value matches a JSON string that may be a byte slice, such as a scheduled file.
var base64Value = regexp.MustCompile(`"[A-Za-z0-9+/]{16,}={0,2}"`)

// kindsHolding returns the kinds of the stored items that contain one of the texts, sorted.
func kindsHolding(c *City, texts ...string) (kinds []string) {
	c.T.Helper()
	items, err := c.Store.Items(c.T.Context(), "", "")
	Must(c.T, err)
	for _, item := range items {
		content := item.Name + " " + string(item.Value)
		for _, quoted := range base64Value.FindAllString(content, -1) {
			decoded, _ := base64.StdEncoding.DecodeString(strings.Trim(quoted, `"`))
			content += " " + string(decoded)
		}
		if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(content, text) }) {
			kinds = append(kinds, item.Kind)
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// wardWithLogin gives Bình every value that a district file can hold about a person.
var wardWithLogin = Replaced(WardWithMail, "email: binh@", "login: lebinh77, email: binh@")

// aboutBinh are those values, with the name that a scheduled file gives and a telephone number.
var aboutBinh = []string{"Lê Bình", "Lê Thị Bình", "lebinh77", "binh@ward.example", "84912345678"}

// schedule loads a district file for the Thursday after Monday.
func schedule(c *City, text string) {
	c.T.Helper()
	_, err := c.TryLoad(text, admin.LoadOptions{On: calendar.DateOf(Monday.AddDate(0, 0, 3).Date())})
	Must(c.T, err)
}

// fileAfterThursday lets the scheduled files take effect, and returns the file of a district.
func fileAfterThursday(c *City, district string) string {
	c.T.Helper()
	Must(c.T, c.Advance(c.T.Context(), Monday.AddDate(0, 0, 4)))
	f, err := admin.For(c.InDistrict(district)).DistrictFile(c.T.Context())
	Must(c.T, err)
	return f.File
}

// The search covers every stored item, whatever its kind.
func TestNoStoredItemMentionsErasedOfficer(t *testing.T) {
	ctx, c := t.Context(), CityWith(t, engine.Config{
		Store:   memory.New(memory.Config{Virtual: true}),
		Plugins: []engine.Plugin{notification.New(notification.Config{Mail: new(Outbox), Gateway: new(Outbox), URL: "https://ward.example/"})},
	}, WithSupplement.Replace(ProcedureTexts["permit"]))
	c.Load(WardWithMail)
	Must(t, c.Advance(ctx, Monday))
	c.Load(wardWithLogin)
	settings := notification.NotificationSettings{Officer: "binh", Topics: notification.OfficerTopics, Phone: "+84 912 345 678"}
	_, err := notification.For(c.Client).SetSettings(ctx, settings)
	Must(t, err)
	id := c.OpenWithContact("lan@home.example")
	c.Act(id, "pass", "binh")
	c.Act(id, "back", "chi")
	schedule(c, strings.NewReplacer(
		"Lê Bình", "Lê Thị Bình", "head: an,", "head: binh,", "Phạm Chi", "Phạm Thị Chi", "units:", "# Lê Bình is promoted.\nunits:",
	).Replace(wardWithLogin))
	Must(t, c.RunOnce(ctx))
	if got := kindsHolding(c, aboutBinh...); !slices.Equal(got, []string{"name", "notification-choice", "plan"}) {
		t.Fatalf("before the erasure, the search finds %v", got)
	}

	Must(t, admin.For(c.Client).EraseOfficer(ctx, "binh"))
	if got := kindsHolding(c, append(aboutBinh, "Bình")...); len(got) > 0 {
		t.Errorf("personal values are left in %v", got)
	}
	history, err := admin.For(c.Client).DistrictHistory(ctx)
	Must(t, err)
	if changes := strings.Join(history.Plans[0].Changes, "\n"); !strings.Contains(changes, "binh") || !strings.Contains(changes, "Phạm Thị Chi") {
		t.Errorf("the scheduled changes read:\n%s", changes)
	}
	if file := fileAfterThursday(c, "ward"); !strings.Contains(file, "head: binh") || !strings.Contains(file, "Phạm Thị Chi") {
		t.Errorf("the other scheduled changes are lost:\n%s", file)
	}
	if got := kindsHolding(c, aboutBinh...); len(got) > 0 {
		t.Errorf("the scheduled file has put personal values back into %v", got)
	}
	c.CheckAudit()
}

// A scheduled merger is stored under the new district, where the same id may belong to somebody else.
func TestEraseOfficerRemovesPersonalDataFromScheduledMergerButSparesOtherOfficerWithSameID(t *testing.T) {
	ctx, c := t.Context(), VirtualCity(t)
	c.Load(Replaced(wardWithLogin, "chi: {", "cam: {name: Đỗ Cam, roles: [boss]}, chi: {"))
	c.Load(wardWithLogin) // Cam leaves
	Must(t, admin.For(c.Client).EraseOfficer(ctx, "cam"))
	c.Load(`
language: 1
district: village
calendar: vietnam
units:
  office: {title: Văn phòng | Office, head: cam, officers: {cam: {name: Vũ Cam, roles: [auditor]}}}
roles: {auditor: [office]}
`)
	Must(t, c.Advance(ctx, Monday))
	town := strings.NewReplacer(
		"district: ward", "district: town\ncontinues: [village, ward]",
		"chi: {", "cam: {name: Vũ Cam, roles: [boss]}, chi: {",
	).Replace(wardWithLogin)
	schedule(c, town)
	Must(t, admin.For(c.Client).EraseOfficer(ctx, "binh"))
	if err := admin.For(c.Client).EraseOfficer(ctx, "cam"); !errors.Is(err, errs.ErrNotFound) {
		t.Error("the ward has erased the name of another district's officer:", err)
	}
	if got := kindsHolding(c, aboutBinh...); len(got) > 0 {
		t.Errorf("personal values are left in %v", got)
	}
	if file := fileAfterThursday(c, "town"); strings.Contains(file, "Bình") || !strings.Contains(file, "Vũ Cam") {
		t.Errorf("after the merger:\n%s", file)
	}
}

func TestEraseOfficerRemovesNameOfOfficerWhoAppearsOnlyInScheduledDistrictFile(t *testing.T) {
	ctx, c := t.Context(), VirtualCity(t)
	Must(t, c.Advance(ctx, Monday))
	schedule(c, Replaced(Ward, "binh: [desk]", "binh: [desk], cam: {name: Đỗ Cam, roles: [desk]}, em: {name: Đỗ Cam Em, roles: [desk]}"))
	Must(t, admin.For(c.Client).EraseOfficer(ctx, "cam"))
	if err := admin.For(c.Client).EraseOfficer(ctx, "cam"); !errors.Is(err, errs.ErrNotFound) {
		t.Error("the second time:", err)
	}
	history, err := admin.For(c.Client).DistrictHistory(ctx)
	Must(t, err)
	if changes := strings.Join(history.Plans[0].Changes, "\n"); strings.Count(changes, "Đỗ Cam") != 1 || !strings.Contains(changes, "Đỗ Cam Em") {
		t.Errorf("the scheduled changes read:\n%s", changes)
	}
}
