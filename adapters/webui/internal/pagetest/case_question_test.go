package pagetest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
)

const thirdWard = `{language: 1, district: xa-cat, title: Xã Cát, province: tinh-mau,
  units: {van-phong: {officers: {tu: [officer, administrator]}}}}`

// browseWithDownloads is browse with the API, which serves the files. user has the form "district:officer".
func (act *fixture) browseWithDownloads(user *string) (*browsertest.Browser, string) {
	people, err := signin.New(act.Engine, signin.Config{})
	act.check(err)
	api, err := httpapi.New(act.Engine, httpapi.Config{Access: people})
	act.check(err)

	mux := http.NewServeMux()
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		act.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, *user)))
	})
	mux.HandleFunc("/api/v1/cases/{case}/documents/", func(w http.ResponseWriter, r *http.Request) {
		district, officer, _ := strings.Cut(*user, ":")
		secret, _, err := people.StartSession(r.Context(), district, officer)
		if err != nil {
			act.t.Error(err)
		}
		r.Header.Set("Cookie", "motcua="+secret)
		api.ServeHTTP(w, r)
	})

	server := httptest.NewServer(mux)
	act.t.Cleanup(server.Close)
	return browsertest.Start(act.t), server.URL
}

// The transition also issues an apology to the applicant, which quotes the reason.
func TestConsultationFormSaysThatApplicantAndConsultedOfficesWillReadItsText(t *testing.T) {
	act := newShippedProvince(t)
	act.adoptShipped(provinceAdministrator, "death-registration", nil)
	w := &walker{fixture: act, now: monday, district: shippedWard, staff: []string{"em"}}
	c := w.read(w.receive("death-registration"))

	form := act.get(shippedWard+":minh", "/cases/"+c.Number+"?do=verify")
	act.expect(form, http.StatusOK, "nguyên văn", "Các cơ quan được hỏi ý kiến sẽ đọc")
}

func TestOfficerCanSendVerificationRequestToTwoOtherWardsInBrowser(t *testing.T) {
	const question = "Ông Nam có đăng ký kết hôn trong các năm 2015–2020 không?"
	act := newShippedProvince(t)
	act.load(thirdWard)
	act.adoptShipped(provinceAdministrator, "marital-status-certificate", nil)

	ward := act.in(shippedWard)
	input := map[string]any{"requester": "Tạ Văn Nam", "purpose": "marriage", "declaration": engine.OnPaper}
	opened, err := ward.OpenCase(t.Context(), engine.Opening{
		Procedure: "marital-status-certificate", Command: engine.Command{Actor: "em", Input: input},
	})
	act.check(err)
	_, err = ward.Do(t.Context(), opened.Case, engine.Command{Actor: "em", Event: "accept"})
	act.check(err)

	var user string
	b, site := act.browseWithDownloads(&user)
	visit := func(officer, suffix, picture string) {
		act.check(act.RunOnce(t.Context()))
		user = officer
		for _, lang := range []string{"vi", "en"} {
			b.Open(site + "/cases/" + opened.Number + suffix + "lang=" + lang)
			b.Inspect(picture + "-" + lang)
		}
	}

	visit(shippedWard+":minh", "?do=inquire&", "question-form")
	b.Expect("will read this as your question")
	b.Type("Commune of a former residence", "Xã Bình")
	b.Type("Commune of a second former residence", "Xã Cát")
	b.Click("On paper")
	b.Type("Reason", question)
	b.Submit("Confirm")

	visit(shippedNeighbour+":son", ".1?do=agree&", "question-first")
	b.Expect(question, "Tạ Văn Nam")
	b.Submit("Send the answer: Agree")

	visit("xa-cat:tu", ".2?do=object&", "question-second")
	b.Expect(question, "Tạ Văn Nam")
	b.Type("Reason", "Đã kết hôn năm 2018")
	b.Eval(`document.querySelector(".answers form").remove()`) // both answers have an input with the next label
	b.Upload("Written opinion", writePage(t, "trich-luc.txt", "Số 12/2018"))
	b.Submit("Send the answer: Object")

	visit(shippedWard+":minh", "?", "question-answered")
	b.Expect("Commune of a second former residence Xã Cát", "Xã Cát: Opinion", "the objection stands")
	b.Expect("Look up, verify, submit for signature")
	if _, content := b.Download("trich-luc.txt"); content != "Số 12/2018" {
		t.Errorf("the answer's file has %q", content)
	}
}
