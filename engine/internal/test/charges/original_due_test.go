package charges

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// See [ward.play] for the notation of stories.

// pausingLicence pauses its 88 hours in every wait, has a posting of 16 hours, and allows 120 for a complex case.
var pausingLicence = edited(licence,
	"within: 88 working hours", "within: [{when: data.complex, within: 120 working hours}, 88 working hours]",
	"timers:\n", "data: {complex: {type: boolean, title: Complex}}\ntimers:\n",
	"[reason, lacks], at_most: 1, issues: supplement_request", "[reason], at_most: 1, issues: notice",
	"by: desk, issues: receipt", "by: desk, needs: [complex], issues: receipt",
	"    stops: [lacking,", "    paused_in: [opinions, tax, posting]\n    stops: [lacking,",
	"      refer: {", "      post: {title: Post, to: posting}\n      refer: {",
	"      assessed: {", "      post: {to: posting}\n      assessed: {",
	"  lacking:\n", `  posting:
    owner: expert
    duty: Await the end of the posting
    waits_for: date
    within: 16 working hours
    transitions:
      posted: {title: Posted, to: sign}
  lacking:
`)

// originalDueFor89 returns a ward whose case was received at hour 1, and is being examined.
func originalDueFor89(t *testing.T) *ward {
	w := newWardAskingProvince(t, pausingLicence)
	w.play("1 em open complex=false\n2 em pass unit=land")
	return w
}

// wantOriginalDue checks the original due date and its postponements, written as "hour status, hours attester, …". It
// also checks that a list which is filtered by status has the case only for that status.
func (w *ward) wantOriginalDue(want string) {
	w.t.Helper()
	client := w.engine.Operator().InDistrict("ward")
	c, err := client.Case(w.t.Context(), w.id)
	w.must(err)

	got := fmt.Sprint(hours(w.history().Entries[0].DayCalendar.Between(instant(0), c.OriginalDue.Due)), " ", c.OriginalDue.Status)
	for _, d := range c.OriginalDue.Postponements {
		got += fmt.Sprint(", ", hours(time.Duration(d.Seconds)*time.Second), " ", d.AttestedBy)
	}
	if got != want {
		w.t.Errorf("the original due date is %q, want %q", got, want)
	}

	for _, status := range []casefile.OriginalDueStatus{"late", "pending", "kept", "confirmed", "unconfirmed"} {
		list, err := client.Cases(w.t.Context(), view.Query{Report: view.ReportFilter{OriginalDue: status}})
		w.must(err)
		isListed := slices.ContainsFunc(list.Cases, func(listed view.ListedCase) bool { return listed.ID == w.id })
		if isListed != (status == c.OriginalDue.Status) {
			w.t.Errorf("a case that is %s is listed as %s: %t", c.OriginalDue.Status, status, isListed)
		}
	}
}

func TestEveryMoveOfLegalDueDateIsListedAsPostponement(t *testing.T) {
	const (
		asked   = "10 binh ask reason\n"
		issued  = "10 binh submit\n11 chair sign\n13 kim issue\n"
		refused = "10 binh submit\n11 chair refuse reason\n13 em give\n"
		again   = "31 em open complex=false\n"
	)
	for name, test := range map[string]struct{ story, want string }{
		"at the last moment":  {"89", "89 pending"},
		"late":                {"90", "89 late"},
		"collected late":      {issued + "200 em give", "89 kept"},
		"refused":             {refused + "200", "89 kept"},
		"reissued":            {issued + "30 em reissue reason\n90", "89 unconfirmed, 29 office"},
		"still waiting":       {asked + "99", "89 unconfirmed, 10 office"},
		"restarted at once":   {asked + "10 em supplied\n90", "89 unconfirmed, 9 office"},
		"supplied in person":  {asked + "30 applicant supplied\n90", "89 confirmed, 29 applicant"},
		"just covered":        {asked + "30 applicant supplied\n31 binh prolong reason\n118", "89 confirmed, 29 applicant, 16 office"},
		"no longer covered":   {asked + "30 applicant supplied\n31 binh prolong reason\n119", "89 unconfirmed, 29 applicant, 16 office"},
		"suspended":           {"10 binh suspend reason\n30 binh resume\n90", "89 unconfirmed, 20 office"},
		"outside wait":        {"10 binh refer\n210 binh assessed\n211 chair sign\n213 kim issue\n214 em give", "89 unconfirmed, 200 office"},
		"taken back":          {"10 binh refer\n30 binh assessed\n30.1 binh take_back\n50 binh assessed", "89 pending, 40 office"},
		"another district":    {"10 binh consult\n11 lam agree in=fire\n30 son agree in=roads\n90", "89 confirmed, 20 other_district"},
		"own unit":            {"10 binh consult\n11 son agree in=roads\n30 lam agree in=fire\n90", "89 unconfirmed, 20 office"},
		"posted by choice":    {"10 binh post\n27 binh posted\n90", "89 unconfirmed, 17 office"},
		"corrected":           {"10 em correction.replace complex=true reason\n10 head correction.confirm\n90", "89 unconfirmed, 32 office"},
		"withdrawn by desk":   {"10 em withdraw", "89 unconfirmed, 88 office"},
		"withdrawn in person": {"10 applicant withdraw", "89 confirmed, 88 applicant"},
		"reopened":            {"10 em withdraw\n18 em correction.reopen reason\n18 head correction.confirm", "89 pending"},
		"refused, refiled":    {refused + again + "90", "89 unconfirmed, 30 office"},
		"granted, then anew":  {issued + "14 em give\n" + again + "90", "119 pending"},
		"refiled twice":       {refused + again + "33 applicant withdraw\n41 em open complex=false\n90", "89 confirmed, 30 office, 10 applicant"},
		"replaced":            {"10 em correction.void reason\n10 head correction.confirm\n11 em open complex=true\n90", "89 unconfirmed, 32 office"},
	} {
		t.Run(name, func(t *testing.T) {
			w := originalDueFor89(t)
			w.play(test.story)
			w.wantOriginalDue(test.want)
		})
	}
}

