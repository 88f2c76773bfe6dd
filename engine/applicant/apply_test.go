package applicant_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

func TestOffersListOnlyProceduresAvailableToApplicant(t *testing.T) {
	w := newWorld(t)
	ctx, anybody := t.Context(), w.login("")

	districts, err := anybody.Districts(ctx)
	w.ok(err)
	w.want("the districts of the province", districts.Districts, "[{town Ambridge shire false}]")

	// The town also runs an internal task and a confidential procedure.
	list, err := anybody.Offers(ctx, "town")
	w.ok(err)
	w.checkPublic(list)
	var offers []any
	for _, offer := range list.Offers {
		offers = append(offers, []any{offer.Procedure, offer.Online, offer.Fee, offer.Within, offer.Documents})
	}
	w.want("the offers", offers, "[[copy false   []] [licence true 40 pounds a stall 10 working days "+
		"[{form Application form true} {plan Plan of the stalls false}]]]")

	licence, err := anybody.Offer(ctx, "town", "licence")
	w.ok(err)
	w.want("the form",
		[]bool{licence.Form.Field("name").Required, licence.Form.Field("stalls").Required}, "[true false]")
	atDesk, err := anybody.Offer(ctx, "town", "copy")
	w.ok(err)
	w.want("an offer of the desk has a form", atDesk.Form != nil, false)

	for _, name := range []string{"chore", "report", "licence--police", "survey", "nothing"} {
		w.wantError(name, errOf(anybody.Offer(ctx, "town", name)), errs.ErrNotFound)
		application := applicant.Application{District: "town", Procedure: name}
		w.wantError("applying for "+name, errOf(w.login("ann").Apply(ctx, application)), errs.ErrNotFound)
	}
	for _, district := range []string{"county", "nowhere", ""} {
		w.wantError("the offers of "+district, errOf(anybody.Offers(ctx, district)), errs.ErrNotFound)
	}

	// The county runs only children, and this service deals with none of the town's online procedures.
	narrow := &view.Service{Name: "portal", Procedures: []string{"copy", "survey", "report"}, ForApplicants: true}
	for district, want := range map[string]int{"county": 0, "town": 1} {
		list, err := applicant.WithLogin(w.city.Engine, narrow, "").Offers(ctx, district)
		w.ok(err)
		w.want("offers of "+district, len(list.Offers), want)
	}
}

func TestApplyRequiresApplicantLoginAndOnlineProcedure(t *testing.T) {
	w := newWorld(t)
	ctx := t.Context()
	holder := w.file(w.application(w.login("ann"), "town"), true)
	application := w.application(w.login("ann"), "town")

	worker := applicant.WithLogin(w.city.Engine, &view.Service{Name: "portal", Tasks: []string{"payment"}}, "ann")
	for name, client := range map[string]*applicant.Client{"no id": w.login(""), "a worker": worker} {
		w.wantError(name+" applies", errOf(client.Apply(ctx, application)), errs.ErrDenied)
		w.wantError(name+" lists", errOf(client.Cases(ctx)), errs.ErrDenied)
		w.wantError(name+" reads", errOf(client.Case(ctx, holder.number)), errs.ErrDenied)
		w.wantError(name+" uploads", errOf(client.Upload(ctx, "", strings.NewReader("%PDF-1.7"))), errs.ErrDenied)
	}
	w.wantError("a receipt applies", errOf(holder.client.Apply(ctx, application)), errs.ErrDenied)

	atDesk := applicant.Application{District: "town", Procedure: "copy"}
	w.wantError("an offer of the desk", errOf(w.login("ann").Apply(ctx, atDesk)), errs.ErrDenied)
}

func TestApplyListsEveryBadInput(t *testing.T) {
	w := newWorld(t)
	answers := input{"stalls": "many", "fee_paid": 1}
	application := applicant.Application{District: "town", Procedure: "licence", Input: answers}

	err := errOf(w.login("ann").Apply(t.Context(), application))
	w.wantError("the refusal", err, errs.ErrRefused)
	w.want("its fields", slices.Sorted(slices.Values(badFields(err))),
		"[fee_paid:not_accepted form:missing name:missing stalls:invalid]")
}

