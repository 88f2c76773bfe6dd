package pagetest

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// hoursOn returns the time n hours after Monday at 09:00.
func hoursOn(n int) time.Time { return monday.Add(time.Duration(n) * time.Hour) }

// moveAt makes a transition at the given number of hours after Monday at 09:00.
func (act *fixture) moveAt(hours int, number, officer, event string) {
	act.t.Helper()
	act.check(act.Advance(act.t.Context(), hoursOn(hours)))
	act.transition(number, officer, event)
}

// expectPath checks the segments of a case, with times in hours after Monday at 09:00, and returns its timeline.
func (act *fixture) expectPath(hours int, number string, want ...string) view.Timeline {
	act.t.Helper()
	act.check(act.Advance(act.t.Context(), hoursOn(hours)))
	c, err := act.Operator().Case(act.t.Context(), number)
	act.check(err)
	var got []string
	for _, s := range c.Timeline.Segments {
		text := fmt.Sprintf("%s %.0f-%.0f", c.Timeline.Lanes[s.Lane].Title, s.From.Sub(monday).Hours(), s.To.Sub(monday).Hours())
		if s.Returned {
			text += " returned"
		}
		if s.Kind == view.SegmentPaused {
			text += " " + s.Title
		}
		if !s.OverAt.IsZero() {
			text += fmt.Sprintf(" over at %v", s.OverAt.Sub(monday).Hours())
		}
		got = append(got, text)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		act.t.Errorf("path of %s (-want +got):\n%s", number, diff)
	}
	return c.Timeline
}

// Claiming a case does not begin a new bar. A wait or a suspension is charged to nobody.
func TestTimelineStartsNewBarOnHandoverWaitOrSuspensionButNotOnClaim(t *testing.T) {
	const suspend = "everywhere:\n  suspend: {title: Dừng | Suspend, by: desk, suspends: Chờ tòa | Until the court rules}\n"
	act := newFixtureWith(t, strings.Replace(permit, "everywhere:\n", suspend, 1))
	number := act.fileCase("Trần Thị Nở")
	if c, err := act.As(view.Identity{District: "xa-a", Officer: "chi"}).Case(t.Context(), number); c.Applicant != "" || err != nil {
		t.Errorf("an officer whose unit never had the case reads %q, %v", c.Applicant, err)
	}
	act.moveAt(1, number, "an", "claim")
	act.moveAt(2, number, "an", "submit")
	act.moveAt(4, number, "chi", "send_back")
	act.moveAt(5, number, "an", "ask")
	act.moveAt(6, number, "an", "bring")
	act.moveAt(7, number, "an", "suspend")
	got := act.expectPath(240, number,
		"Một cửa 0-2", "Lãnh đạo 2-4", "Một cửa 4-5 returned", "Một cửa 5-6 Chờ người nộp", "Một cửa 6-7", "Một cửa 7-240 Tạm đình chỉ")
	if got.Lanes[0].Used.Round(time.Second) != 4*time.Hour || got.Lanes[0].Overrun > 0 || len(got.Loops) > 0 {
		t.Errorf("want 4 hours at the desk, and neither an excess nor a loop: %+v", got)
	}
}

// Chi's third turn has 15 hours, from Tuesday at 09:00 to Wednesday's close. Her turns take 1, 1 and 40, because
// 24 November is a holiday. So she is 25 hours late, and also bears the two hours before her empty returns.
func TestTimelineShowsRepeatedSendBacksAndNamesOfficerWhoCausedDelay(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Trần Thị Nở")
	for _, round := range [][2]int{{1, 2}, {5, 6}, {24, 216}} {
		act.moveAt(round[0], number, "an", "submit")
		act.moveAt(round[1], number, "chi", "send_back")
	}
	act.expectPath(217, number, "Một cửa 0-1", "Lãnh đạo 1-2 over at 1", "Một cửa 2-5 returned",
		"Lãnh đạo 5-6 over at 5", "Một cửa 6-24 returned", "Lãnh đạo 24-216 over at 56", "Một cửa 216-217 returned")
	act.expect(act.get("an", "/cases/"+number), http.StatusOK,
		"<h2>Đến nay trễ hạn 2 giờ làm việc</h2>", "<b>Phạm Chi (Lãnh đạo): vượt 27 giờ.</b>",
		`class="timeline is-overdue"`,
		"<li>Lãnh đạo chiếm 42 giờ: gây chậm 27 giờ</li>",
		"<li>Chuyển qua chuyển lại: 3 lần trả lại", `<a href="/cases/`+number+`?entry=2"><title>Lãnh đạo: Ký, 1 giờ`)
	act.expect(act.get("an", "/cases/"+number), http.StatusOK, "Hạn trả kết quả đến trước. Hạn riêng của bước này")
	act.expect(act.getInEnglish("an", "/cases/"+number), http.StatusOK,
		"Sent the case back, and it came back unchanged (2 h); missed their own due date (25 h).", ">Delay</text>",
		"Steps ran 27 h over their limits. Other steps did not use all their time, so the case is only 2 h late.")

	// A week later, a list counts days, but the case's page still has only one measure.
	act.check(act.Advance(t.Context(), hoursOn(217+7*24)))
	act.expect(act.getInEnglish("an", "/cases"), http.StatusOK, "Overdue by 6 working days")
	page := act.getInEnglish("an", "/cases/"+number)
	act.expect(page, http.StatusOK, "Overdue by 42 h", "<h2>Late by 42 h of working time so far</h2>")
	act.expectNone(page, "by 6 working days")

	user := "chi"
	b, site := act.browse(&user)
	b.Open(site + "/cases/" + number)
	b.Inspect("picture-loop")
}

