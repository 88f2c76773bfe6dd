package engine_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
)

// withSupplement gives a permit a request for papers and an apology.
var withSupplement = strings.NewReplacer(
	"documents: {form: Đơn | Form}", "documents: {form: Đơn | Form, plan: Bản vẽ | Plan}",
	"      consult:", "      request: {title: Yêu cầu | Request, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}\n      consult:",
	"paused_in: [ask]", "paused_in: [ask, lacking]",
	"  collect:\n", `  lacking:
    owner: desk
    duty: Chờ bổ sung | Await the papers
    waits_for: applicant
    within: 10 days
    moves:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], needs: ["form?", "plan?"], to: check}
  collect:
`)

// wardWithMail is the ward with addresses, and with Chi above the desk.
var wardWithMail = strings.NewReplacer(
	"head: an,", "head: an, parent: office, phone: 0900 000 100, address: 12 phố Chợ,", "calendar:", "title: Phường An Hòa | An Hoa ward\ncalendar:",
	"an: [desk]", "an: {name: Nguyễn An, email: an@ward.example, roles: [desk]}",
	"binh: [desk]", "binh: {name: Lê Bình, email: binh@ward.example, roles: [desk]}",
	"chi: [boss]", "chi: {name: Phạm Chi, email: chi@ward.example, roles: [boss]}",
).Replace(ward)

const citizen = "lan@home.example"

// outbox is a Sender that keeps what it is given.
type outbox struct {
	mu     sync.Mutex
	isDown bool
	all    []view.Notification
	taken  int
}

func (o *outbox) SendNotification(_ context.Context, n view.Notification) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.isDown {
		return errors.New("down")
	}
	o.all = append(o.all, n)
	return nil
}

// take returns the notices that have come since it was last called.
func (o *outbox) take() (news []view.Notification) {
	news, o.taken = o.all[o.taken:], len(o.all)
	return news
}

// toldCity is a city that sends notices. Its clock is at monday, and the morning's round is over.
type toldCity struct {
	*city
	*outbox
	log *strings.Builder
}

func newToldCity(t *testing.T, permit string, gateway notification.Sender) *toldCity {
	c := &toldCity{outbox: new(outbox), log: new(strings.Builder)}
	c.city = cityWith(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Log: slog.New(slog.NewTextHandler(c.log, nil)),
		Plugins: []engine.Plugin{notification.New(notification.Config{Mail: c.outbox, Gateway: gateway, URL: "https://ward.example/"})},
	}, withSupplement.Replace(permit))
	c.load(wardWithMail)
	must(t, c.Advance(t.Context(), monday))
	return c
}

// file opens a case for an applicant who leaves an address.
func (c *toldCity) file(contact string) string {
	c.t.Helper()
	o := opening("")
	o.At, o.Values["phone"] = time.Time{}, contact
	a, err := c.OpenCase(c.t.Context(), o)
	must(c.t, err)
	return a.Case
}

// act makes a move now, with a reason if it needs one.
func (c *toldCity) act(id, event, actor string) {
	c.t.Helper()
	cmd := engine.Command{Event: event, Actor: actor}
	if slices.Contains([]string{"back", "more", "request", engine.AskExplanation}, event) {
		cmd.Values = map[string]string{engine.Reason: "bà Trần Thị B khai thiếu"}
	}
	if event == "request" {
		cmd.Lacks, cmd.Items = []string{"plan"}, []string{"Sổ hộ khẩu của bà Trần"}
	}
	_, err := c.Do(c.t.Context(), id, cmd)
	must(c.t, err)
}

