package notification_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
	"github.com/motcua/motcua/engine/view/outbound"
)

// cityOfApplicants is a city whose officers want no notifications.
func cityOfApplicants(t *testing.T, permit string) *notifyingCity {
	c := newNotifyingCity(t, permit, nil)
	for _, officer := range []string{"an", "binh", "chi"} {
		Must(t, ErrOf(notification.For(c.Client).SetSettings(t.Context(), notification.NotificationSettings{Officer: officer})))
	}
	return c
}

// correct makes a correction with a reason, and has Chi confirm it if a head must.
func (c *notifyingCity) correct(id, event, actor string, values ...string) {
	c.T.Helper()
	cmd := engine.Command{Event: event, Actor: actor, Input: map[string]any{engine.KeyReason: "a mistake"}}
	for i := 0; i < len(values); i += 2 {
		cmd.Input[values[i]] = values[i+1]
	}
	Must(c.T, ErrOf(c.Do(c.T.Context(), id, cmd)))
	if c.CaseOf("ward", id).Pending != nil {
		c.Act(id, engine.Confirm, "chi")
	}
}

// wantOnCase checks that the text of a case has some words.
func (c *notifyingCity) wantOnCase(id string, words ...string) {
	c.T.Helper()
	text := strings.Join(strings.Fields(render.Text(c.CaseOf("ward", id), i18n.EN)), " ")
	for _, w := range words {
		if !strings.Contains(text, w) {
			c.T.Errorf("%q is not in %s", w, text)
		}
	}
}

// alert returns the most urgent alert of a kind, or the zero Alert.
func (c *notifyingCity) alert(what string) (found adminview.Alert) {
	c.T.Helper()
	all, err := admin.Alerts(c.T.Context(), c.Engine)
	Must(c.T, err)
	for _, a := range all {
		if a.What == what && (found.What == "" || a.Left < found.Left) {
			found = a
		}
	}
	return found
}

var endsAtSigning = Replaced(ProcedureTexts["permit"],
	"not_by: [pass], to: collect}",
	"not_by: [pass], to: collect}\n      grant: {title: Cấp | Grant, issues: result, to: done}")

func TestApplicantGetsCorrectionWhenResultIsWithdrawn(t *testing.T) {
	c := cityOfApplicants(t, endsAtSigning)
	id := c.OpenWithContact(citizen)
	c.Act(id, "pass", "an")
	c.Act(id, "grant", "chi")
	first := c.expect(10*time.Minute, "applicant:result")[0]
	c.correct(id, engine.Reopen, "chi")
	c.wantOnCase(id, "has not been notified of the state of the case", "was about the result")
	wantWords(t, c.expect(10*time.Minute, "applicant:status")[0],
		"rút lại thông báo trước về kết quả", "đang được giải quyết (đính chính)", "Ngày hẹn trả kết quả là")
	c.wantOnCase(id, "was sent a notification of the state of the case")
	c.Act(id, "grant", "chi")
	if again := c.expect(10*time.Minute, "applicant:result")[0]; again.ID == first.ID {
		t.Error("the second result has the id of the first, so a mailbox may drop it")
	}
	c.expect(time.Hour, "")
}

func TestApplicantIsNotifiedOfVoidedCaseOnlyIfNotifiedAboutItBefore(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	notified, unnotified := c.OpenWithContact(citizen), c.OpenWithContact("other@home.example")
	c.Act(notified, "request", "an")
	c.expect(10*time.Minute, "applicant:supplement")
	c.correct(notified, engine.Void, "an")
	c.correct(unnotified, engine.Void, "an")
	wantWords(t, c.expect(10*time.Minute, "applicant:status")[0], "đã hủy", "không phải là từ chối")
}

func TestNotificationOfCaseVoidedAsDuplicateSaysThatAnotherReceiptExists(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	original, duplicate := c.OpenWithContact("other@home.example"), c.OpenWithContact(citizen)
	c.Act(duplicate, "request", "an")
	c.expect(10*time.Minute, "applicant:supplement")
	c.correct(duplicate, engine.Void, "an", engine.KeyDuplicateOf, c.CaseOf("ward", original).Number)
	wantWords(t, c.expect(10*time.Minute, "applicant:status")[0], "đã hủy", "một giấy tiếp nhận khác")
}

