package pagetest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

var album = flag.String("pictures", "", "a folder for pictures of the pages, to be looked at")

// pictures saves screenshots of each page on a phone, a desktop and a large screen, if a
// folder for them is given.
func (act *fixture) pictures(who string, pages ...string) {
	if *album == "" {
		return
	}
	act.check(os.MkdirAll(*album, 0o755))
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Accept-Language", "vi")
		if r.URL.Path != "/album" {
			act.ServeHTTP(framed{w}, r.WithContext(context.WithValue(r.Context(), userKey{}, who)))
			return
		}
		for _, width := range []int{390, 1366, 1920} { // no window is as narrow as a phone, but a frame is
			fmt.Fprintf(w, `<iframe src="%s" width="%d" height="1700"></iframe> `, html.EscapeString(r.URL.Query().Get("page")), width)
		}
	}))
	defer s.Close()
	for _, page := range pages {
		file, err := filepath.Abs(filepath.Join(*album, strings.Trim(regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(page, "-")+"-"+who, "-")+".png"))
		act.check(err)
		browse(act.t, s.URL+"/album?page="+url.QueryEscape(page), "--hide-scrollbars", "--window-size=3720,1720", "--screenshot="+file)
	}
}

// newEmptyWard is a sample ward with the shipped procedures and no cases, on Tuesday 1 December 2026 at 8:00.
func newEmptyWard(t testing.TB) *fixture {
	t.Helper()
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Random: rand.NewChaCha8([32]byte{}), Procedures: procedures.Load,
		Attachments: &memory.Attachments{},
		Builtins:    engine.AllBuiltins(),
		Language:    "vi",
		Plugins:     []engine.Plugin{audit.New()},
	})
	p := &fixture{Engine: eng, t: t}
	p.check(err)
	file, err := procedures.District("phuong-hoan-kiem")
	p.check(err)
	p.check(p.Advance(t.Context(), time.Date(2026, 12, 1, 1, 0, 0, 0, time.UTC)))
	p.load(string(file))
	people, err := signin.New(eng, signin.Config{})
	p.check(err)
	p.Handler, err = webui.New(eng, webui.Config{Access: people, Caller: func(ctx context.Context) (view.Identity, bool) {
		officer, _ := ctx.Value(userKey{}).(string)
		return view.Identity{District: "phuong-hoan-kiem", Officer: cmp.Or(officer, "em")}, true
	}})
	p.check(err)
	return p
}

// newSampleWard is the one-stop desk of that ward on Friday morning.
func newSampleWard(t testing.TB) *fixture {
	t.Helper()
	p := newEmptyWard(t)
	at := func(day, hour, minute int) {
		p.check(p.Advance(t.Context(), time.Date(2026, 12, day, hour-7, minute, 0, 0, time.UTC)))
	}
	for _, c := range []struct {
		day, hour, minute int
		procedure, who    string
		claimed           bool
	}{
		{1, 14, 20, "death-registration", "Phạm Quang Lan", true},
		{3, 9, 45, "marital-status-certificate", "Đặng Đức Phúc", true},
		{3, 10, 30, "household-business", "Nguyễn Thu Nam", true},
		{3, 13, 40, "land-use-change", "Bùi Thị Giang", true},
		{3, 15, 10, "house-construction-permit", "Đỗ Thị An", true},
		{3, 15, 50, "marriage-registration", "Ngô Thanh Bình", false},
		{3, 16, 15, "civil-status-correction", "Trần Văn Tâm", false},
		{4, 8, 10, "birth-registration", "Nguyễn Thu Mai", false},
		{4, 8, 25, "household-business", "Phạm Thanh Chi", false},
	} {
		at(c.day, c.hour, c.minute)
		id := p.fileAs("em", c.procedure, c.who)
		if c.claimed {
			_, err := p.Operator().Do(t.Context(), id, engine.Command{Event: engine.Claim, Actor: "em"})
			p.check(err)
		}
	}
	at(4, 9, 0)
	return p
}

// fileAs opens a case with all required fields filled in, and returns its id.
func (act *fixture) fileAs(officer, name, applicant string) string {
	act.t.Helper()
	o := engine.Opening{Procedure: name, Command: engine.Command{Actor: officer, Input: map[string]any{}}}
	ward := act.in("phuong-hoan-kiem")
	doc, err := ward.OpeningOptions(act.t.Context(), o)
	act.check(err)
	for _, f := range doc.Options[0].Form {
		switch {
		case !f.Required && !f.IsConditional:
		case f.IsDocument():
			attachment, err := act.Operator().Upload(act.t.Context(), strings.NewReader(f.Name+applicant))
			act.check(err)
			o.Input[f.Name] = attachment.ID
		case f.Type == view.TypeBoolean:
			o.Input[f.Name] = false
		case len(f.Choices) > 0:
			o.Input[f.Name] = f.Choices[0].Value
		default:
			o.Input[f.Name] = map[procedure.Type]string{procedure.String: applicant}[f.ValueType]
			if o.Input[f.Name] == "" {
				o.Input[f.Name] = "2"
			}
		}
	}
	a, err := ward.OpenCase(act.t.Context(), o)
	act.check(err)
	return a.Case
}