// expect lets time pass, and checks who has been told what: "an:reminder+due applicant:result".
func (c *toldCity) expect(d time.Duration, want string) []view.Notification {
	c.t.Helper()
	now, err := c.Engine.Now(c.t.Context())
	must(c.t, errors.Join(err, c.Advance(c.t.Context(), now.Add(d))))
	var got []string
	news := c.take()
	for _, n := range news {
		c.t.Logf("%+v\n%s\n\n%s", n.To, n.Subject, n.Text)
		who := n.To.Officer
		if who == "" {
			who = "applicant"
		}
		got = append(got, who+":"+strings.ReplaceAll(strings.Trim(fmt.Sprint(n.Topics), "[]"), " ", "+"))
		if all := n.Subject + n.Text; strings.Contains(all, "Trần") || strings.Contains(all, "home.example") {
			c.t.Errorf("a personal value is in %s", all)
		}
	}
	if strings.Join(got, " ") != want {
		c.t.Fatalf("at %s: %q, want %q", now.Add(d).Add(7*time.Hour).Format("Mon 15:04"), got, want)
	}
	return news
}

func wantWords(t *testing.T, n view.Notification, words ...string) {
	t.Helper()
	for _, w := range words {
		if !strings.Contains(n.Subject+"\n"+n.Text, w) {
			t.Errorf("%q is not in %s\n%s", w, n.Subject, n.Text)
		}
	}
}

func TestAnApplicantGetsNoLinkIntoTheOffice(t *testing.T) {
	c := &toldCity{outbox: new(outbox)}
	c.city = cityWith(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Plugins: []engine.Plugin{notification.New(notification.Config{Mail: c.outbox, URL: "https://10.0.0.5", IsInternal: true})},
	}, withSupplement.Replace(files["permit"]))
	c.load(wardWithMail)
	must(t, c.Advance(t.Context(), monday))
	c.act(c.file(citizen), "request", "an")
	told := c.expect(10*time.Minute, "applicant:supplement")[0]
	if wantWords(t, told, "xin liên hệ", "0900 000 100"); strings.Contains(told.Text, "10.0.0.5") || strings.Contains(told.Text, "gửi ảnh") {
		t.Error(told.Text)
	}
}

func TestAnOfficerIsToldWhatCannotWait(t *testing.T) {
	c := newToldCity(t, files["permit"], nil)
	_, err := notification.For(c.As(engine.Identity{District: "ward", Officer: "binh"})).SetSettings(t.Context(), view.NotificationSettings{Topics: view.OfficerTopics, Language: i18n.EN})
	must(t, err)
	id := c.file("")
	c.act(id, "pass", "an")
	c.expect(time.Minute, "")
	c.act(id, "back", "chi")
	told := c.expect(0, "an:returned binh:returned")
	wantWords(t, told[0], "1 hồ sơ bị trả lại", "Phạm Chi trả lại", "https://ward.example/cases/ward-260302-0001")
	wantWords(t, told[1], "Sent back by Phạm Chi", "Due by")
	c.act(id, engine.Claim, "binh")
	c.act(id, engine.Remind, "an")
	wantWords(t, c.expect(0, "binh:reminder")[0], "Reminded by Nguyễn An")
	c.expect(time.Hour, "")

	// Nothing goes out at night, and in the morning one notice has it all.
	c.expect(10*time.Hour, "")
	c.act(id, engine.AskExplanation, "chi")
	c.expect(time.Hour, "")
	c.expect(10*time.Hour+58*time.Minute, "")
	wantWords(t, c.expect(time.Minute, "binh:reminder+digest")[0], "1 due today")
	c.expect(6*time.Hour, "")
	c.expect(90*time.Minute, "binh:due")
	c.expect(time.Hour, "")

	// The unit's head hears on the next morning, and the head above on the third.
	wantWords(t, c.expect(15*time.Hour+30*time.Minute, "an:late binh:digest")[0], "Đang ở Lê Bình", "Đã quá hạn")
	c.expect(24*time.Hour, "an:late binh:digest")
	c.expect(24*time.Hour, "an:late binh:digest chi:late")
	c.expect(24*time.Hour, "") // Saturday
}

