package upgrade

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/view"
)

// harbourRelease is the first release whose fixture has what this file checks.
const harbourRelease = "0.12.0"

// cashBookRelease is the first release that records refunds and lists, and whose migrations compute a fee again.
const cashBookRelease = "0.13.0"

// dues returns the due dates of the timers of a case, in Viet Nam's time.
func (in *installation) dues(t *testing.T, name string) map[string]string {
	vietnam := time.FixedZone("", 7*60*60)
	dues := map[string]string{}
	for _, timer := range in.read(t, name).Dues {
		if timer.Due != nil {
			dues[timer.Name] = timer.Due.In(vietnam).Format("2 Jan 15:04")
		}
	}
	return dues
}

func (in *installation) checkLimitsFromDates(t *testing.T) {
	// The boat arrived on 3 November, berthed on the 8th at 18:00, and sails on 18 December. The legal limit of 21 days
	// leaves out 14 and 15 November and the holiday on the 24th, so it ends with the 27th.
	dues := in.dues(t, "harbour/dated")
	equal(t, "21 days from the arrival", dues["legal"], "28 Nov 00:00")
	equal(t, "5 days before that", dues["draft"], "23 Nov 00:00")
	equal(t, "10 days before the sailing", dues["clearance"], "9 Dec 00:00")
	equal(t, "72 hours from the berthing", dues["report"], "11 Nov 18:00")
	equal(t, "until next 21 December", dues["season"], "21 Dec 17:00")

	// The wait began on 9 November, and leaves out the 11th.
	equal(t, "a wait of 3 days", in.dues(t, "harbour/invited")["visit"], "14 Nov 00:00")
}

// deadlineClasses returns the class of each warning and each timed transition of a case, in order.
func (in *installation) deadlineClasses(t *testing.T, name string) (classes []string) {
	for _, e := range in.read(t, name).History {
		if e.Deadline != nil && e.Kind != view.EntryExpired {
			classes = append(classes, strings.TrimSpace(e.Event+" "+e.Deadline.Class))
		}
	}
	return classes
}

// checkReminders checks what the 23 hours from the opening of the cases have brought.
func (in *installation) checkReminders(t *testing.T) {
	equal(t, "a step that is 6 working hours late", in.deadlineClasses(t, "harbour/dated"),
		[]string{"reminder", "reminder", "reminder"})
	equal(t, "a wait for the applicant", in.deadlineClasses(t, "harbour/invited"),
		[]string{"remind reminder", "remind reminder", "applicant"})
	equal(t, "a request that was 4 working hours late", in.deadlineClasses(t, "harbour/opinion"),
		[]string{"ahead", "reminder", "reminder"})
	equal(t, "the condition of its answer", in.read(t, "harbour/consulting").Children[0].Condition, "Only at high tide")
}

func (in *installation) checkComputedAndRemovedValues(t *testing.T) {
	migratedFee := "90000"
	if in.predates(cashBookRelease) {
		migratedFee = "80000"
	}
	for _, want := range []struct{ name, field, value string }{
		{"harbour/cleared", "berth", ""},
		{"harbour/cleared", "fee_due", "108000"}, // corrected to 12 metres
		{"harbour/cleared", "is_minor", "false"},
		{"harbour/exempt", "is_minor", "true"},
		{"harbour/exempt", "fee_due", "0"},
		{"harbour/kept-fee", "fee_due", migratedFee},
	} {
		equal(t, want.field+" of "+want.name, in.read(t, want.name).Values.Text(want.field), want.value)
	}
	equal(t, "the berth at the opening", in.read(t, "harbour/cleared").History[0].Data["berth"], "B7")
	equal(t, "the version that kept the fee", in.read(t, "harbour/kept-fee").Version, 2)
}

func (in *installation) checkBookOfFees(t *testing.T) {
	monday := calendar.DateOf(2026, 11, 9)
	query := engine.SlipQuery{Kind: view.SlipLogbook, From: monday, Until: monday + 2}
	logbook, err := in.eng.Operator().InDistrict("harbour").Slip(t.Context(), query)
	must(t, err)

	type row struct {
		Day    calendar.Date
		Amount int64
	}
	got := map[string][]row{}
	for _, payment := range logbook.Fees.Payments {
		got[payment.Number] = append(got[payment.Number], row{payment.Day, payment.Amount.Value})
	}
	want := map[string][]row{
		in.want.Cases["harbour/paid-earlier"]: {{monday, boatFee}},
		in.want.Cases["harbour/not-paid"]:     {{monday + 1, 0}},
		in.want.Cases["harbour/voided"]:       {{monday + 1, boatFee}},
		in.want.Cases["harbour/reissued"]:     {{monday + 1, boatFee}},
		in.want.Cases["harbour/replacement"]:  {{monday + 1, 9000}}, // what exceeds the voided case's payment
	}
	if !in.predates(cashBookRelease) {
		want[in.want.Cases["harbour/refunded"]] = []row{{monday + 1, boatFee}, {monday + 1, -9000}}
		want[in.want.Cases["harbour/fleet"]] = []row{{monday + 1, fleetFee}}
	}
	equal(t, "the payments", got, want)
}

