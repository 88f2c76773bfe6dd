package public_test

import (
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

var requestFile = file{"file.request", "đơn.pdf", pdf + "request"}

// filledApplication returns the form of permit, with the answers that it requires apart from the file.
func (v *visitor) filledApplication() *page {
	v.t.Helper()
	form := v.open(permitOffer + "/apply").expect(http.StatusOK)
	return form.enter("value.owner", "Mai Thị Hoa").enter("value.work", "front").enter("number.floors", "3")
}

// checkApplication fills in an application, and returns the page on which the applicant reviews it before sending.
func (v *visitor) checkApplication() *page {
	v.t.Helper()
	return v.press(v.filledApplication(), "Xem lại", requestFile).expect(http.StatusOK, "Xem lại trước khi gửi")
}

// apply files an application, and returns the page of its case.
func (v *visitor) apply() *page {
	v.t.Helper()
	return v.press(v.checkApplication(), "Nộp hồ sơ").expect(http.StatusOK, "Chúng tôi đã nhận được")
}

// number returns the number of the case that a page shows.
func (p *page) number() string { return path.Base(p.url.Path) }

// problems returns the targets of the links in the error summary.
func (p *page) problems() (targets []string) {
	for _, link := range elements(p.named("section", "Chưa gửi được"), "a") {
		targets = append(targets, attribute(link, "href"))
	}
	return targets
}

func (f *fixture) expectCases(want int) {
	f.t.Helper()
	all, err := f.Operator().Cases(f.t.Context(), view.Query{})
	f.check(err)
	if len(all.Cases) != want {
		f.t.Errorf("there are %d cases, want %d", len(all.Cases), want)
	}
}

func (f *fixture) expectFile(number, ref, want string) {
	f.t.Helper()
	stored, err := f.Operator().Attachment(f.t.Context(), number, ref)
	f.check(err)
	defer stored.Close()
	if got, _ := io.ReadAll(stored); string(got) != want {
		f.t.Errorf("%s is %q, want %q", ref, got, want)
	}
}

func TestInvalidApplicationCanBeCorrectedReviewedAndSubmitted(t *testing.T) {
	f := newFixture(t)
	hoa := f.visit("hoa")
	form := hoa.open(permitOffer+"/apply").expect(http.StatusOK, "Kể cả tầng trệt.", "Diện tích sàn (không bắt buộc)")
	form.enter("number.floors", "70").enter("number.area", "1.250,5").enter("value.begins", "2027-01-05")

	refused := hoa.press(form, "Xem lại", requestFile).expect(http.StatusUnprocessableEntity, "đơn.pdf")
	if got, want := refused.problems(), []string{"#field-owner", "#field-work", "#field-floors"}; !slices.Equal(got, want) {
		t.Errorf("the summary links to %v, want %v", got, want)
	}
	refused.expectNone("only-checking")

	refused.enter("value.owner", "Mai <b>Hoa").enter("value.work", "front").enter("number.floors", "7")
	checking := hoa.press(refused, "Xem lại").expect(http.StatusOK, "Mai <b>Hoa", "Sửa mặt tiền", "1.250,5", "05/01/2027", "đơn.pdf")
	changed := hoa.press(checking, "Sửa lại").expect(http.StatusOK, "đơn.pdf").enter("number.floors", "4")
	checking = hoa.press(changed, "Xem lại").expect(http.StatusOK, "Số tầng 4", "Sửa mặt tiền")
	f.expectCases(0)

	number := hoa.press(checking, "Nộp hồ sơ").expect(http.StatusOK, "Chúng tôi đã nhận được").number()
	values := f.read(number).Values
	if values["floors"] != int64(4) || values["area"] != "1250.5" || values["begins"] != "2027-01-05" {
		t.Errorf("the case has %v", values)
	}
	f.expectFile(number, "request", requestFile.content)
	hoa.open("/public/cases").expect(http.StatusOK, number, "Cấp giấy phép sửa chữa nhà")
}

func TestResubmittedApplicationIsFiledOnce(t *testing.T) {
	f := newFixture(t)
	hoa := f.visit("hoa")
	checking := hoa.checkApplication()
	first := hoa.press(checking, "Nộp hồ sơ").expect(http.StatusOK)
	if second := hoa.press(checking, "Nộp hồ sơ").expect(http.StatusOK); second.number() != first.number() {
		t.Errorf("the cases are %s and %s", first.number(), second.number())
	}

	hoa.press(checking.enter("number.floors", "5"), "Nộp hồ sơ").expect(http.StatusConflict, "đã nộp hồ sơ này")
	f.expectCases(1)
}

func TestEleventhApplicationInOneDayGets429AndFormKeepsUploadedFile(t *testing.T) {
	f := newFixture(t)
	hoa := f.visit("hoa")
	for range 10 { // reviewing the answers does not count towards the limit
		hoa.apply()
	}
	hoa.press(hoa.filledApplication(), "Xem lại", requestFile).expect(http.StatusTooManyRequests, "Chưa gửi được", "đơn.pdf")
	f.expectCases(10)
}

func TestApplicantCanAddAndRemoveFilesOnFormAndOnlyRemainingOnesAreSubmitted(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	f.askForDrawing(receipt.Number)
	minh := f.visit("")

	form := minh.scan(receipt)
	minh.press(form, "Xem lại").expect(http.StatusUnprocessableEntity, "Hãy thêm tệp cho “Bản vẽ”")
	for _, name := range []string{"one", "two", "three"} {
		form = minh.press(form, "Thêm ảnh trang khác", file{"file.drawing", name + ".pdf", pdf + name}).expect(http.StatusOK)
	}
	form = minh.press(form, "Bỏ two.pdf").expect(http.StatusOK, "one.pdf", "three.pdf").expectNone("two.pdf")
	checking := minh.press(form, "Xem lại")
	f.expectState(receipt.Number, "supplement")

	for range 2 { // at the second press the action is no longer offered
		minh.press(checking, "Xác nhận").expect(http.StatusOK, "Chúng tôi đã nhận được", "không cần làm gì")
	}
	f.expectState(receipt.Number, "examine")
	f.expectFile(receipt.Number, "drawing", pdf+"one")
	f.expectFile(receipt.Number, "drawing.2", pdf+"three")

	minh.press(form, "Xem lại").expect(http.StatusOK, "hồ sơ đã thay đổi")
	minh.open(form.url.Path).expect(http.StatusOK, "không cần làm gì")
}

func TestFormRejects61stFileForOneDocumentAndKeepsEarlierFiles(t *testing.T) {
	hoa := newFixture(t).visit("hoa")
	files := append(slices.Repeat([]file{requestFile}, 60), file{"file.request", "thừa.pdf", pdf})
	got := hoa.press(hoa.filledApplication(), "Xem lại", files...)
	got.expect(http.StatusUnprocessableEntity, "60 tệp", "Bỏ đơn.pdf").expectNone("thừa.pdf")
}

func TestRejectedFileKeepsRestOfFormInput(t *testing.T) {
	hoa := newFixture(t).visit("hoa")
	drawing := file{"file.drawing", "bản vẽ.pdf", pdf}
	for content, why := range map[string]string{
		"MZ a program":                   "Chưa thêm được tệp “đơn.pdf”",
		pdf + strings.Repeat(" ", 1<<20): "Tệp “đơn.pdf” lớn hơn 1 MB",
	} {
		got := hoa.press(hoa.filledApplication(), "Xem lại", file{"file.request", "đơn.pdf", content}, drawing)
		got.expect(http.StatusUnprocessableEntity, why, "Bỏ bản vẽ.pdf")
		hoa.press(got, "Xem lại", requestFile).expect(http.StatusOK, "Mai Thị Hoa", "bản vẽ.pdf")
	}
}

func TestApplicationReferringToFileUploadedByAnotherApplicantIsRefused(t *testing.T) {
	f := newFixture(t)
	minh := f.visit("minh")
	var own string
	for _, control := range elements(minh.filledApplication().root, "input") {
		if attribute(control, "name") == "shown_to" {
			own = attribute(control, "value")
		}
	}

	forged := f.visit("hoa").checkApplication().enter("shown_to", own)
	minh.press(forged, "Nộp hồ sơ").expect(http.StatusUnprocessableEntity)
	f.expectCases(0)
}

func TestFormSentAgainByNextApplicantShowsNoneOfItsAnswers(t *testing.T) {
	f := newFixture(t)
	again := f.visit("minh").press(f.visit("hoa").filledApplication(), "Xem lại", requestFile)
	again.expect(http.StatusForbidden, "Vui lòng mở biểu mẫu mới").expectNone("Mai Thị Hoa")
}

// endless is a body that never ends, and counts what is read of it.
type endless struct{ read int }

func (e *endless) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = 'a'
	}
	e.read += len(b)
	return len(b), nil
}