func TestANoticeIsTrueWhenItIsSent(t *testing.T) {
	c := newToldCity(t, files["permit"], nil)
	_, err := notification.For(c.Client).SetSettings(t.Context(), view.NotificationSettings{Officer: "binh"})
	must(t, err)
	c.isDown = true
	done, undone, waiting := c.file(citizen), c.file(""), c.file("")
	for _, id := range []string{done, undone, waiting} {
		c.act(id, "pass", "an")
		c.act(id, "back", "chi")
	}
	c.act(undone, engine.TakeBack, "chi")
	c.act(done, engine.Remind, "chi")
	c.act(done, "request", "an")
	c.expect(time.Hour, "")
	c.act(done, "supplied", "an")
	c.act(done, "pass", "an")
	c.isDown = false
	wantWords(t, c.expect(time.Hour, "an:returned")[0], "1 hồ sơ bị trả lại (ward-260302-0003)")
	c.expect(30*time.Minute, "")
	if h, err := c.Health(t.Context()); err != nil || h.FailedNotifications == 0 || strings.Contains(c.log.String(), ".example") {
		t.Errorf("%d failures, %v, and the log:\n%s", h.FailedNotifications, err, c.log)
	}
	if left, err := c.store.Items(t.Context(), "news", "ward"); err != nil || len(left) > 0 {
		t.Errorf("left: %s, %v", left, err)
	}
}

func TestASubstituteIsToldInsteadOfWhoIsAway(t *testing.T) {
	c := newToldCity(t, files["permit"], nil)
	id := c.file("")
	c.act(id, engine.Claim, "binh")
	c.load(wardWithMail + `leave: [{officer: binh, from: "2026-03-03", to: "2026-03-03", substitute: an}]`)
	c.expect(23*time.Hour, "an:digest")
}

// A dossier of an official system is in the digest, but not as late until a list says so.
func TestAListedExternalCaseIsToldAsItsListHasIt(t *testing.T) {
	c := newToldCity(t, files["permit"], nil)
	list := func(day int) {
		_, err := external.For(c.Client).Load(t.Context(), "", []externallist.List{{Day: calendar.DateOf(2026, 3, day), File: fmt.Sprint(day), Cases: []externallist.Case{{
			Code: "H01-1", Procedure: "Khai sinh", Applicant: "Trần Thị B", Officer: "Lê Bình", Unit: "Một cửa", Status: "Đang xử lý",
			Received: externallist.Moment{Date: calendar.DateOf(2026, 3, 2)}, Due: externallist.Moment{Date: calendar.DateOf(2026, 3, 3), Clock: 17 * 60},
		}}}})
		must(t, err)
	}
	list(2)
	wantWords(t, c.expect(23*time.Hour, "binh:digest")[0], "H01-1", "Theo danh sách ngày 02/03")
	c.expect(24*time.Hour, "")
	list(4)
	c.expect(24*time.Hour, "an:late binh:digest")
}

