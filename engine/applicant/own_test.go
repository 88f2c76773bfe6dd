package applicant_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

var noFault storetest.Fault

func down(district string) storetest.Fault { return storetest.Fault{District: district} }

// numbers returns the numbers of a client's cases.
func (w *world) numbers(client *applicant.Client) (all []string) {
	w.Helper()
	list, err := client.Cases(w.Context())
	w.ok(err)
	for _, listed := range list.Cases {
		all = append(all, listed.Number)
	}
	return all
}

func TestStrangersCannotFindApplicantsCase(t *testing.T) {
	w := newWorld(t)
	application := w.application(w.login("ann"), "town")
	application.Key = "order-1"
	v := w.file(application, false)
	v.accept()
	v.office("show", input{"draft": w.pdf("draft")})
	agree, file, slip := v.action("agree"), v.seen().Papers[0].ID, v.seen().Papers[1].ID

	bobs, err := w.login("bob").Apply(t.Context(), w.application(w.login("bob"), "town"))
	w.ok(err)
	serviceOf := func(service view.Service) *applicant.Client {
		service.ForApplicants = true
		return applicant.WithLogin(w.city.Engine, &service, "ann")
	}
	strangers := map[string]*applicant.Client{
		"another login":                     w.login("bob"),
		"an id that differs only in case":   w.login("Ann"),
		"another receipt":                   w.holder(bobs.Number).client,
		"the same id of another service":    serviceOf(view.Service{Name: "other", Province: "shire"}),
		"the same name in another province": serviceOf(view.Service{Name: "portal", Province: "wold"}),
		"the same name in another district": serviceOf(view.Service{Name: "portal", District: "county"}),
		"a service for another procedure":   serviceOf(view.Service{Name: "portal", Procedures: []string{"copy"}}),
	}

	ctx := t.Context()
	for name, stranger := range strangers {
		unknown := errOf(stranger.Case(ctx, "town-260302-0099"))
		w.wantError(name, unknown, errs.ErrNotFound)
		for _, ref := range []string{v.number, "order-1"} {
			w.want(name+" reads", errOf(stranger.Case(ctx, ref)), unknown)
			w.want(name+" acts", errOf(stranger.Do(ctx, ref, agree, nil)), unknown)
			w.want(name+" opens a slip", errOf(stranger.Slip(ctx, ref, slip)), unknown)
			w.want(name+" opens a file", errOf(stranger.File(ctx, ref, file)), unknown)
		}
		w.want(name+" lists it", strings.Contains(strings.Join(w.numbers(stranger), " "), v.number), false)
	}

	// Nor can strangers reach her case through a case of their own.
	bob := w.login("bob")
	w.wantError("her action", errOf(bob.Do(ctx, bobs.Number, agree, nil)), errs.ErrNotFound)
	w.wantError("her slip", errOf(bob.Slip(ctx, bobs.Number, slip)), errs.ErrNotFound)
	w.wantError("her file", errOf(bob.File(ctx, bobs.Number, file)), errs.ErrNotFound)

	byKey, err := v.client.Case(ctx, "order-1")
	w.ok(err)
	w.want("the owner, by her key", []any{byKey.Number, byKey.Status}, []any{v.number, applicant.Waiting})
	w.ok(errOf(w.holder(v.number).client.Case(ctx, "order-1")))
}

func TestApplicantLoginGivesAccessOnlyToCasesFiledThroughItsPortal(t *testing.T) {
	w := newWorld(t)
	opening := engine.Opening{Procedure: "copy", Applicant: "ann", Command: engine.Command{Actor: "alice"}}
	atDesk, err := w.city.Operator().InDistrict("town").OpenCase(t.Context(), opening)
	w.ok(err)
	w.wantError("a case from the desk", errOf(w.login("ann").Case(t.Context(), atDesk.Number)), errs.ErrNotFound)
	w.want("its receipt", w.holder(atDesk.Number).seen().Status, applicant.InProgress)

	v := w.file(w.application(w.login("ann"), "town"), false)
	v.accept()
	v.office("consult", nil)
	child, err := w.city.Operator().Case(t.Context(), v.child("east"))
	w.ok(err)
	everywhere := applicant.WithLogin(w.city.Engine, &view.Service{Name: "portal", ForApplicants: true}, "ann")
	w.wantError("her own child case", errOf(everywhere.Case(t.Context(), child.Number)), errs.ErrNotFound)
	w.want("her list", w.numbers(everywhere), []string{v.number})

	holder := w.holder(v.number)
	v.office(engine.Erase, input{"field": engine.ActorApplicant, "reason": marker})
	w.wantError("after her id was erased", errOf(v.client.Case(t.Context(), v.number)), errs.ErrNotFound)
	w.want("her receipt still opens it", holder.seen().Status, applicant.InProgress)
}

func TestWrongReceiptCodeAndWrongNumberGiveSameError(t *testing.T) {
	w := newWorld(t)
	seen := w.file(w.application(w.login("ann"), "town"), false).seen()

	wrongCode := errOf(applicant.WithReceipt(t.Context(), w.city.Engine, seen.Number, "BCDFGHJK"))
	w.wantError("a wrong code", wrongCode, errs.ErrUnauthenticated)
	w.want("a wrong number",
		errOf(applicant.WithReceipt(t.Context(), w.city.Engine, "town-260302-0099", seen.Code)), wrongCode)
	w.ok(errOf(applicant.WithReceipt(t.Context(), w.city.Engine, seen.Number, strings.ToLower(seen.Code))))
}