func TestOversizedFormIsNotReadInFull(t *testing.T) {
	f := newFixture(t)
	const start = "--b\r\nContent-Disposition: form-data; name=\""
	for _, c := range []struct {
		name, login, address, start string
		status, atMost              int
	}{
		{"a value", "hoa", permitOffer + "/apply", start + "value.owner\"\r\n\r\n", http.StatusUnprocessableEntity, 300 << 10},
		{"a header", "hoa", permitOffer + "/apply", start, http.StatusUnprocessableEntity, 32 << 10},
		{"without a login", "", permitOffer + "/apply", start, http.StatusUnauthorized, 0},
		{"without a receipt", "", "/public/cases/1/actions/1", start, http.StatusNotFound, 0},
	} {
		rest := new(endless)
		body := io.MultiReader(strings.NewReader(c.start), rest)
		f.visit(c.login).send(http.MethodPost, c.address, "multipart/form-data; boundary=b", body).expect(c.status)
		if rest.read > c.atMost {
			t.Errorf("%s: %d bytes were read, want at most %d", c.name, rest.read, c.atMost)
		}
	}

	parts := url.Values{"value.owner": make([]string, 501)}
	f.visit("hoa").post(permitOffer+"/apply", parts).expect(http.StatusUnprocessableEntity, "không đến nơi đầy đủ")
}