// The case has 4 hours from 10:00, so at 16:00 it is an hour late. Every step is still within its limit.
func TestLateCaseThatIsChargedToNobodySaysWhatHappenedWithoutUnfolding(t *testing.T) {
	act := newFixtureWith(t, strings.Replace(permit, "5 working days", "4 working hours", 1))
	number := act.fileCase("Trần Thị Nở")
	act.moveAt(1, number, "an", "submit")
	act.moveAt(2, number, "chi", "send_back")
	act.check(act.Advance(t.Context(), hoursOn(7)))

	const want = "Nobody in particular: 1 h. Returned once by Phạm Chi (“Thiếu bản vẽ”); " +
		"doing “Check it, submit for signature” again took 4 h."
	for _, reader := range []string{"binh", "chi"} {
		page := parsePage(act.getInEnglish(reader, "/cases/"+number))
		if got := textOutsideDetails(page); !strings.Contains(got, want) {
			t.Errorf("%s does not see %q in:\n%s", reader, want, got)
		}
	}
	act.expect(act.getInEnglish("an", "/cases?missed_in=2026-11"), http.StatusOK,
		"Nobody is charged; the case's page says what happened")
}

// textOutsideDetails returns the text in n that is not inside any <details> element.
func textOutsideDetails(n *html.Node) (text string) {
	if n.Type == html.TextNode {
		return n.Data
	}
	for child := range n.ChildNodes() {
		if child.DataAtom != atom.Details {
			text += textOutsideDetails(child)
		}
	}
	return text
}

func TestTimelineCountsTimeCaseWasWronglyClosedAsOverrunOfUnitThatClosedIt(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Trần Thị Nở")
	act.moveAt(1, number, "binh", "submit")
	act.moveAt(2, number, "binh", "withdraw")
	act.check(act.Advance(t.Context(), hoursOn(26)))
	_, err := act.in("xa-a").Do(t.Context(), number, engine.Command{Actor: "binh", Event: engine.Reopen, Input: map[string]any{"reason": "Rút nhầm"}})
	act.check(err)
	act.transition(number, "chi", engine.Confirm)
	got := act.expectPath(27, number, "Một cửa 0-1", "Lãnh đạo 1-2", "Một cửa 2-26 over at 2", "Lãnh đạo 26-27")
	if desk := got.Lanes[0]; desk.Used != 9*time.Hour || desk.Overrun != 8*time.Hour {
		t.Errorf("want 9 hours at the desk, of which the 8 of the false ending are excess: %+v", got)
	}
	// The leaders use up their own 14 hours on Wednesday at 17:00.
	act.expectPath(240, number, "Một cửa 0-1", "Lãnh đạo 1-2", "Một cửa 2-26 over at 2", "Lãnh đạo 26-240 over at 56")
	user := "an"
	b, site := act.browse(&user)
	b.Open(site + "/cases/" + number)
	b.Inspect("picture-reopened")
}

// An examines and Bình signs, both at the desk. They send the case to and fro three times.
func TestTimelineGivesSeparateLanesToTwoOfficersOfOneUnitWhoSendCaseBackAndForth(t *testing.T) {
	act := newFixture(t)
	act.load(strings.NewReplacer(
		"Bình, roles: [desk]", "Bình, roles: [signer]",
		"signer: [lanh-dao]", "signer: [mot-cua]",
		"Chi, roles: [signer]", "Chi, roles: []",
	).Replace(wardFile))

	number := act.fileCase("Trần Thị Nở")
	for _, hours := range []int{1, 5, 24} {
		act.transition(number, "an", engine.Claim)
		act.moveAt(hours, number, "an", "submit")
		act.transition(number, "binh", engine.Claim)
		act.moveAt(hours+1, number, "binh", "send_back")
	}

	const an, binh = "Nguyễn Văn An (Một cửa)", "Lê Thị Bình (Một cửa)"
	picture := act.expectPath(26, number, an+" 0-1", binh+" 1-2", an+" 2-5 returned", binh+" 5-6",
		an+" 6-24 returned", binh+" 24-25", an+" 25-26 returned")
	if len(picture.Lanes) != 2 || len(picture.Loops) != 1 {
		t.Fatalf("want a lane for each officer, and one loop: %+v", picture)
	}
	if loop := picture.Loops[0]; loop.Last != 6 || loop.Returns != 3 {
		t.Errorf("want a loop of three returns that ends with the last: %+v", loop)
	}
	act.expect(act.get("an", "/cases/"+number), http.StatusOK, "<title>"+an+":", "<title>"+binh+":")
}

func TestComplaintNamesTheTimeToAcceptIfItEndsBeforeTheStep(t *testing.T) {
	act := newEmptyWard(t)
	act.submit("kien", "/reception", url.Values{
		"procedure": {"first-complaint"}, "id": {"1"}, "value.complainant": {"Lê Văn Tám"}, "value.remote_area": {"false"},
		"paper.complaint": {"on"},
	})
	list, err := act.in("phuong-hoan-kiem").Cases(t.Context(), view.Query{})
	act.check(err)
	number := list.Cases[0].Number

	// On 7 December, three of the seven working days are left, and the next step has five.
	act.check(act.Advance(t.Context(), time.Date(2026, 12, 7, 2, 0, 0, 0, time.UTC)))
	act.mustDo(number, "kien", "propose", nil)
	act.expect(act.get("kien", "/cases/"+number), http.StatusOK, "“Thời hạn thụ lý” hết trước. Hạn riêng của bước này")

	complaint, err := act.in("phuong-hoan-kiem").Case(t.Context(), number)
	act.check(err)
	if text := render.Text(complaint, i18n.VI); !strings.Contains(text, "nhưng “Thời hạn thụ lý” hết trước") {
		t.Errorf("the case as text does not name the time to accept:\n%s", text)
	}
}
