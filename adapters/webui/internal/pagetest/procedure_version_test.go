package pagetest

import (
	"maps"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// publish adds a procedure file to the catalogue.
func (act *fixture) publish(text string) {
	act.t.Helper()
	_, err := admin.For(act.Operator()).Publish(act.t.Context(), source.File{Name: "procedure.yaml", Text: []byte(text)})
	act.check(err)
}

// newSupersededPermit returns a ward that has replaced version 1 of permit with version 2.
func newSupersededPermit(t *testing.T) *fixture {
	p := newFixture(t)
	p.publish(strings.Replace(permit, "version: 1", "version: 2", 1))
	p.load(strings.Replace(wardFile, "{version: 1}", "{version: 2}", 1))
	return p
}

func TestSupersededVersionIsMarkedAndLinksToTheVersionInForce(t *testing.T) {
	p := newSupersededPermit(t)
	p.expect(p.getInEnglish("an", "/procedures/permit?version=1"), http.StatusOK,
		"This version has been superseded.", `<a href="?version=2">Open version 2`)
	p.expectNone(p.get("an", "/procedures/permit?version=2"), `id="outdated"`)
}

func TestEditorAdvisesAnotherNameForADifferentProcedureUnderANameInUse(t *testing.T) {
	const advice = "hãy chọn tên khác"
	other := strings.Replace(permit, "Cấp giấy phép | Permit", "Cấp phép chặt cây | Tree felling", 1)
	p := newSupersededPermit(t)
	for _, address := range []string{"/editor/check", "/editor/publish"} {
		page := p.post("an", address, url.Values{"text": {other}, "sure": {"1"}})
		p.expect(page, http.StatusOK, "“Cấp giấy phép”", advice)
		p.expectNone(page, "version: 3")
	}

	retitled := strings.Replace(other, "version: 1", "version: 3", 1)
	p.expectNone(p.submit("an", "/editor", url.Values{"text": {retitled}}), advice)
}

func TestProvinceChoosesTheWardAndThePeriodOfAProceduresDiagram(t *testing.T) {
	const address = "/procedures/certified-copy"
	act := newShippedProvince(t)
	act.adoptShipped(provinceAdministrator, "certified-copy", nil)

	link := address + "?district=" + shippedNeighbour + "&period=2026-10"
	act.expect(act.get(provinceAdministrator, address+"?period=2026-10"), http.StatusOK, "<b>Xã An:</b>", link)
	act.expect(act.get(provinceAdministrator, link), http.StatusOK,
		"<b>Xã Bình:</b>", "district="+shippedNeighbour+"&period=2026-09")

	own := act.get(shippedWard+":anh", address)
	act.expect(own, http.StatusOK, "<b>Xã An:</b>")
	act.expectNone(own, "district="+shippedNeighbour)
}

func TestEditorReadsEnglishOwnersAndSaysHow(t *testing.T) {
	p := newFixture(t)
	blank := p.submit("an", "/editor", url.Values{"text": {string(procedures.Skeleton("trees", i18n.VI))}})
	for who, want := range map[string][2]string{
		"Head of the economic division":             {"head@kinh_te", "Lãnh đạo"},
		"Officer of the division of social affairs": {"officer@van_hoa_xa_hoi", "Văn hóa"},
		"Deputy head":          {"head", "Lãnh đạo"},
		"Trưởng phòng Kinh tế": {"head@kinh_te", "Kinh tế"},
	} {
		form := sent(blank, "text")
		form["cell.steps.owner"][1] = who
		page := p.submit("an", "/editor", form)
		p.expect(page, http.StatusOK, "owner: "+want[0])

		_, reading, _ := strings.Cut(page.text, `id="read-as-`+form["cell.steps"][1]+`"`)
		if reading, _, _ = strings.Cut(reading, "</b>"); !strings.Contains(reading, want[1]) {
			t.Errorf("%q is shown as %q, want %q in it", who, reading, want[1])
		}
	}
}

func TestImportedAnnexDoesNotRenameTheDistrictsRoles(t *testing.T) {
	p := newEmptyWard(t)
	titles := func() map[string]string {
		district, err := p.in("phuong-hoan-kiem").InLanguage(i18n.EN).District(t.Context())
		p.check(err)
		return district.Roles
	}
	before := titles()

	// Its name sorts after those of the shipped procedures.
	p.publish(`{language: 1, procedure: xet-cay, version: 1, title: Chặt hạ cây xanh, legal: {decision: 12/QĐ-UBND},
  follows: one-stop-3, within: 3 ngày làm việc, steps: {
    receive: {owner: one_stop, duty: Tiếp nhận, within: 1 ngày},
    examine: {owner: officer@kinh_te, written: Chuyên viên, duty: Thẩm định, within: 1 ngày},
    sign: {owner: signer, written: Chủ tịch UBND xã, duty: Ký, decides: true, within: 1 ngày}}}`)
	file, err := procedures.District("phuong-hoan-kiem")
	p.check(err)
	p.load(strings.Replace(string(file), "procedures:\n", "procedures:\n  xet-cay: {}\n", 1))

	if after := titles(); !maps.Equal(before, after) {
		t.Errorf("the roles were %v, and are now %v", before, after)
	}
}
