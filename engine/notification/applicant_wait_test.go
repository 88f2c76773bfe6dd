package notification_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
)

// withDraft is a permit whose desk can show the applicant a draft. Nothing is issued with that transition.
var withDraft = strings.NewReplacer(
	"      pass: {", "      show: {title: Gửi nháp | Show the draft, to: confirm}\n      pass: {",
	"\nstates:\n", `
states:
  confirm:
    title: Xác nhận bản nháp | Confirm the draft
    owner: desk
    duty: Theo dõi | Follow up
    waits_for: applicant
    within: 2 working days
    transitions:
      wrong: {title: Sai | Wrong, by: [applicant, desk], to: check}
      silence: {title: Im lặng là đồng ý | Silence is consent, after: expiry, to: sign}
`).Replace(ProcedureTexts["permit"])

// Two working days from Monday 2 March end on Wednesday the 4th.
func TestApplicantGetsOneMessageForEachWait(t *testing.T) {
	c := cityOfApplicants(t, withDraft)
	id := c.OpenWithContact(citizen)
	c.Act(id, "show", "an")
	c.expect(5*time.Minute, "")
	c.correct(id, engine.Note, "an")
	first := c.expect(5*time.Minute, "applicant:supplement")[0] // the note does not postpone it
	wantWords(t, first, "xác nhận bản nháp", "04/03", "“Im lặng là đồng ý”")

	c.correct(id, engine.Note, "an")
	c.expect(20*time.Minute, "")

	c.Act(id, "wrong", "an")
	c.Act(id, "show", "an")
	if second := c.expect(10*time.Minute, "applicant:supplement")[0]; second.ID == first.ID {
		t.Error("the second wait has the id of the first, so a mailbox may drop it")
	}
}

func TestWaitThatBeganEarlierIsNotAnnouncedByLaterEntries(t *testing.T) {
	before := CityRunning(t, withDraft)
	Must(t, before.Advance(t.Context(), Monday))
	id := before.OpenWithContact(citizen)
	before.Act(id, "show", "an")

	c := withNotifications(before)
	c.correct(id, engine.Note, "an")
	c.expect(time.Hour, "")
	c.wantOnCase(id, "has not been notified of the office's request")

	c.Act(id, "wrong", "an")
	c.Act(id, "show", "an")
	c.expect(10*time.Minute, "applicant:supplement")
}

func TestWaitIsAnnouncedAfterClosingOnlyIfItEndsBeforeOpening(t *testing.T) {
	for limit, want := range map[string]string{"4 hours": "applicant:supplement", "2 working days": ""} {
		c := cityOfApplicants(t, Replaced(withDraft, "2 working days", limit))
		id := c.OpenWithContact(citizen)
		c.expect(7*time.Hour+55*time.Minute, "") // until 16:55
		c.Act(id, "show", "an")
		c.expect(9*time.Minute, "")
		c.expect(time.Minute, want)
	}
}

func TestMeaningOfSilenceIsToldIfAllBranchesAgree(t *testing.T) {
	for otherwise, isTold := range map[string]bool{"check": true, "lapsed": false} {
		branches := "after: expiry, choose: [{when: data.size > 1, to: sign}, {to: " + otherwise + "}]"
		c := cityOfApplicants(t, Replaced(withDraft, "after: expiry, to: sign", branches))
		c.Act(c.OpenWithContact(citizen), "show", "an")

		text := c.expect(10*time.Minute, "applicant:supplement")[0].Text
		if strings.Contains(text, "Quá hạn đó") != isTold {
			t.Errorf("with a branch to %s, the message is:\n%s", otherwise, text)
		}
	}
}

func TestNoteOnParentNeitherAnnouncesEarlierWaitOfChildNorHidesNewOne(t *testing.T) {
	before := CityOfParts(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, PartTexts())
	Must(t, before.Advance(t.Context(), Monday))
	earlier, later := before.OpenWithContact("other@home.example"), before.OpenWithContact(citizen)
	before.Act(earlier, "consult", "an")
	before.Act(later, "consult", "an")
	Must(t, before.RunOnce(t.Context()))
	before.AtPolice().Act(before.Row("ward", earlier).Children[0].ID, "request", "dung")

	c := withNotifications(before)
	c.correct(earlier, engine.Note, "an")
	c.correct(later, engine.Note, "an")
	c.expect(time.Hour, "")

	c.AtPolice().Act(c.Row("ward", later).Children[0].ID, "request", "dung")
	c.expect(15*time.Minute, "applicant:supplement")
}

// withNotifications opens an engine that sends notifications, on the store of a city that has sent none.
func withNotifications(before *City) *notifyingCity {
	c := &notifyingCity{Outbox: new(Outbox)}
	plugin := notification.New(notification.Config{Mail: c.Outbox})
	c.City = OpenCity(before.T, engine.Config{Store: before.Store, Plugins: []engine.Plugin{plugin}, Language: "vi"})
	return c
}

// The receipt of Monday 2 March promises the result for Monday 9 March.
func TestApplicantIsToldOnceThatPauseCancelsAppointmentAndThenOfNewDate(t *testing.T) {
	c := cityOfApplicants(t, ProcedureTexts["permit"])
	id := c.OpenWithContact(citizen)
	c.Act(id, "consult", "an")
	wantWords(t, c.expect(10*time.Minute, "applicant:status")[0], "hoãn", "thứ hai 09/03", "không còn hiệu lực")

	note := engine.Command{Event: engine.Note, Actor: "an", Input: map[string]any{engine.KeyReason: "Đã gọi điện"}}
	Must(t, ErrOf(c.Do(t.Context(), id, note)))
	c.expect(48*time.Hour, "") // until Wednesday, so the pause covers one whole day

	c.AtPolice().Act(c.Row("ward", id).Children[0].ID, "agree", "dung")
	Must(t, c.RunOnce(t.Context()))
	wantWords(t, c.expect(10*time.Minute, "applicant:new_date")[0], "thứ ba 10/03")
	c.expect(time.Hour, "")
}

func TestPauseThatCancelsNoAppointmentIsNotAnnounced(t *testing.T) {
	t.Run("the date has passed", func(t *testing.T) {
		c := cityOfApplicants(t, ProcedureTexts["permit"])
		id := c.OpenWithContact(citizen)
		c.expect(8*24*time.Hour, "")
		c.Act(id, "consult", "an")
		c.expect(time.Hour, "")
	})
	t.Run("the timer has stopped", func(t *testing.T) {
		c := cityOfApplicants(t, Replaced(ProcedureTexts["permit"], "stops: [collect]", "stops: [sign]"))
		c.Act(c.OpenWithContact(citizen), "pass", "an")
		c.expect(time.Hour, "")
	})
	t.Run("the case is confidential", func(t *testing.T) {
		c := cityOfApplicants(t, ConfidentialPermit)
		c.Act(c.OpenWithContact(citizen), "consult", "an")
		c.expect(time.Hour, "")
	})
}