// A child case can be in another ward, where the same officer id names someone else.
// Users cannot learn that a case exists if they may not see it.
func TestOfficerCannotActOnOrDiscoverCaseOfAnotherWard(t *testing.T) {
	p := newSampleWard(t)
	file, err := procedures.District("xa-dong-anh")
	p.check(err)
	p.load(strings.ReplaceAll(string(file), "kieu", "em")) // an id that this ward has too
	o := engine.Opening{Procedure: "certified-copy", Applicant: "Lê Thị Xa", Command: engine.Command{
		Actor: "em",
		Input: map[string]any{"requester": "Lê Thị Xa", "copies": "1"},
	}}
	for _, name := range []string{"original", "copy"} {
		attachment, err := p.Operator().Upload(t.Context(), strings.NewReader(name))
		p.check(err)
		o.Input[name] = attachment.ID
	}
	a, err := p.in("xa-dong-anh").OpenCase(t.Context(), o)
	p.check(err)
	for _, got := range []response{ // a user of this ward whose id also exists in the other
		p.get("em", "/cases/"+a.Number),
		p.get("em", "/cases/"+a.Number+"/receipt"),
		p.post("em", "/cases/"+a.Number, url.Values{"do": {"claim"}, "etag": {"1-0123456789abcdef"}}),
		p.post("em", "/many", url.Values{"do": {"claim"}, "case": {a.Number + " 1-0123456789abcdef"}}),
	} {
		if got.Code != http.StatusNotFound || !strings.Contains(got.text, "Không có hồ sơ “"+a.Number+"”.") || strings.Contains(got.text, "Lê Thị Xa") {
			t.Errorf("status %d, or the page tells of a case elsewhere", got.Code)
		}
	}
	if c, err := p.Operator().Case(t.Context(), a.Case); err != nil || c.Seq != a.Seq {
		t.Errorf("the case was moved: %+v, %v", c.Seq, err)
	}
}

func TestClerksWorklistInSampleWardShowsCountOfWaitingCasesAndUnclaimedCase(t *testing.T) {
	p := newSampleWard(t)
	p.expect(p.get("em", "/"), 200, "9 việc đang chờ", "Phạm Quang Lan", "chưa phân công")
	p.pictures("em", "/", "/reception", "/city")
}

// heredoc matches a YAML file that the tutorial creates.
var heredoc = regexp.MustCompile(`(?s)cat > (\w+\.yaml) <<'END'\n(.*?)END\n`)

// The page of the tutorial's case CAFE-2 shows its loop.
func TestTutorialCasePageShowsCaseBeingSentBackAndForth(t *testing.T) {
	const docs = "../../../../cmd/motcua/docs/"
	p := &fixture{t: t}
	tutorial, err := os.ReadFile(docs + "tutorial.md")
	p.check(err)
	files := fstest.MapFS{}
	for _, file := range heredoc.FindAllSubmatch(tutorial, -1) {
		files[string(file[1])] = &fstest.MapFile{Data: file[2]}
	}
	p.Engine, err = engine.Open(t.Context(), engine.Config{
		Store:     memory.New(memory.Config{Virtual: true}),
		Calendars: procedures.Calendar,
		Files:     files,
		Language:  "en",
		Builtins:  engine.AllBuiltins(),
	})
	p.check(err)
	as := func(officer string, day, hour, minute int) *engine.Client {
		p.check(p.Advance(t.Context(), time.Date(2026, time.April, day, hour-1, minute, 0, 0, time.UTC))) // British Summer Time
		return p.As(view.Identity{District: "riverside", Officer: officer})
	}
	opened, err := as("alice", 13, 9, 30).OpenCase(t.Context(), engine.Opening{
		Procedure: "permit",
		Key:       "CAFE-2",
		Command:   engine.Command{Input: map[string]any{"site": "9 Mill Lane"}},
	})
	p.check(err)
	validate := engine.Command{Event: "validate"}
	sendBack := func(reason string) engine.Command {
		return engine.Command{Event: "send_back", Input: map[string]any{"reason": reason}}
	}
	for _, transition := range []struct {
		officer   string
		day, hour int
		command   engine.Command
	}{
		{"alice", 16, 11, validate}, {"bob", 17, 15, sendBack("Not our street")},
		{"alice", 21, 10, validate}, {"bob", 23, 14, sendBack("Still not ours")},
		{"alice", 24, 11, validate},
	} {
		_, err := as(transition.officer, transition.day, transition.hour, 0).Do(t.Context(), opened.Case, transition.command)
		p.check(err)
	}
	as("bob", 27, 15, 0)

	people, err := signin.New(p.Engine, signin.Config{})
	p.check(err)
	pages, err := webui.New(p.Engine, webui.Config{Access: people, Caller: func(context.Context) (view.Identity, bool) {
		return view.Identity{District: "riverside", Officer: "bob"}, true
	}})
	p.check(err)
	p.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Accept-Language", "en")
		pages.ServeHTTP(w, r)
	})
	p.expect(p.get("bob", "/cases/"+opened.Number), http.StatusOK, `<p class="place">Riverside</p>`, "Street café permit", "back and forth")
}
