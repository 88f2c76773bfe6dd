package public_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/mailtest"
	"github.com/motcua/motcua/adapters/mail"
	"github.com/motcua/motcua/engine/notification"
)

const wardOfBirths = `language: 1
district: xa-a
title: Phường An Hòa | An Hoa ward
calendar: vietnam
apply_online: true
units:
  desk: {title: Bộ phận Một cửa | One-stop desk, officers: {an: [one_stop]}}
  office: {title: Văn phòng | Office, head: chi, officers: {chi: [signer, clerk], tu: [officer]}}
roles: {one_stop: desk, van_phong: office, signer: office, clerk: office}
procedures: {birth-registration: {}}
`

// The draft is ready on Monday 16 November, so the parent's one day ends with Tuesday the 17th.
func TestParentFollowsEmailAndConfirmsDraftInBrowser(t *testing.T) {
	const site, number = "https://ward.example", "xa-a-261116-0001"
	smtp := mailtest.Start(t)
	sender, err := mail.NewSender(smtp.URL, "motcua@ward.example")
	if err != nil {
		t.Fatal(err)
	}
	f := newEmptyFixture(t, notification.New(notification.Config{Mail: sender, URL: site}))
	f.load(wardOfBirths, nil)
	scan := filepath.Join(t.TempDir(), "trang-1.pdf")
	f.check(os.WriteFile(scan, []byte(pdf), 0o600))

	b := f.browse("thao")
	b.Open(b.site + "/public/districts/xa-a/offers/birth-registration/apply?lang=vi")
	b.Type("Họ tên người đi đăng ký", "Đinh Thị Thảo")
	b.Type("Họ tên trẻ", "Đinh Bảo An")
	b.Type("Số điện thoại, email", "thao@home.example")
	b.Upload("Tờ khai", scan)
	b.Upload("Giấy chứng sinh", scan)
	b.Submit("Xem lại")
	b.Submit("Nộp hồ sơ")
	code := b.Eval(`document.querySelector(".amount").textContent`)

	f.transition(number, "an", "accept", nil)
	f.transition(number, "tu", "submit", input{"personal_number": "040326001234", "draft": f.upload(pdf + "draft")})
	f.check(f.Advance(t.Context(), monday.Add(time.Hour)))
	messages := smtp.Messages()
	if len(messages) != 1 {
		t.Fatalf("the mail server has %+v, want one message", messages)
	}
	text := messages[0].Text
	for _, want := range []string{"xác nhận bản nháp giấy khai sinh", "17/11", "Không trả lời là đồng ý", site} {
		if !strings.Contains(text, want) {
			t.Fatalf("the message lacks %q:\n%s", want, text)
		}
	}

	link := regexp.MustCompile(`https://\S+`).FindString(text)
	b.Open(b.site + strings.TrimPrefix(link, site))
	b.Type("Mã tra cứu", code)
	b.Submit("Xem hồ sơ")
	b.Inspect("public-birth-draft")
	b.Submit("Đồng ý với bản nháp")
	b.Submit("Xác nhận")
	f.expectState(number, "sign")
}