func TestApplyRejectsOfficerOnlyInputs(t *testing.T) {
	w := newWorld(t)
	w.loadLike("units:\n", "units:\n  kiosk: {title: SECRET kiosk, officers: {kim: [clerk]}}\n", "clerk: [desk]", "clerk: [desk, kiosk]")
	ann := w.login("ann")
	offer, err := ann.Offer(t.Context(), "town", "licence")
	w.ok(err)
	w.checkPublic(offer)

	for key, value := range map[string]string{
		"unit": "desk", "unit-survey": "hq", "officer": "tom", "stated": "2026-03-02T09:30", "lacks": "plan",
		"items": "a map", "extend-visit": "1 day", "reason": "please",
	} {
		application := w.application(ann, "town")
		application.Input[key] = value
		w.want("the form has "+key, offer.Form.Field(key) != nil, false)
		w.want("the refusal", badFields(errOf(ann.Apply(t.Context(), application))), "["+key+":not_accepted]")
	}

	w.file(w.application(ann, "town"), false).accept()
	w.city.CheckAudit()
}

func TestFileNameForgedInUploadIDStillGetsExtensionOfRealFileType(t *testing.T) {
	w := newWorld(t)
	application := w.application(w.login("ann"), "town")
	application.Input["form"] = engine.Attachment{ID: w.scan(w.login("ann"))}.Named("e.exe").ID

	shown, err := w.city.Operator().Case(t.Context(), w.file(application, false).number)
	w.ok(err)
	w.want("the name that officers see", *shown.Documents[0].Files[0].Name, "e.exe.pdf")
}

func TestApplyIsIdempotent(t *testing.T) {
	tests := map[string]struct{ key, id string }{
		"key":  {key: "order-1"},
		"id":   {id: "form-1"},
		"both": {key: "order-1", id: "form-1"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			by := func(client *applicant.Client) applicant.Application {
				application := w.application(client, "town")
				application.Key, application.ID = test.key, test.id
				return application
			}
			ann := w.login("ann")
			application := by(ann)
			first := w.file(application, false)
			first.accept()

			again, err := ann.Apply(t.Context(), application)
			w.ok(err)
			w.want("a retry",
				[]any{again.Number, again.Key, again.Status}, []any{first.number, test.key, applicant.InProgress})
			w.wantError("other content", errOf(ann.Apply(t.Context(), by(ann))), errs.ErrConflict)

			// A key is unique in the whole district, whereas an ID is unique only for one applicant.
			otherPortal := &view.Service{Name: "other", ForApplicants: true}
			otherAnn := applicant.WithLogin(w.city.Engine, otherPortal, "ann")
			for _, stranger := range []*applicant.Client{w.login("bob"), otherAnn} {
				theirs, err := stranger.Apply(t.Context(), by(stranger))
				if test.key != "" {
					w.wantError("a stranger with her key", err, errs.ErrConflict)
					w.want("the advice is for officers", strings.Contains(fmt.Sprint(err), "the existing case"), false)
				} else {
					w.ok(err)
				}
				w.want("a stranger gets her case", theirs.Number == first.number, false)
			}
			w.city.CheckAudit()
		})
	}
}

func TestProcedureDescriptionStatesSameTimeLimitAsApplicationReceipt(t *testing.T) {
	w := newWorld(t)
	offer, err := w.login("").Offer(t.Context(), "town", "licence")
	w.ok(err)

	v := w.file(w.application(w.login("ann"), "town"), false)
	v.accept()
	seen := v.seen()
	receipt, err := v.client.Slip(t.Context(), v.number, seen.Papers[0].ID)
	w.ok(err)
	w.want("the limits",
		[]string{offer.Within, receipt.Limit, day(seen.Promised)}, "[10 working days 10 working days 16 Mar]")
}