// After a restore, a true receipt or a login may name a case that is lost. Only the desk can help then.
func TestCaseLostInRestoreRefersApplicantToDesk(t *testing.T) {
	w := newWorld(t)
	const lost = "town-260302-0099"

	byReceipt := errOf(applicant.WithReceipt(t.Context(), w.city.Engine, lost, "BCDFGHJK"))
	byLogin := errOf(w.login("ann").Case(t.Context(), lost))
	for _, err := range []error{byReceipt, byLogin} {
		if err == nil || !strings.Contains(err.Error(), "ask at the desk") {
			t.Errorf("got %v, want an error that leads to the desk", err)
		}
	}
}

func TestCasesListsAllDistrictsAndNamesUnavailableOnes(t *testing.T) {
	w := newWorld(t)
	w.loadLike("district: town", "district: village", "Ambridge", "Darrington")
	ann := w.login("ann")
	apply := func(district string) *visitor {
		application := w.application(ann, district)
		application.Key = "order-1"
		w.wait(time.Minute)
		return w.file(application, false)
	}
	first, second := apply("town"), apply("village")
	w.want("the list", w.numbers(ann), []string{second.number, first.number})
	w.wantError("a key that she used twice", errOf(ann.Case(t.Context(), "order-1")), errs.ErrInvalid)

	w.store.Inject(down("village"))
	list, err := ann.Cases(t.Context())
	w.ok(err)
	w.want("without the village", []any{len(list.Cases), list.Missing}, "[1 [{village Darrington}]]")
	w.wantError("her case there", errOf(ann.Case(t.Context(), second.number)), errs.ErrUnavailable)
	w.ok(errOf(ann.Case(t.Context(), first.number)))
}

func TestCaseStaysAccessibleAfterDistrictMerger(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		v.office("show", input{"draft": v.pdf("draft")})
		agree := v.action("agree")
		v.loadLike("district: town", "district: city\ncontinues: town", "Ambridge", "Felpersham")

		seen := v.seen()
		v.want("the district", seen.District+" "+seen.DistrictTitle, "city Felpersham")
		v.want("the papers", v.papers(), "draft, receipt")
		v.want("an answer from before", v.do(agree, nil).Status, applicant.InProgress)

		ann := v.login("ann")
		districts, err := ann.Districts(t.Context())
		v.ok(err)
		v.want("the districts", districts.Districts, "[{city Felpersham shire false}]")
		v.wantError("the offers of the old one", errOf(ann.Offers(t.Context(), "town")), errs.ErrNotFound)
		v.wantError("an application to it",
			errOf(ann.Apply(t.Context(), v.application(ann, "town"))), errs.ErrRefused)
	})
}

func TestActionAndDocumentIDsCreatedAfterBackupAreRejectedAfterRestore(t *testing.T) {
	forBoth(t, func(v *visitor) {
		v.accept()
		copied := memory.New(memory.Config{Virtual: true})
		v.ok(errOf(backup.Write(t.Context(), v.city.Engine, copied, backup.Options{})))
		v.office("show", input{"draft": v.pdf("lost")})
		agree, lost := v.action("agree"), v.seen().Papers[0].ID

		// In the restored store, another draft gets the same place in the journal, at the same time.
		v.connect(copied)
		v.client = v.login("ann")
		if v.isReceipt {
			v.client = v.holder(v.number).client
		}
		v.office("show", input{"draft": v.pdf("other")})

		v.wantError("the lost action", errOf(v.try(agree, nil)), errs.ErrConflict)
		v.wantError("the lost paper", errOf(v.client.File(t.Context(), v.number, lost)), errs.ErrNotFound)
		v.want("the new action", v.do(v.action("agree"), nil).Status, applicant.InProgress)
	})
}

func TestAccessLogRecordsApplicantsReadWithoutTheirIDAndOmitsFailedLookup(t *testing.T) {
	w := newWorld(t)
	v := w.file(w.application(w.login("ann"), "town"), false)

	w.reads.Reset()
	w.wantError("a stranger", errOf(w.login("bob").Case(t.Context(), v.number)), errs.ErrNotFound)
	w.want("the log after a stranger's attempt", w.reads.String(), "")

	v.seen()
	w.want("the log has the applicant", strings.Contains(w.reads.String(), "who=applicant channel=service"), true)
	w.want("the log has her id", strings.Contains(w.reads.String(), "=ann"), false)
}

func TestApplicantsCaseIsListedEvenBehindThousandDeskFiledCasesWithSameApplicantID(t *testing.T) {
	w := newWorld(t)
	v := w.file(w.application(w.login("ann"), "town"), false)
	v.office("withdraw", nil)

	// The store lists these cases first, and they have the same applicant ID.
	opening := engine.Opening{Procedure: "copy", Applicant: "ann", Command: engine.Command{Actor: "alice"}}
	opening.Follows = v.number // which spares each the search for a predecessor
	for range 1000 {
		w.ok(errOf(w.city.Operator().InDistrict("town").OpenCase(t.Context(), opening)))
	}
	w.want("her list", w.numbers(v.client), []string{v.number})
}

func TestReceiptLookupRejectsCaseKeyInPlaceOfCaseNumber(t *testing.T) {
	w := newWorld(t)
	application := w.application(w.login("ann"), "town")
	application.Key = "order-1"
	filed, err := w.login("ann").Apply(t.Context(), application)
	w.ok(err)

	err = errOf(applicant.WithReceipt(t.Context(), w.city.Engine, "order-1", filed.Code))
	w.wantError("the key with the right code", err, errs.ErrUnauthenticated)
}