func TestAnApplicantIsTold(t *testing.T) {
	gateway := new(outbox)
	c := newToldCity(t, files["permit"], gateway)
	for _, officer := range []string{"an", "binh", "chi"} {
		_, err := notification.For(c.Client).SetSettings(t.Context(), view.NotificationSettings{Officer: officer})
		must(t, err)
	}
	id, byPhone, erased, silent := c.file("0912 345 678, "+citizen), c.file("0987.654.321"), c.file(citizen), c.file("không có")
	c.act(id, "request", "an")
	c.expect(9*time.Minute, "")
	told := c.expect(time.Minute, "applicant:supplement")[0]
	wantWords(t, told, "Bản vẽ", "Giấy tờ khác", "chậm nhất", "gửi ảnh chụp", "https://ward.example/lookup?number=ward-260302-0001", "0900 000 100")
	if code, err := c.ReceiptCode(t.Context(), id); err != nil || told.To.Email != citizen || strings.Contains(told.Text, code.Code) {
		t.Errorf("%+v, %v", told, err)
	}
	c.expect(48*time.Hour, "")
	c.act(id, "supplied", "an")
	wantWords(t, c.expect(10*time.Minute, "applicant:new_date")[0], "mới: 17:00 thứ ba 10/03", "giấy hẹn (17:00 thứ hai 09/03)")
	c.act(id, "more", "an")
	c.expect(10*time.Minute, "applicant:new_date")
	c.load(wardWithMail + `closures: [{date: "2026-03-05", title: Bão | Storm}]`)
	c.expect(0, "")
	c.expect(10*time.Minute, "applicant:new_date applicant:new_date") // and the third by telephone
	if news := gateway.take(); len(news) != 1 || news[0].To != (view.Recipient{Phone: "0987654321"}) {
		t.Errorf("the gateway got %+v", news)
	}
	for _, id := range []string{id, byPhone, erased, silent} {
		c.act(id, "pass", "an")
		c.act(id, "sign", "chi")
	}
	c.act(byPhone, engine.TakeBack, "chi")
	_, err := c.Do(t.Context(), erased, erasure(engine.Applicant))
	must(t, err)
	wantWords(t, c.expect(10*time.Minute, "applicant:result")[0], "Đã có kết quả")
	c.act(id, "give", "an")
	c.expect(10*time.Minute, "")
	if news := gateway.take(); len(news) > 0 {
		t.Errorf("the gateway got %+v", news)
	}
	items, err := c.store.Items(t.Context(), "", "")
	if must(t, err); strings.Contains(fmt.Sprintf("%s %+v %s", items, c.journal("ward", id), c.log), citizen) {
		t.Error("the applicant's address was copied")
	}
	c.checkAudit()
}

func TestNobodyIsToldOfAConfidentialCase(t *testing.T) {
	c := newToldCity(t, confidentialPermit, nil)
	back, ready := c.file(citizen), c.file(citizen)
	c.act(back, "pass", "an")
	c.act(back, "back", "chi")
	c.act(back, engine.Remind, "chi")
	c.act(ready, "pass", "an")
	c.act(ready, "sign", "chi")
	for range 5 {
		c.expect(time.Hour, "")
		c.expect(23*time.Hour, "")
	}
}

func TestAnOfficersChoiceIsTheirOwn(t *testing.T) {
	gateway := new(outbox)
	ctx, c := t.Context(), newToldCity(t, files["permit"], gateway)
	an := c.As(engine.Identity{District: "ward", Officer: "an"})
	for _, s := range []view.NotificationSettings{{Officer: "binh"}, {Topics: []view.Topic{view.TopicResult}}, {Language: "fr"}, {Phone: "0912"}, {Phone: "0912345678 or so"}} {
		if _, err := notification.For(an).SetSettings(ctx, s); !errors.Is(err, engine.ErrInvalid) && !errors.Is(err, engine.ErrDenied) {
			t.Errorf("%+v: %v", s, err)
		}
	}
	_, err := notification.For(an).SetSettings(ctx, view.NotificationSettings{Topics: []view.Topic{view.TopicReminder}, Phone: "+84 912 345 678"})
	must(t, err)
	id := c.file("")
	c.act(id, "pass", "an")
	c.act(id, "back", "chi")
	c.expect(0, "binh:returned")
	c.act(id, engine.Remind, "chi")
	c.expect(0, "binh:reminder")
	if news := gateway.take(); len(news) != 1 || news[0].To.Phone != "+84912345678" || len(news[0].Topics) != 1 {
		t.Errorf("the gateway got %+v", news)
	}
	must(t, admin.For(c.Client).ForgetOfficer(ctx, "an"))
	if s, err := notification.For(an).Settings(ctx, ""); err != nil || s.Phone+s.Email != "" {
		t.Errorf("once forgotten: %+v, %v", s, err)
	}
}