func TestApplicantIsNotifiedWhenVoidedCaseIsReplaced(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	voided := c.OpenWithContact(citizen)
	c.correct(voided, engine.Void, "an")
	o := PermitOpening("")
	o.At, o.Follows, o.Input["phone"] = time.Time{}, voided, citizen
	Must(t, ErrOf(c.OpenCase(t.Context(), o)))

	const firstNumber = "ward-260302-0001"
	wantWords(t, c.expect(10*time.Minute, "applicant:status")[0], firstNumber, "đang được giải quyết")
	c.expect(time.Hour, "")
}

// The result is notified at the last moment at which the transition can still be taken back.
func TestApplicantGetsCorrectionWhenNotifiedTransitionIsTakenBack(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	id := c.OpenWithContact(citizen)
	c.Act(id, "pass", "an")
	c.Act(id, "sign", "chi")
	c.expect(10*time.Minute, "applicant:result")
	c.Act(id, engine.TakeBack, "chi")
	wantWords(t, c.expect(10*time.Minute, "applicant:status")[0], "rút lại")
}

func TestApplicantIsToldOnceThatRequestWasTakenBack(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	id := c.OpenWithContact(citizen)
	c.Act(id, "request", "an")
	c.expect(time.Hour, "applicant:supplement")
	c.correct(id, engine.TakeBack, "an")
	wantWords(t, c.expect(10*time.Minute, "applicant:status")[0], "không cần bổ sung", "xin lỗi")
	c.Act(id, "pass", "an")
	c.expect(time.Hour, "")
}

func TestApplicantEmailAddressRejectedByMailServerIsNotRetriedUntilCorrected(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	id, other := c.OpenWithContact("nobody@home.example"), c.OpenWithContact(citizen)
	c.Act(id, "request", "an")
	c.Act(other, "request", "an")
	c.expect(10*time.Minute, "applicant:supplement")
	c.correct(id, engine.Correct, "an", "phone", "Nobody, nobody@home.example")
	c.expect(25*time.Hour, "")
	c.wantOnCase(id, "has not been notified of the office's request", "the applicant's address was rejected at")
	if a := c.alert("notification_rejected"); c.Rejected != 1 || !a.IsDue() || !strings.Contains(a.Cause.EN, "ward-260302-0001") {
		t.Errorf("%d attempts, and the alert %+v", c.Rejected, a)
	}

	c.correct(id, engine.Correct, "an", "phone", "mai@home.example")
	if notified := c.expect(10*time.Minute, "applicant:supplement")[0]; notified.To.Email != "mai@home.example" || c.alert("notification_rejected").What != "" {
		t.Errorf("it went to %s, and the alert is %+v", notified.To.Email, c.alert("notification_rejected"))
	}

	// An address that accepted the message may belong to a stranger, so a corrected address gets the message again.
	c.correct(id, engine.Correct, "an", "phone", "Mai <mai@home.example>")
	c.expect(10*time.Minute, "")
	c.correct(id, engine.Correct, "an", "phone", "mai2@home.example")
	c.wantOnCase(id, "has not been notified of the office's request")
	c.expect(10*time.Minute, "applicant:supplement")
	if items, err := c.Store.Items(t.Context(), "", ""); err != nil || strings.Contains(fmt.Sprintf("%s %s", ItemsText(items), c.log), "home.example") {
		t.Errorf("an address was copied: %v", err)
	}
}

func TestOfficerEmailAddressRejectedByMailServerIsTriedOnceAndRaisesAlert(t *testing.T) {
	c := newNotifyingCity(t, ProcedureTexts["permit"], nil)
	c.Load(Replaced(WardWithMail, "binh@", "nobody@"))
	c.expect(time.Second, "binh:account")
	c.Act(c.OpenWithContact(""), engine.Claim, "binh")
	c.expect(23*time.Hour, "")
	c.expect(25*time.Hour, "")
	if a := c.alert("notification_rejected"); c.Rejected != 1 || !strings.Contains(a.Cause.EN, "binh") {
		t.Errorf("%d attempts, and the alert %+v", c.Rejected, a)
	}
	Must(t, admin.For(c.Client).EraseOfficer(t.Context(), "binh"))
	if items, err := c.Store.Items(t.Context(), "", ""); err != nil || strings.Contains(ItemsText(items), "nobody@") {
		t.Errorf("the address is left: %v", err)
	}
}

