package public_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
)

// newFixtureOfThreeWards returns the pages of the wards xa-a, xa-b and xa-c, which are in one province.
func newFixtureOfThreeWards(t *testing.T) *fixture {
	f := newEmptyFixture(t)
	for _, w := range []struct{ id, title, address string }{
		{"xa-a", "Phường An Hòa | An Hoa ward", "12 phố Chợ"},
		{"xa-b", "Phường Bình Minh | Binh Minh ward", "3 phố Bến"},
		{"xa-c", "Phường Cửa Nam | Cua Nam ward", "8 phố Cầu"},
	} {
		replacer := strings.NewReplacer(
			"xa-a", w.id+"\nprovince: tinh", "Phường An Hòa | An Hoa ward", w.title, "12 phố Chợ", w.address)
		f.load(replacer.Replace(ward), map[string]string{"permit": permit})
	}
	return f
}

func TestCitizenTracksTwiceTransferredCaseOnPhoneScreen(t *testing.T) {
	const (
		second, third = "xa-b-261117-0001", "xa-c-261118-0001"
		reason        = "Chủ nhà đang bị hàng xóm khiếu nại."
	)
	f := newFixtureOfThreeWards(t)
	opened, err := f.Operator().InDistrict("xa-a").OpenCase(t.Context(), engine.Opening{
		Procedure: "permit",
		Command: engine.Command{Actor: "an", Input: input{
			"owner": "Mai Thị Hoa", "work": "roof", "floors": 2, "request": engine.OnPaper, "result_by": "online",
			"drawing": []string{f.upload(pdf + "page 1"), f.upload(pdf + "page 2")},
		}},
	})
	f.check(err)
	receipt := f.receiptOf(opened.Number)

	b := f.browse("")
	inspect := func(name string, texts ...string) {
		t.Helper()
		b.Expect(texts...)
		if strings.Contains(b.Text(), reason) {
			t.Errorf("%s: the citizen reads the reason for a transfer", name)
		}
		b.Inspect("public-transfer-" + name)
		b.Resize(390, 844)
	}
	lookUp := func() {
		b.Resize(390, 844)
		b.Open(b.site + "/lookup?lang=en")
		b.Type("Case number", receipt.Number)
		b.Type("Eight-letter code", receipt.Code)
		b.Submit("Look up")
		b.Expect(receipt.Number)
	}

	f.check(f.Advance(t.Context(), monday.Add(25*time.Hour)))
	f.transition(receipt.Number, "an", engine.Transfer, input{"district": "xa-b", "reason": reason})
	lookUp()
	inspect("first", "transferred to Binh Minh ward", "3 phố Bến", "The original due date was", "Monday 23 Nov")
	b.Submit("Notice: Application transferred to Binh Minh ward")
	inspect("notice", "Phường Bình Minh", "Mai Thị Hoa")

	f.check(f.Advance(t.Context(), monday.Add(49*time.Hour)))
	f.transition(second, "an", engine.Transfer, input{"district": "xa-c", "reason": reason})
	f.askForDrawing(third)
	lookUp()
	inspect("second", "transferred to Binh Minh ward", "transferred to Cua Nam ward", "8 phố Cầu", "New files are added")

	page := filepath.Join(t.TempDir(), "trang-2.pdf")
	f.check(os.WriteFile(page, []byte(pdf+"a clear page 2"), 0o600))
	b.Upload("Drawing", page)
	b.Submit("Check before sending")
	b.Submit("Confirm")
	inspect("supplied", "We have received what you sent", receipt.Number)
	files := 0
	for _, document := range f.read(third).Documents {
		files += len(document.Files)
	}
	if files != 3 {
		t.Errorf("the third ward has %d files, want the two first pages and the new one", files)
	}

	f.grant(third, pdf+"the permit")
	lookUp()
	b.Open(b.site + "/public/cases/" + receipt.Number + "?lang=vi")
	inspect("ready", "Giấy phép đã ký")
	name, content := b.Download("Tải về")
	if !strings.HasPrefix(name, receipt.Number) || content != pdf+"the permit" {
		t.Errorf("the download is %s, with %q", name, content)
	}
}