func TestWaitingPeriodIsConfirmedOnlyIfEveryGrantNeedsIt(t *testing.T) {
	// Every way to the signature now leads through the posting.
	definition := strings.ReplaceAll(pausingLicence, "to: sign}", "to: posting}")
	definition = edited(definition, "Posted, to: posting}", "Posted, to: sign}")
	for name, test := range map[string]struct{ story, want string }{
		"posted":              {"10 binh post\n27 binh posted\n90", "89 confirmed, 17 procedure"},
		"left posted":         {"10 binh post\n50 binh posted\n90", "89 unconfirmed, 40 office"},
		"parked, then posted": {"10 binh refer\n50 binh post\n67 binh posted\n90", "89 unconfirmed, 57 office"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWardAskingProvince(t, definition)
			w.play("1 em open complex=false\n2 em pass unit=land\n" + test.story)
			w.wantOriginalDue(test.want)
		})
	}
}

// The wait for opinions begins at hour 10 and times out at hour 34. The timer then stays paused, while the case waits
// for a declaration by the applicant. Roads is in another district, and Fire is the ward's own unit.
func TestTimeoutIsConfirmedOnlyIfAnotherDistrictWasSilent(t *testing.T) {
	definition := edited(pausingLicence,
		"paused_in: [opinions,", "paused_in: [declaration, opinions,",
		"Proceed without them, to: sign", "Proceed without them, after: expiry, to: declaration",
		"  lacking:\n", `  declaration:
    owner: desk
    duty: Await a declaration
    waits_for: applicant
    within: 80 working hours
    transitions:
      declared: {title: Declared, by: [applicant, desk], to: sign}
      answered_late: {title: Answered late, after: any child, to: sign}
  lacking:
`)
	const (
		roadsIsSilent = "10 binh consult\n11 lam agree in=fire\n35\n"
		fireIsSilent  = "10 binh consult\n11 son agree in=roads\n35\n"
		reopened      = "36 em withdraw\n36 em correction.reopen reason\n36 head correction.confirm\n"
		askedAgain    = "10 binh consult\n11 son agree in=roads\n33 binh request.ask request=roads reason\n35\n"
		bothWaits     = "because the office had to wait for an answer and the office had to wait for the applicant."
	)
	for name, test := range map[string]struct{ story, want string }{
		"late answer":          {roadsIsSilent + "38 son agree in=roads\n90", "89 confirmed, 28 other_district"},
		"declared in person":   {roadsIsSilent + "38 applicant declared\n90", "89 confirmed, 28 applicant"},
		"declared at the desk": {roadsIsSilent + "38 em declared\n90", "89 unconfirmed, 28 office"},
		"ended, then reopened": {roadsIsSilent + reopened + "38 em declared\n90", "89 unconfirmed, 28 office"},
		"asked again too late": {askedAgain + "38 applicant declared\n90", "89 unconfirmed, 28 office"},
		"own unit is silent":   {fireIsSilent + "38 applicant declared\n90", "89 unconfirmed, 28 office"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWardAskingProvince(t, definition)
			w.play("1 em open complex=false\n2 em pass unit=land\n" + test.story)
			w.wantOriginalDue(test.want)
			w.wantPostponed(bothWaits)
		})
	}
}

// wantPostponed checks the end of the English sentence that says why the original due date was postponed.
func (w *ward) wantPostponed(because string) {
	w.t.Helper()
	c, err := w.engine.Operator().InDistrict("ward").InLanguage("en").Case(w.t.Context(), w.id)
	w.must(err)
	if got := c.OriginalDue.Message; !strings.HasSuffix(got, because) {
		w.t.Errorf("the message is %q, want it to end with %q", got, because)
	}
}