func TestMailServerOutagePausesAllEmailsAndTheyAreSentAfterRecovery(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	for range 5 {
		c.Act(c.OpenWithContact(citizen), "request", "an")
	}
	c.IsDown = true
	c.expect(10*time.Minute+4*time.Second, "")
	if n := strings.Count(c.log.String(), "error=down"); n != 1 {
		t.Errorf("%d attempts:\n%s", n, c.log)
	}
	c.expect(61*time.Minute, "")
	if a := c.alert("notifications"); !a.IsDue() {
		t.Errorf("the alert is %+v", a)
	}
	c.IsDown = false
	c.expect(10*time.Minute, strings.TrimSpace(strings.Repeat("applicant:supplement ", 5)))
	if a := c.alert("notifications"); a.What != "" || len(c.Parked()) > 0 {
		t.Errorf("the alert is %+v, and parked are %+v", a, c.Parked())
	}
}

func TestApprovingRestoredBackupSendsOneStatusEmailToApplicantOfEachOpenCase(t *testing.T) {
	ctx, c := t.Context(), cityOfApplicants(t, ProcedureTexts["permit"])
	signed, ended := c.OpenWithContact(citizen), c.OpenWithContact(citizen)
	c.OpenWithContact("")
	c.Act(ended, "withdraw", "an")
	c.Act(signed, "pass", "an")
	c.expect(20*time.Minute, "applicant:result")
	copied := c.MustBackUp(backup.Options{}).Store
	c.Act(signed, "sign", "chi")
	c.expect(10*time.Minute, "applicant:result")

	c.City = OpenCity(t, engine.Config{Store: copied, Plugins: []engine.Plugin{notification.New(notification.Config{Mail: c.Outbox})}})
	c.OpenWithContact(citizen)
	c.expect(20*time.Minute, "")
	c.wantOnCase(signed, "has not been notified")
	if preview, err := admin.For(c.Operator()).Approval(ctx); err != nil || preview.Messages != 1 {
		t.Errorf("the approval announces %+v, %v", preview, err)
	}
	c.Approve()
	wantWords(t, c.expect(time.Second, "applicant:status")[0], "thay cho các thông báo trước", "đang được giải quyết")
	c.expect(time.Hour, "")
}

func TestAdministratorCannotEraseOfficerWhileAccountChangeAlertToThemIsUnsent(t *testing.T) {
	ctx, c := t.Context(), newNotifyingCity(t, ProcedureTexts["permit"], nil)
	file := strings.NewReplacer(
		"an@ward.example, roles: [desk", "an@ward.example, roles: [desk, administrator",
		"  boss: [office]", "  boss: [office]\n  administrator: [desk]",
	).Replace(WardWithMail)
	c.IsDown = true
	c.Load(strings.NewReplacer("binh@ward", "binh@town", "chi@ward", "chi@town").Replace(file))
	administrator := admin.For(c.AsOfficer("ward", "an"))
	if err := administrator.EraseOfficer(ctx, "binh"); !errors.Is(err, errs.ErrUnavailable) {
		t.Errorf("an administrator has silenced an alert: %v", err)
	}
	Must(t, admin.For(c.Client).EraseOfficer(ctx, "chi"))
	c.IsDown = false
	c.expect(time.Minute, "binh:account")
	Must(t, administrator.EraseOfficer(ctx, "binh"))
	items, err := c.Store.Items(ctx, "", "")
	if text := ItemsText(items); err != nil || strings.Contains(text, "binh@") || strings.Contains(text, "chi@") {
		t.Errorf("an address is left in %s, %v", text, err)
	}
	if notified := c.expect(time.Minute, "binh:account")[0]; notified.To.Email != "binh@town.example" {
		t.Errorf("it went to %s", notified.To.Email)
	}
}

// failsFor is a gateway that fails as a whole whenever it gets a message to one officer.
type failsFor struct {
	Outbox
	officer string
}

func (g *failsFor) SendNotification(ctx context.Context, n outbound.Notification) error {
	if n.To.Officer == g.officer {
		return &errs.UnreachableError{Err: errors.New("an internal error")}
	}
	return g.Outbox.SendNotification(ctx, n)
}

