package notification_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// newWarnedCases returns two cases that An has claimed. The clock shows 09:00 on Monday 9 March, the day on which they
// are due. Their first step is late, and An has been notified of Friday's warnings.
func newWarnedCases(t *testing.T) (c *notifyingCity, first, second string) {
	c = newNotifyingCity(t, Replaced(ProcedureTexts["permit"], "1 working day after", "1 working day before"), nil)
	first, second = c.OpenWithContact(""), c.OpenWithContact("")
	c.Act(first, engine.Claim, "an")
	c.Act(second, engine.Claim, "an")
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 6)))
	c.Take()
	c.expect(24*time.Hour, "an:due+digest")
	return c, first, second
}

func (c *notifyingCity) assign(id, officer string) {
	c.T.Helper()
	cmd := engine.Command{Event: engine.Assign, Actor: "an", Input: map[string]any{engine.KeyOfficer: officer}}
	_, err := c.Do(c.T.Context(), id, cmd)
	Must(c.T, err)
}

func TestNewAssigneeGetsDueDateWarningOnceEvenIfItWasIssuedBeforeAssignment(t *testing.T) {
	c, id, _ := newWarnedCases(t)
	c.assign(id, "binh")
	wantWords(t, c.expect(10*time.Minute, "binh:due")[0], "Hạn 17:00 thứ hai 09/03")
	c.assign(id, "an")
	c.expect(10*time.Minute, "")
	c.assign(id, "binh")
	c.expect(5*time.Hour, "")
	c.Act(id, "pass", "binh")
	c.expect(10*time.Minute, "chi:due")

	// An had used up his limit, so his turn expires again when the case comes back to him.
	const want = "opened claimed expired warned assigned assigned expired assigned moved"
	if got := EntryKinds(c.Entries("ward", id)); got != want {
		t.Errorf("journal = %s, want %s", got, want)
	}

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 8)))
	left, err := c.Store.Items(t.Context(), "pending-notification", "ward")
	Must(t, err)
	if len(left) > 0 {
		t.Errorf("pending after the due date: %s", ItemsText(left))
	}
}

func TestDueDateWarningIsSentPromptlyIfBatchingWouldDelayItPastDueDate(t *testing.T) {
	c, first, second := newWarnedCases(t)
	c.expect(6*time.Hour, "")
	c.assign(first, "binh")
	c.expect(10*time.Minute, "binh:due")
	c.assign(second, "binh")
	c.expect(10*time.Minute, "binh:due")
}

func TestSubstituteGetsDueDateWarningIssuedBeforeAssigneeWentOnLeave(t *testing.T) {
	c, _, _ := newWarnedCases(t)
	c.Load(WardWithMail + `leave: [{officer: an, from: "2026-03-09", to: "2026-03-09", substitute: binh}]`)
	c.expect(10*time.Minute, "binh:due")
}

// Chi is the only signer, and her step is due on Tuesday. She gets the case on Wednesday. If her head assigns it, she
// has until Thursday evening. If she claims it, she keeps the date that she has missed.
func TestOnlyOfficerWhomHeadAssignsLateIsNotCalledLateInListOrDigest(t *testing.T) {
	for name, isAssigned := range map[string]bool{"assigned": true, "claimed": false} {
		t.Run(name, func(t *testing.T) {
			c := newNotifyingCity(t, ProcedureTexts["permit"], nil)
			c.Load(Replaced(WardWithMail, "head: chi", "head: an"))
			id := c.OpenWithContact("")
			c.Act(id, "pass", "binh")
			Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 2)))
			if isAssigned {
				c.assign(id, "chi")
			} else {
				c.Act(id, engine.Claim, "chi")
			}
			c.Take()

			thursday := Monday.AddDate(0, 0, 3)
			Must(t, c.Advance(t.Context(), thursday))
			var told string
			for _, n := range c.Take() {
				if n.To.Officer == "chi" {
					told += n.Subject + "\n" + n.Text
				}
			}
			isCalledLate := strings.Contains(strings.ToLower(told), "chậm")
			if isCalledLate == isAssigned || strings.Contains(told, "Hạn 17:00 thứ năm 05/03") != isAssigned {
				t.Errorf("Chi is told:\n%s", told)
			}

			late := c.CaseIDs(view.Query{Officer: "chi", Report: view.ReportFilter{StepLate: true}})
			if (len(late) == 0) != isAssigned {
				t.Errorf("the list of Chi's late steps is %v", late)
			}
			worklist, err := c.Cases(t.Context(), view.Query{Mine: "chi"})
			Must(t, err)
			cal, err := c.Calendar(t.Context(), "")
			Must(t, err)
			status := worklist.Cases[0].SLAStatus(cal, thursday)
			if headline := status.Headline.In("en"); strings.HasPrefix(headline, "Step late") == isAssigned {
				t.Errorf("Chi's worklist says %q", headline)
			}
		})
	}
}

func TestOfficerIsNotifiedWhenSupplementArrives(t *testing.T) {
	for supplier, want := range map[string]string{"an": "binh:returned", "binh": ""} {
		t.Run("entered by "+supplier, func(t *testing.T) {
			c := newNotifyingCity(t, ProcedureTexts["permit"], nil)
			id := c.OpenWithContact("")
			c.Act(id, "request", "binh")
			c.expect(time.Hour, "")

			c.Act(id, "supplied", supplier)
			for _, notified := range c.expect(0, want) {
				wantWords(t, notified, "1 hồ sơ quay lại", "Không còn chờ người nộp")
			}
			c.expect(time.Hour, "")
		})
	}
}

// The documents come with a transition that stays in the waiting state, so the engine itself records that the wait is
// over.
func TestDeskOfficersExceptSubmitterAreNotifiedWhenLastRequestedDocumentArrives(t *testing.T) {
	notified := map[string]string{engine.ActorApplicant: "an:returned binh:returned", "an": "binh:returned"}
	for supplier, want := range notified {
		t.Run("brought by "+supplier, func(t *testing.T) {
			withBring := Replaced(WithSupplement.Replace(ProcedureTexts["permit"]),
				"      supplied:", "      bring: {title: Bring, by: [applicant, desk], needs: [plan]}\n      supplied:")
			c := newNotifyingCityOf(t, withBring, nil)
			id := c.OpenWithContact("")
			request := map[string]any{engine.KeyReason: "The plan, please", engine.KeyLacks: "plan"}
			Must(t, ErrOf(c.Do(t.Context(), id, engine.Command{Event: "request", Actor: "binh", Input: request})))
			c.expect(time.Hour, "")

			plan, err := c.Upload(t.Context(), strings.NewReader("%PDF-1.7 plan"))
			Must(t, err)
			bring := engine.Command{Event: "bring", Actor: supplier, Input: map[string]any{"plan": plan.ID}}
			Must(t, ErrOf(c.Do(t.Context(), id, bring)))
			c.expect(0, want)
		})
	}
}
