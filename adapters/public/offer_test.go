package public_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestWardPageListsProceduresWithTimeLimitsFeesAndRequiredDocuments(t *testing.T) {
	anybody := newFixture(t).visit("")
	home := anybody.open("/public")
	home.expect(http.StatusOK, "Phường An Hòa", "Cấp giấy phép sửa chữa nhà", "5 ngày làm việc", "75.000 đồng", "Đơn đề nghị; Bản vẽ")

	offer := anybody.click(home, "Cấp giấy phép").expect(http.StatusOK, "5 ngày làm việc", "75.000 đồng", "Bản vẽ nếu có")
	offer.expectNone("dichvucong.gov.vn", "Giấy phép đã ký")
	anybody.click(offer, "English").expect(http.StatusOK, "Permit to repair a house", "5 working days", "Tiếng Việt")
	anybody.open("/public").expect(http.StatusOK, "An Hoa ward")
}

// addWards loads more wards like the first, with the titles "Xã Số 2" and so on.
func (f *fixture) addWards(count int) {
	for i := 2; i < 2+count; i++ {
		names := strings.NewReplacer("xa-a", fmt.Sprint("xa-", i), "Phường An Hòa | An Hoa ward", fmt.Sprint("Xã Số ", i))
		f.load(names.Replace(ward), nil)
	}
}

func TestSearchFindsWardsAndProceduresByNameTypedWithoutAccents(t *testing.T) {
	f := newFixture(t)
	f.addWards(5)
	anybody := f.visit("")

	home := anybody.open("/public").expect(http.StatusOK, "Phường An Hòa", "Xã Số 6").expectNone("Cấp giấy phép")
	found := anybody.open("/public?q=hoa+AN").expect(http.StatusOK, "Phường An Hòa").expectNone("Xã Số")
	anybody.open("/public?q=khong+co").expect(http.StatusOK, "Không tìm thấy “khong co”")

	anybody.click(home, "Xã Số 3").expect(http.StatusOK, "Cấp giấy phép")
	district := anybody.click(found, "Phường An Hòa").url.Path
	anybody.open(district+"?q=sua+nha").expect(http.StatusOK, "Cấp giấy phép")
	anybody.open(district+"?q=khai+sinh").expect(http.StatusOK, "Không tìm thấy").expectNone("Cấp giấy phép")
}

func TestApplyingOnlineRequiresWardOptInAndIdentityProvider(t *testing.T) {
	for name, switchOff := range map[string]func(*fixture){
		"ward":     func(f *fixture) { f.load(strings.Replace(ward, "apply_online: true\n", "", 1), nil) },
		"provider": func(f *fixture) { f.serve(nil) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			hoa := f.visit("hoa")
			checking := hoa.checkApplication()
			switchOff(f)

			offer := hoa.press(checking, "Nộp hồ sơ").expect(http.StatusOK).expectNone("/apply")
			if portal := attribute(offer.named("a", "Tìm thủ tục trên Cổng"), "href"); portal != "https://dichvucong.gov.vn" {
				t.Errorf("the offer links to %s", portal)
			}
			f.visit("").open("/public").expectNone("/public/sign-in")
			f.expectCases(0)
		})
	}
}

func TestAnonymousVisitorWhoTriesToApplyIsSentToSignInAndNoCaseIsCreated(t *testing.T) {
	f := newFixture(t)
	anybody := f.visit("")
	redirected := anybody.send(http.MethodGet, permitOffer+"/apply", "", nil).expect(http.StatusSeeOther)
	refused := anybody.press(f.visit("hoa").checkApplication(), "Nộp hồ sơ").expect(http.StatusUnauthorized, "Chưa gửi được")
	for _, to := range []string{redirected.Header().Get("Location"), attribute(refused.named("a", "Đăng nhập"), "href")} {
		if to != "/public/sign-in?next="+url.QueryEscape(permitOffer+"/apply") {
			t.Errorf("the way to sign in is %s", to)
		}
	}
	f.expectCases(0)

	anybody.open("/public?sign-in=failed").expect(http.StatusOK, "Chưa đăng nhập được")
}

func TestUnknownAddressGetsHelpfulNotFoundPage(t *testing.T) {
	anybody := newFixture(t).visit("")
	for _, address := range []string{"/public/x", "/public/districts/x", "/public/districts/xa-a/offers/x"} {
		anybody.open(address).expect(http.StatusNotFound, "Không tìm thấy trang này", "Tất cả dịch vụ").expectNone("permit")
	}
}