// checkLists checks a list whose second item was removed after it had failed its survey.
func (in *installation) checkLists(t *testing.T) {
	fleet := in.read(t, "harbour/fleet")
	equal(t, "the boats", fleet.Values.Text("boats"),
		"[map[defects:1 mark:HP-1 metres:10 n:1 skipper:Lý Văn Sóng] map[mark:HP-3 metres:25 n:3]]")
	equal(t, "the offices", fleet.Values.Text("offices"), "[pilot]")
	equal(t, "the fee for 35 metres", fleet.Values.Text("fee_due"), "35000")

	followUp := in.read(t, "harbour/survey.2")
	equal(t, "the boat of the follow-up", followUp.Values.Text("boats"), "[map[mark:HP-2 n:2]]")
	equal(t, "the objection that stands", followUp.EarlierObjections[0].ObjectionReason, "The hull leaks")
}

// checkDesk checks a reissue, a declined application, a part of a supplement, and a call to an applicant.
func (in *installation) checkDesk(t *testing.T) {
	reissued := in.read(t, "harbour/reissued")
	equal(t, "the state after the reissue", reissued.State, "check")
	stands := func(e view.Entry) bool { return e.Event == "give_result" && !e.IsUndone }
	equal(t, "the first hand-over stands", slices.ContainsFunc(reissued.History, stands), true)

	equal(t, "the declined application", in.read(t, "harbour/declined").State, "declined")

	waiting := in.read(t, "harbour/part-supplied")
	equal(t, "what is still missing", waiting.Lacks, []string{"Photograph"})
	equal(t, "who rang", waiting.ApplicantNotification.CalledBy, "sa")
}

// checkExclusions checks that, of the two officers whom the opening excluded, one still is. So is binh, who was
// excluded later.
func (in *installation) checkExclusions(t *testing.T) {
	c, err := in.as("oanh").Case(t.Context(), in.want.Cases["confidential"])
	must(t, err)
	var excluded []string
	for _, officer := range c.Excluded {
		excluded = append(excluded, officer.ID)
	}
	equal(t, "the excluded officers", excluded, []string{"binh", "chi"}, cmpopts.SortSlices(strings.Compare))
}

// checkTasks checks that the lease still keeps other workers out, and still counts the attempts.
func (in *installation) checkTasks(t *testing.T) {
	equal(t, "the task that gave up", in.read(t, "task-failed").State, "by_hand")

	others, err := in.operator().LeaseTasks(t.Context(), "registry", 1, time.Hour)
	must(t, err)
	equal(t, "the leases of another worker", len(others.Leases), 0)

	lease, err := in.operator().ExtendLease(t.Context(), "registry", in.want.Lease, time.Hour)
	must(t, err)
	equal(t, "the attempt", lease.Attempt, 2)
}

// checkLeaveAndWebhooks runs the background work. That must tell an officer of their leaves, and must not post to a
// webhook that has stopped until somebody retries it.
func (in *installation) checkLeaveAndWebhooks(t *testing.T) {
	must(t, in.eng.RunOnce(t.Context()))
	operator := in.eng.Operator().InDistrict("harbour")
	district, err := operator.District(t.Context())
	must(t, err)
	first := calendar.DateOf(2026, 12, 7)
	equal(t, "the leave", district.Leave, []view.Leave{{Officer: "tu", From: first, To: first + 1}}, cmpopts.EquateEmpty())
	equal(t, "the messages", in.receiver.accountMail,
		[]string{"Your absence was recorded", "Your absence was recorded", "Your absence was cancelled"})

	suspended, err := webhook.For(operator.InDistrict("list-ward")).List(t.Context())
	must(t, err)
	equal(t, "a webhook that the approval did not name is suspended", suspended.Webhooks[0].IsSuspended, true)

	hooks, err := webhook.For(operator).List(t.Context())
	must(t, err)
	equal(t, "a webhook that is gone has stopped", hooks.Webhooks[0].IsStopped, true)
	must(t, webhook.For(operator).Retry(t.Context(), hooks.Webhooks[0].ID))
	must(t, in.eng.RunOnce(t.Context()))
	equal(t, "the secrets of its next post", in.receiver.goneSecrets, 2)
}
