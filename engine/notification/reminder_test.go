package notification_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
)

// These tests begin on Monday 2 March at 09:00.

const day = 24 * time.Hour

// waitingFor returns withDraft with another limit for its wait, and with more keys and transitions in that state.
func waitingFor(limit, keys, transitions string) string {
	return Replaced(withDraft, "    within: 2 working days\n    transitions:\n",
		"    within: "+limit+"\n    "+keys+"\n    transitions:\n      "+transitions+"\n")
}

const weekly = "remind: {title: Nhắc lại | Reminder, after: every 7 days, issues: notice}"

// beginWait opens a case that waits for its applicant, and lets the first message go out. It is then 09:10.
func (c *notifyingCity) beginWait() (id string) {
	id = c.OpenWithContact(citizen)
	c.Act(id, "show", "an")
	c.expect(10*time.Minute, "applicant:supplement")
	return id
}

// The wait ends on Friday the 20th. The warnings fall on the mornings of the 13th and the 18th, and the notice at the
// end of Monday the 16th, because 12 days end on a Saturday.
func TestWarningsAndNoticesOfWaitReachApplicant(t *testing.T) {
	c := cityOfApplicants(t, waitingFor("18 days", "warn_at: [7 days before, 2 days before]",
		"nudge: {title: Xin xác nhận sớm | Please confirm soon, after: 12 days, issues: notice}"))
	c.beginWait()

	c.expect(10*day, "")
	first := c.expect(day, "applicant:supplement")[0]
	wantWords(t, first, "Nhắc lại: ", "xác nhận bản nháp", "20/03")
	c.expect(3*day, "")
	wantWords(t, c.expect(day, "applicant:supplement")[0], "Xin xác nhận sớm")
	if last := c.expect(day, "applicant:supplement")[0]; last.ID == first.ID {
		t.Error("two reminders have one id, so a mailbox may drop the second")
	}
	c.expect(2*day, "")
	c.CheckAudit()
}

// Thirty days end on Wednesday 1 April, and the third working day before that is Friday 27 March.
func TestApplicantIsRemindedOnceByDefault(t *testing.T) {
	c := cityOfApplicants(t, waitingFor("30 days", "", ""))
	id := c.beginWait()

	c.expect(24*day, "")
	wantWords(t, c.expect(day, "applicant:supplement")[0], "Nhắc lại: ", "01/04")
	c.correct(id, engine.Note, "an")
	c.expect(5*day, "")
	c.CheckAudit()
}

func TestApplicantWhoHasAnsweredIsNotReminded(t *testing.T) {
	c := cityOfApplicants(t, waitingFor("30 days", "", weekly))
	id := c.beginWait()

	c.expect(7*day+16*time.Hour, "") // the first reminder is in the journal, but the office has not opened yet
	c.Act(id, "wrong", "an")
	for _, n := range c.expect(day, "applicant:status") {
		if strings.Contains(n.Subject, "Nhắc lại") {
			t.Errorf("subject = %q, want no reminder", n.Subject)
		}
	}
}

func TestOutageWritesEveryReminderButSendsOneMessage(t *testing.T) {
	now := Monday
	outbox := new(Outbox)
	c := CityWith(t, engine.Config{
		Store: memory.New(memory.Config{}), SystemClock: func() time.Time { return now }, Skew: -1,
		Plugins: []engine.Plugin{notification.New(notification.Config{Mail: outbox})},
	}, waitingFor("60 days", "", weekly))
	toApplicant := func(d time.Duration) (count int) {
		now = now.Add(d)
		for range 3 {
			Must(t, c.RunOnce(t.Context()))
		}
		for _, n := range outbox.Take() {
			if n.To.Officer == "" {
				count++
			}
		}
		return count
	}

	id := c.OpenWithContact(citizen)
	c.Act(id, "show", "an")
	if first, later := toApplicant(time.Hour), toApplicant(30*day); first != 1 || later != 1 {
		t.Errorf("%d messages about the wait and %d after the outage, want 1 and 1", first, later)
	}
	if got := strings.Count(EntryKinds(c.Entries("ward", id)), "stayed"); got != 4 {
		t.Errorf("%d reminders in the journal, want those of 9, 16, 23 and 30 March", got)
	}
	c.CheckAudit()
}

// The step is due on Tuesday. Its reminders fall at closing time on Friday the 6th and on Wednesday the 11th.
func TestRepeatedWarningReachesAssigneeOfLateStep(t *testing.T) {
	permit := Replaced(ProcedureTexts["permit"], "1 working day\n", "1 working day\n    warn_at: every 3 working days after\n")
	c := cityOfApplicants(t, Replaced(permit, "within: 5 working days", "within: 50 working days"))
	settings := notification.NotificationSettings{Officer: "binh", Topics: []view.Topic{view.TopicDue}}
	Must(t, ErrOf(notification.For(c.Client).SetSettings(t.Context(), settings)))
	c.Act(c.OpenWithContact(""), engine.Claim, "binh")

	c.expect(4*day, "")
	wantWords(t, c.expect(3*day, "binh:due")[0], "trễ hạn hoặc sắp đến hạn")
	c.expect(2*day, "")
	c.expect(day, "binh:due")
}