func TestOneOfficersFailingNotificationHoldsUpNoOther(t *testing.T) {
	gateway := &failsFor{officer: "an"}
	c := newNotifyingCity(t, ProcedureTexts["permit"], gateway)
	for _, officer := range []string{"an", "binh"} {
		settings := notification.NotificationSettings{Officer: officer, Topics: notification.OfficerTopics, Phone: "0912345678"}
		Must(t, ErrOf(notification.For(c.Client).SetSettings(t.Context(), settings)))
	}
	for _, officer := range []string{"an", "binh"} {
		id := c.OpenWithContact("")
		c.Act(id, "pass", officer)
		c.Act(id, "back", "chi")
	}
	Must(t, errors.Join(c.Advance(t.Context(), Monday.Add(time.Minute)), c.Advance(t.Context(), Monday.Add(2*time.Minute))))
	if !slices.ContainsFunc(gateway.Take(), func(n outbound.Notification) bool { return n.To.Officer == "binh" }) {
		t.Errorf("Binh was told nothing:\n%s", c.log)
	}
}

func TestApplicantIsToldResultIsWithdrawnOnceReopeningOfChildCaseIsConfirmed(t *testing.T) {
	ctx, c := t.Context(), cityOfApplicants(t, ProcedureTexts["permit"])
	id := c.OpenWithContact(citizen)
	c.Act(id, "consult", "an")
	c.expect(time.Minute, "")
	police, child := c.InDistrict("police"), c.Row("ward", id).Children[0].ID
	Must(t, ErrOf(police.Do(ctx, child, engine.Command{Event: "agree", Actor: "dung"})))
	c.expect(time.Minute, "")
	c.Act(id, "sign", "chi")
	c.expect(10*time.Minute, "applicant:result")
	Must(t, ErrOf(police.Do(ctx, child, engine.Command{Event: engine.Reopen, Actor: "dung", Input: map[string]any{engine.KeyReason: "a mistake"}})))
	c.expect(time.Hour, "") // the result stands until a head decides
	c.Act(id, engine.Confirm, "an")
	wantWords(t, c.expect(10*time.Minute, "applicant:status")[0], "rút lại")
}

func TestEmailRejectedByMailServerDoesNotBlockNextEmailToSameApplicant(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	c.RejectedTopic = view.TopicNewDate
	id := c.OpenWithContact(citizen)
	c.Act(id, "more", "an")
	c.expect(10*time.Minute, "")
	c.Act(id, "pass", "an")
	c.expect(10*time.Minute, "")
	c.wantOnCase(id, "has not been notified of the new date", "was rejected at")
	c.Act(id, "sign", "chi")
	if c.expect(10*time.Minute, "applicant:result"); c.Rejected != 1 || c.alert("notification_rejected").What != "" {
		t.Errorf("%d attempts, and the alert %+v", c.Rejected, c.alert("notification_rejected"))
	}
}

func TestApplicantIsNotifiedAgainWhenPeriodToCollectResultExpires(t *testing.T) {
	c := cityOfApplicants(t, Replaced(ProcedureTexts["permit"], "within: 5 days", "within: 35 days"))
	id := c.OpenWithContact(citizen)
	c.Act(id, "pass", "an")
	c.Act(id, "sign", "chi")
	c.expect(10*time.Minute, "applicant:result")
	c.expect(36*24*time.Hour, "applicant:result")
}

func TestMigratingCaseToVersionWithShorterTimeLimitNotifiesApplicantOfNewDueDate(t *testing.T) {
	ctx, c := t.Context(), cityOfApplicants(t, ProcedureTexts["permit"])
	c.OpenWithContact(citizen)
	second := strings.NewReplacer(
		"version: 1", "version: 2",
		"within: 5 working days,", "within: 3 working days,",
	).Replace(WithSupplement.Replace(ProcedureTexts["permit"]))
	Must(t, ErrOf(admin.For(c.Client).Publish(ctx, source.File{Name: "permit.yaml", Text: []byte(second)})))
	c.Load(Replaced(WardWithMail, "version: 1", "version: 2"))
	Must(t, ErrOf(c.Migrate(ctx, engine.Migration{Procedure: "permit", From: 1, To: 2, Reason: "a new law"})))
	wantWords(t, c.expect(10*time.Minute, "applicant:new_date")[0], "05/03")
}