func TestCrossSiteFormSubmissionGets403AndCreatesNoCase(t *testing.T) {
	f := newFixture(t)
	hoa := f.visit("hoa")
	checking := hoa.checkApplication()
	hoa.header.Set("Sec-Fetch-Site", "cross-site")
	hoa.press(checking, "Nộp hồ sơ").expect(http.StatusForbidden)
	f.expectCases(0)
}

func TestPagesFailUnlessMountedThroughHTTPAPI(t *testing.T) {
	f := newFixture(t)
	access, err := signin.New(f.Engine, signin.Config{})
	f.check(err)
	f.handler, err = public.New(f.Engine, public.Config{Access: access})
	f.check(err)

	f.visit("").scan(f.receive("Đỗ Minh")).expect(http.StatusInternalServerError, "httpapi.Config.Public")
}

func TestDecimalThatCouldBeThousandsIsRefusedWithBothReadings(t *testing.T) {
	f := newFixture(t)
	hoa := f.visit("hoa")
	form := hoa.open(permitOffer+"/apply").enter("value.owner", "Mai Thị Hoa").enter("value.work", "front")
	form.enter("number.floors", "3").enter("number.area", "20,000")

	refused := hoa.press(form, "Xem lại", requestFile).expect(http.StatusUnprocessableEntity, "20000", "20,0000")
	checking := hoa.press(refused.enter("number.area", "20,0000"), "Xem lại").expect(http.StatusOK)
	number := hoa.press(checking, "Nộp hồ sơ").expect(http.StatusOK).number()
	if area := f.read(number).Values["area"]; area != "20" {
		t.Errorf("the area is %v, want 20", area)
	}
}