// A week in which work is sent back and chased all the time, by day and by night.
func TestAWeekGivesAnOfficerAtMostFiveNoticesADay(t *testing.T) {
	ctx, c, random := t.Context(), newToldCity(t, files["permit"], nil), rand.New(rand.NewPCG(1, 2))
	cal, err := c.Calendar(ctx, "")
	must(t, err)
	var ids []string
	perDay, perTopic := map[string]int{}, map[view.Topic]int{}
	for now := monday; now.Before(monday.AddDate(0, 0, 7)); now = now.Add(30 * time.Minute) {
		if cal.Between(now.Add(-time.Hour), now.Add(time.Hour)) == 0 { // nights pass faster
			now = calendar.Later(now, now.Add(min(3*time.Hour, cal.NextOpen(now).Sub(now)-time.Hour)))
		}
		must(t, c.Advance(ctx, now))
		for _, n := range c.take() {
			if cal.Between(now, now.Add(calendar.Tick)) == 0 {
				t.Errorf("sent at %s: %s", cal.Local(now), n.Subject)
			}
			perDay[fmt.Sprint(n.To.Officer, cal.DateOf(now))]++
			for _, topic := range n.Topics {
				perTopic[topic]++
			}
		}
		if len(ids) == 0 || random.IntN(16) == 0 {
			ids = append(ids, c.file(""))
		}
		for _, cmd := range []engine.Command{
			{Event: "back", Actor: "chi", Values: map[string]string{engine.Reason: "x"}}, {Event: "pass", Actor: "binh"}, {Event: engine.Remind, Actor: "chi"},
		} {
			if _, err := c.Do(ctx, ids[random.IntN(len(ids))], cmd); err != nil && !errors.Is(err, engine.ErrRefused) {
				t.Fatal(err)
			}
		}
	}
	if most := slices.Max(slices.Collect(maps.Values(perDay))); most != 5 || len(perTopic) != len(view.OfficerTopics) {
		t.Errorf("by day: %v; by topic: %v", perDay, perTopic)
	}
}

// The engine that sends has a clock that is a little behind that of the engine which took the move.
func TestASlowClockLosesNoNews(t *testing.T) {
	ctx, s, now, mail := t.Context(), memory.New(memory.Config{}), monday, new(outbox)
	ahead := &toldCity{city: cityWith(t, engine.Config{Store: s, Now: func() time.Time { return now }, Skew: -1}, files["permit"])}
	ahead.load(wardWithMail)
	behind := openCity(t, engine.Config{Store: s, Now: func() time.Time { return now.Add(-time.Millisecond) }, Skew: -1, Plugins: []engine.Plugin{notification.New(notification.Config{Mail: mail})}})
	settle := func() {
		now = now.Add(time.Minute)
		must(t, behind.RunOnce(ctx))
	}
	settle()
	id := ahead.file("")
	ahead.act(id, "pass", "an")
	settle()
	mail.take()
	ahead.act(id, "back", "chi")
	must(t, behind.RunOnce(ctx))
	settle()
	if told := mail.take(); len(told) == 0 || told[0].Topics[0] != view.TopicReturned {
		t.Errorf("told %+v", told)
	}
}

func TestAClerkSeesWhetherTheApplicantWasTold(t *testing.T) {
	c := newToldCity(t, files["permit"], nil)
	want := func(id, text string) {
		t.Helper()
		if v := c.caseOf("ward", id); (v.ApplicantNotification == nil) != (text == "") || !strings.Contains(render.Text(v, i18n.EN), text) {
			t.Errorf("want %q in %s", text, render.Text(v, i18n.EN))
		}
	}
	id, unreachable := c.file(citizen), c.file("")
	want(id, "")
	c.act(id, "request", "an")
	c.act(unreachable, "request", "an")
	c.isDown = true
	c.expect(11*time.Minute, "")
	want(id, "has not been sent a notice of the request for papers")
	c.isDown = false
	c.expect(time.Minute, "applicant:supplement")
	want(id, "was sent a notice of the request for papers at ")
	want(unreachable, "has not been sent")
	c.act(id, "withdraw", "an")
	want(id, "")
}