func TestAnOfficersNotificationsMustFailForADayToRaiseAnAlert(t *testing.T) {
	ctx, c := t.Context(), newNotifyingCity(t, ProcedureTexts["permit"], &failsFor{officer: "an"})
	isDueAfter := func(d time.Duration, topics ...view.Topic) bool {
		Must(t, ErrOf(notification.For(c.Client).SetSettings(ctx, notification.NotificationSettings{Officer: "an", Topics: topics, Phone: "0912345678"})))
		id := c.OpenWithContact("")
		c.Act(id, "pass", "an")
		c.Act(id, "back", "chi")
		now, err := c.Engine.Now(ctx)
		for passed := time.Duration(0); passed <= d; passed += time.Hour {
			Must(t, errors.Join(err, c.Advance(ctx, now.Add(passed))))
		}
		all, err := admin.Alerts(ctx, c.Engine)
		Must(t, err)
		return slices.ContainsFunc(all, func(a adminview.Alert) bool { return a.What == "notifications" && a.District == "ward" && a.IsDue() })
	}
	first, unwanted := isDueAfter(time.Hour, notification.OfficerTopics...), isDueAfter(47*time.Hour)
	again, lasting := isDueAfter(time.Hour, notification.OfficerTopics...), isDueAfter(25*time.Hour, notification.OfficerTopics...)
	if first || unwanted || again || !lasting {
		t.Errorf("due after an hour: %t; when nothing is owed: %t; after another hour two days later: %t; a day after that: %t",
			first, unwanted, again, lasting)
	}
}

// withoutSender opens an engine without a Sender, as the command line does. It leaves the sending to the server.
func withoutSender(t *testing.T, s store.Store) *notifyingCity {
	return &notifyingCity{City: OpenCity(t, engine.Config{Store: s, Plugins: []engine.Plugin{notification.New(notification.Config{})}})}
}

func TestRestoreApprovalPreviewCountsApplicantNotificationsThatApprovalWillSend(t *testing.T) {
	c := cityOfApplicants(t, endsAtSigning)
	notified, parked, unread := c.OpenWithContact(citizen), c.OpenWithContact(citizen), c.OpenWithContact(citizen)
	grant := func(id string) {
		c.Act(id, "pass", "an")
		c.Act(id, "grant", "chi")
	}
	grant(notified)
	c.expect(10*time.Minute, "applicant:result")
	grant(parked)
	c.expect(time.Minute, "")
	grant(unread)
	copied := c.MustBackUp(backup.Options{}).Store
	if preview, err := admin.For(withoutSender(t, copied).Operator()).Approval(t.Context()); err != nil || preview.Messages != 2 {
		t.Errorf("the approval announces %+v, %v", preview, err)
	}
	c.City = OpenCity(t, engine.Config{Store: copied, Plugins: []engine.Plugin{notification.New(notification.Config{Mail: c.Outbox})}})
	c.Approve()
	c.expect(20*time.Minute, "applicant:result applicant:result")
}

func TestUndeliveredNotificationIsShownAfterFirstFailureAndAlertsAfterOneDay(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	id := c.OpenWithContact("later@home.example")
	c.Act(id, "request", "an")
	c.expect(11*time.Minute, "")
	if a := c.alert("notifications"); a.Left < 23*time.Hour || a.Left >= 24*time.Hour {
		t.Errorf("the alert is %+v", a)
	}
	withoutSender(t, c.Store).wantOnCase(id, "has not been notified of the office's request")
	if c.expect(24*time.Hour, ""); !c.alert("notifications").IsDue() {
		t.Errorf("after a day the alert is %+v", c.alert("notifications"))
	}
}

func TestNotificationDoesNotCallFirstDueDateNew(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	id := c.OpenWithContact(citizen)
	c.Act(id, "more", "an")
	wantWords(t, c.expect(10*time.Minute, "applicant:new_date")[0], "có ngày hẹn trả mới", "thay cho ngày ghi trên giấy hẹn")

	c = cityOfApplicants(t, Replaced(ProcedureTexts["permit"], "within: 5 working days,", "within: 5 working days, starts: [sign],"))
	c.Act(c.OpenWithContact(citizen), "pass", "an")
	wantWords(t, c.expect(10*time.Minute, "applicant:new_date")[0], "có ngày hẹn trả: ")
}