func TestRefilingIsReasonForPostponementIfTimerStartsAfterOpening(t *testing.T) {
	w := newWard(t, edited(licence, "starts: [check, examine]", "starts: [examine]"), wardFile)
	w.play("1 em open\n2 em pass unit=land\n10 em withdraw\n31 em open\n32 em pass unit=land")
	w.wantOriginalDue("90 pending, 30 office")
	w.wantPostponed("because the application was filed again.")
}

func TestCorrectingTimeOfReceiptTwiceKeepsEarliestDueDateAsOriginalDueDate(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play("21 em open")
	for _, stated := range []string{"5", "15"} {
		w.play("22 em correction.received_earlier reason stated=" + stated)
		if w.history().Case.Pending != nil {
			w.play("22 head correction.confirm")
		}
	}
	w.wantOriginalDue("93 pending, 10 office")
}

// Under the new calendar, the result is late by no working time. The two hours that the applicant has attested must not
// be taken to cover that.
func TestDeadlineMetOnlyThroughRetroactiveDayOffIsMarkedUnconfirmed(t *testing.T) {
	w := originalDueFor89(t)
	w.play("2 binh ask reason\n3 applicant supplied\n10 binh submit\n11 chair sign\n94 kim issue\n99")
	w.wantOriginalDue("89 late, 2 applicant")

	w.load(askingProvince + `closures: [{date: "2026-03-17", title: Repairs}]`)
	w.play("101")
	w.wantOriginalDue("89 unconfirmed, 2 applicant, 8 office")
}

func TestMigratingCaseToLongerTimeLimitKeepsOriginalDueDateAndListsPostponement(t *testing.T) {
	w := originalDueFor89(t)
	w.publish(edited(pausingLicence, "version: 1", "version: 2", "88 working", "98 working"))
	w.load(edited(askingProvince, "version: 1", "version: 2"))
	w.play("10")

	migration := engine.Migration{Procedure: "licence", From: 1, To: 2, Reason: "A wrong limit", By: "quan"}
	_, err := w.engine.Operator().InDistrict("ward").Migrate(t.Context(), migration)
	w.must(err)
	w.wantOriginalDue("89 pending, 10 office")
}

func TestPeriodicReportShowsMissedDueDateOfCaseThatThenGotMoreTime(t *testing.T) {
	for name, story := range map[string]string{
		"extended":  "94 binh prolong reason\n95",
		"restarted": "94 binh submit\n95 chair sign\n96 kim issue\n100 em reissue reason\n101",
	} {
		t.Run(name, func(t *testing.T) {
			w := originalDueFor89(t)
			w.play(story)
			w.must(w.engine.RunOnce(t.Context()))

			reports := report.For(w.engine.Operator().InDistrict("ward"))
			doc, err := reports.Overview(t.Context(), report.OverviewQuery{Rows: true})
			w.must(err)
			// Hour 89 is on the twelfth working day from Monday 2 March.
			// The case whose result is being reissued stays resolved, but late.
			if len(doc.Rows) != 1 || doc.Rows[0].Due.String() != "2026-03-17" ||
				doc.Rows[0].IsOverdue != (name == "extended") || (name == "restarted" && !doc.Rows[0].IsLate) {
				t.Errorf("the rows are %+v, want one that has missed 17 March", doc.Rows)
			}
		})
	}
}

func TestPostponementsOfRandomCaseSumToGapBetweenOriginalAndCurrentDueDate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := generate(t).history()
		promise := h.OriginalDue()
		if isLate := promise.Status == casefile.OriginalDueLate; isLate != attribution.Of(h).IsLate() {
			t.Errorf("the status %s disagrees with the account", promise.Status)
		}

		legal := h.Case.DeclaredTimer("legal")
		if hasNoDate := legal.Due.IsZero() || h.Case.State == "lacking"; hasNoDate {
			return
		}
		var sum time.Duration
		for _, postponement := range promise.Postponements {
			sum += postponement.Time
		}
		if want := h.Calendar.Between(promise.Due, legal.Due); sum != want || promise.Due.After(legal.FirstDue) {
			t.Errorf("%+v deducts %v, but the legal date is %v later", promise, sum, want)
		}
	})
}

func TestOriginalDueDateIsUnconfirmedIfMetOnlyByRepeatingNoticePeriodInReenteredCase(t *testing.T) {
	w := originalDueFor89(t)

	// Each posting adds 16 hours. The result comes at hour 111, later than the first alone would allow.
	w.play(`
		3 cuc post
		19 cuc posted
		20 em correction.void reason
		20 chair correction.confirm
		21 em open complex=false
		22 em pass unit=land
		23 cuc post
		39 cuc posted
		110 chair sign
		111 kim issue`)
	w.wantOriginalDue("89 unconfirmed, 16 procedure, 16 office")
}