func TestApplicantIsNotifiedUnderParentCaseNumberWhenChildCaseRequestsDocuments(t *testing.T) {
	c := &notifyingCity{Outbox: new(Outbox)}
	c.City = CityOfParts(t, engine.Config{
		Store:   memory.New(memory.Config{Virtual: true}),
		Plugins: []engine.Plugin{notification.New(notification.Config{Mail: c.Outbox, URL: "https://ward.example/"})},
	}, PartTexts())
	Must(t, c.Advance(t.Context(), Monday))
	id := c.OpenWithContact(citizen)
	c.Act(id, "consult", "an")
	c.expect(time.Hour, "")
	police, children := c.AtPolice(), c.Row("ward", id).Children
	police.Act(children[0].ID, "request", "dung")
	c.expect(time.Minute, "")
	notified := c.expect(15*time.Minute, "applicant:supplement")[0]
	wantWords(t, notified, "ward-260302-0001 ", "Bản vẽ", "12/03", "lookup?number=ward-260302-0001\n")
	if notified.To.Email != citizen || strings.Contains(notified.Text, "0001.") {
		t.Errorf("notification = %+v, want it sent to %s without the child's number", notified, citizen)
	}
	c.wantOnCase(id, "was sent a notification")

	// The second request has the same due date as the first, and the same entry number in its own journal.
	police.Act(children[1].ID, "request", "dung")
	c.expect(15*time.Minute, "")
	police.Act(children[0].ID, "supplied", "dung")
	if next := c.expect(15*time.Minute, "applicant:supplement")[0]; next.ID == notified.ID {
		t.Error("the second request has the id of the first")
	}
	police.Act(children[1].ID, "supplied", "dung")
	c.expect(15*time.Minute, "applicant:status")
}

// spreadStore is a store that acts as if its districts were on different machines, one of which may be down.
type spreadStore struct{ *storetest.Faulty }

func (spreadStore) MixesDistricts() bool { return false }

func TestOutageOfChildCasesDistrictDoesNotTellApplicantDocumentRequestIsCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		s, outbox := spreadStore{storetest.NewFaulty(memory.New(memory.Config{}))}, new(Outbox)
		c := CityOfParts(t, engine.Config{
			Store: s, Poll: 5 * time.Second, Plugins: []engine.Plugin{notification.New(notification.Config{Mail: outbox})},
		}, PartTexts())
		time.Sleep(time.Second)
		defer StartRun(t, c.Engine)()
		expect := func(want ...view.Topic) {
			t.Helper()
			time.Sleep(20 * time.Minute)
			var got []view.Topic
			for _, n := range outbox.Take() {
				if n.To.Email == citizen {
					got = append(got, n.Topics...)
				}
			}
			if !slices.Equal(got, want) {
				t.Fatalf("told of %q, want %q", got, want)
			}
		}
		id := c.OpenWithContact(citizen)
		c.Act(id, "consult", "an")
		expect()
		child := c.Row("ward", id).Children[0].ID
		c.AtPolice().Act(child, "request", "dung")
		expect(view.TopicSupplement)
		s.Inject(storetest.Fault{District: "police"})
		c.Act(id, engine.Claim, "binh")
		expect()
		s.Inject(storetest.Fault{})
		expect()
		c.AtPolice().Act(child, "supplied", "dung")
		expect(view.TopicStatus)
	})
}

// damagedJournal is a store in which the journal of one case cannot be decoded.
type damagedJournal struct {
	store.Store
	id string
}

func (s damagedJournal) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	cases, err := s.Store.Load(ctx, keys)
	for i := range cases {
		if keys[i].Case.String() == s.id {
			cases[i].Journal = slices.Clone(cases[i].Journal)
			cases[i].Journal[0].Bytes = []byte{0xff}
		}
	}
	return cases, err
}

func TestRestoreApprovalPreviewLeavesCorruptCaseOutOfUnsentNotificationCount(t *testing.T) {
	c := cityOfApplicants(t, endsAtSigning)
	damaged, sound := c.OpenWithContact(citizen), c.OpenWithContact(citizen)
	c.expect(10*time.Minute, "") // until the subscription has run, no entry counts as unread
	for _, id := range []string{damaged, sound} {
		c.Act(id, "pass", "an")
		c.Act(id, "grant", "chi")
	}
	copied := damagedJournal{Store: c.MustBackUp(backup.Options{}).Store, id: damaged}
	if preview, err := admin.For(withoutSender(t, copied).Operator()).Approval(t.Context()); err != nil || preview.Messages != 1 {
		t.Errorf("the approval announces %+v, %v", preview, err)
	}
}

func TestApplicantIsNotNotifiedOfDocumentRequestUndoneWithinTenMinutes(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	id := c.OpenWithContact(citizen)
	c.Act(id, "request", "an")
	c.expect(9*time.Minute+59*time.Second, "")
	c.Act(id, engine.TakeBack, "an")
	c.expect(time.Hour, "")

	c.Act(id, "request", "an")
	c.expect(10*time.Minute, "applicant:supplement")
}
