// Package passing plays short stories in a real engine and checks their findings, chiefly those of buck-passing.
// The tests are kept apart from package finding, because there they would make Go compile the engine a second time.
package passing

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// See [matter.play] for the notation of stories.

// Each kind of buck-passing is followed by similar stories that are honest. A step allows 48 hours, so sitting on a
// case means keeping it for more than 24.
func TestLateOrRepeatedHandoversAreReportedAsBuckPassingButLegitimateOnesAreNot(t *testing.T) {
	const (
		filedAgain = "; 70 dan open plan=1 unit=land"
		goesSouth  = "2 lea refuse reason; 9 south/dan open unit=land plan="

		refusedTwice = "2 lea refuse reason; 3 dan open plan=1 unit=land; 4 lea refuse reason"
		granted      = "; 75 lea submit draft=2; 76 sam sign"
		supplemented = "; 71 lea request lacks=plan reason; 72 dan supplied plan=2"
		grantedSouth = "; 9 south/dan open unit=land plan=1; 10 south/lea submit; 11 south/sam sign"
		refusedSouth = "; 9 south/dan open unit=land plan=1; 10 south/lea refuse reason"
		sentBack     = "; 43 south/lea case.transfer district=north reason"
		releases     = "1 lea release; 2 lea claim; 3 lea release"
	)
	for _, c := range []struct{ name, story, want string }{
		{"a late forward", "25 lea forward unit=roads reason", "passed-on land/lea"},
		{"a forward at half time", "24 lea forward unit=roads reason", ""},
		{"a late forward after work", "30 lea mark plan=2; 40 lea forward unit=roads reason", ""},
		{"a prompt forward by a successor", "40 hal assign officer=lou; 41 lou forward unit=roads reason", "passed-on land"},
		{"promptly from the queue", "1 lea release; 40 lou claim; 41 lou forward unit=roads reason", "passed-on land"},
		{"a forward that is declined", "2 lea forward unit=roads reason; 18 ray forward unit=land reason", "ping-pong"},
		{"declined too late", "2 lea forward unit=roads reason; 2 ray claim; 27 ray forward unit=land reason", "ping-pong roads/ray"},

		{"left to each other", "25 lea release; 25 lou claim; 50 lou release", "passed-on land/lea passed-on land/lou"},
		{"a release that is undone at once", "25 lea release; 25 lea claim", ""},
		{"a release that is undone later", "25 lea release; 26 lea claim", "passed-on land/lea"},
		{"a release that a head undoes", "25 lea release; 25 hal assign officer=lea", "passed-on land/lea"},
		{"released twice", releases, ""},
		{"released three times", releases + "; 4 lea claim; 5 lea release", "ping-pong land/lea"},
		{"each stands aside once", "3 lea release; 30 lou claim; 31 lou release", ""},
		{"a head's own case", "1 hal assign officer=hal; 30 hal assign officer=lou", "passed-on land/hal"},

		{"advice at the last moment", "40 lea ask roads", "passed-on land/lea"},
		{"the same advice again", "2 lea ask roads; 4 ray @agree; 5 lea ask roads", ""},
		{"the same advice on a new plan", "2 lea ask roads; 4 ray @object reason; 5 lea request lacks=plan reason; " +
			"20 dan supplied plan=2; 21 lea ask roads; 29 ray @agree", ""},
		{"advice after advice", "2 lea ask roads; 4 ray @agree; 5 lea ask county:police", ""},
		{"advice side by side", "2 lea ask roads; 3 lea ask county:police", ""},

		{"the same draft", "2 lea submit draft=2; 3 sam back reason; 4 lea submit draft=2; 5 sam back reason; 6 lea submit", "ping-pong board/sam"},
		{"insisting until it is mended", "2 lea submit draft=2; 3 sam back reason; 4 lea submit; 5 sam back reason; " +
			"6 lea submit; 7 sam back reason; 8 lea submit draft=3", ""},
		{"not yet sent again", "2 lea submit draft=2; 3 sam back reason; 4 lea submit; 5 sam back reason", ""},
		{"new drafts", "2 lea submit draft=2; 3 sam back reason; 4 lea submit draft=3; 5 sam back reason; 6 lea submit draft=4", ""},
		{"drafts on paper", "2 lea submit; 3 sam back reason; 4 lea submit; 5 sam back reason; 6 lea submit", ""},
		{"the same value", "2 lea submit draft=2 width=3; 19 sam back reason; 20 lea submit width=3", "passed-on board/sam"},
		{"the same name", "2 lea submit draft=2 owner=An; 19 sam back reason; 20 lea submit owner=An", "passed-on board/sam"},
		{"a changed name", "2 lea submit draft=2 owner=An; 19 sam back reason; 20 lea submit owner=Anh", ""},
		{"a changed value", "2 lea submit draft=2 width=3; 19 sam back reason; 20 lea submit width=4", ""},

		{"an office sits and returns", "2 lea refer; 32 county/sue @back reason; 34 lea refer", "passed-on county:survey"},
		{"an office returns at half time", "2 lea refer; 26 county/sue @back reason; 28 lea refer", ""},
		{"a correction awaits its head", "2 lea refer; 32 county/sue @back reason; 33 lea correction.replace plan=2 reason; 34 lea refer", ""},
		{"an office causes long rework", "2 lea refer; 32 county/sue @back reason; 63 lea refer", ""},
		{"a late objection to nothing", "2 lea consult; 32 county/pat @object reason; 34 lea consult", "passed-on county:police"},
		{"an objection that is met", "2 lea consult; 32 county/pat @object reason; 33 lea mark plan=2; 34 lea consult", ""},

		{"papers that the office had", "40 lea request lacks=plan reason; 50 dan supplied plan=1", "passed-on land/lea"},
		{"papers that were lacking", "40 lea request lacks=plan reason; 50 dan supplied plan=2", ""},

		{"withdrawn to gain time", "40 dan withdraw" + filedAgain, "passed-on land"},
		{"withdrawn for good", "40 dan withdraw", ""},
		{"withdrawn by the applicant", "40 applicant withdraw" + filedAgain, ""},
		{"withdrawn after a long wait", "2 lea request lacks=plan reason; 60 dan withdraw" + filedAgain, ""},
		{"withdrawn from a new holder", "39 hal assign officer=lou; 40 dan withdraw" + filedAgain, ""},

		{"refused in two wards", goesSouth + "1; 12 south/lea refuse reason", ""},
		{"refused, and back again", goesSouth + "1; 12 south/lea refuse reason" + filedAgain, ""},
		{"refused once, then granted", "2 lea refuse reason" + filedAgain + granted, ""},
		{"refused until granted", refusedTwice + filedAgain + granted, ""},
		{"granted on a better plan", refusedTwice + filedAgain + supplemented + granted, ""},
		{"twice in the wrong ward", refusedTwice + grantedSouth, ""},
		{"twice here and once there", refusedTwice + refusedSouth, ""},
		{"another plan is refused", goesSouth + "2; 12 south/lea refuse reason", ""},
		{"refused twice in one ward", "40 lea refuse reason" + filedAgain + "; 72 lea refuse reason", ""},

		{"transferred back", "2 lea case.transfer district=south reason; 4 south/lea case.transfer district=north reason", "ping-pong"},
		{"rightly transferred back", "40 lea case.transfer district=south reason" + sentBack, "ping-pong"},
		{"claimed after leave", "1 lea release; 1 lea leave; 39 lea claim; 40 dan withdraw" + filedAgain, "passed-on land"},
		{"withdrawn after leave", "1 lea leave; 40 dan withdraw" + filedAgain, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := summarise(playMatter(t, c.story).passing(i18n.EN)); got != c.want {
				t.Errorf("found %q, want %q", got, c.want)
			}
		})
	}
}

// summarise lists the indicator of each finding, followed by its party if it has one, as in "passed-on land/lea".
func summarise(found []view.Finding) string {
	var words []string
	for _, f := range found {
		words = append(words, f.Indicator)
		for _, p := range f.Parties {
			words = append(words, strings.TrimSuffix(p.Unit+"/"+p.Officer, "/"))
		}
	}
	return strings.Join(words, " ")
}

func TestLateTransferIsReportedInTransferredCaseNotInItsSuccessor(t *testing.T) {
	const transfers = " lea case.transfer district=south reason"
	for _, c := range []struct{ name, story, want string }{
		{"promptly", "2" + transfers, ""},
		{"late", "40" + transfers, "passed-on land/lea"},
		{"after leave", "1 lea leave; 40" + transfers, ""},
		{"long after leave", "1 lea leave; 49" + transfers, "passed-on land/lea"},
		{"after waiting for advice", "2 lea ask county:police; 40 county/pat @object reason; 41" + transfers, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := playMatter(t, c.story)
			if got := summarise(m.passing(i18n.EN)); got != "" {
				t.Errorf("found %q in the successor, want nothing", got)
			}

			m.number = m.show(i18n.EN).EarlierCases[0].Number
			if got := summarise(m.passing(i18n.EN)); got != c.want {
				t.Errorf("found %q in the transferred case, want %q", got, c.want)
			}
		})
	}
}

func TestBuckPassingMessageListsEachHandoverAndItsRecipient(t *testing.T) {
	for _, c := range []struct {
		lang        i18n.Lang
		story, want string
	}{
		{i18n.EN, "30 lea forward unit=roads reason", "lea (Land) passed the case to Roads, after holding it for 30 h in that turn"},
		{i18n.VI, "30 lea forward unit=roads reason", "lea (Land) chuyển hồ sơ cho Roads, sau khi giữ hồ sơ 30 giờ ở lượt đó"},
		{i18n.EN, "30 lea ask roads; 30 lea ask county:police", "lea (Land) referred the case to Roads, Constables (County) for advice"},
		{
			i18n.EN, "30 lea ask county:survey; 30 lea ask county:police",
			"lea (Land) referred the case to Surveyors (County), Constables (County) for advice",
		},
		{i18n.EN, "2 lea consult; 32 county/pat @object reason; 34 lea consult", "Police returned the case to Land"},
		{
			i18n.EN, loopOfWards,
			"Land (Ward north) passed the case to Ward south; Ward south passed the case to Ward north. The case came",
		},
	} {
		found := playMatter(t, c.story).passing(c.lang)
		if len(found) != 1 || !strings.HasPrefix(found[0].Message, c.want) {
			t.Errorf("%s: found %+v, want %q", c.story, found, c.want)
		}
	}
}

// Sam has the case for 1, 2 and 4 hours. Only the second return has nothing new recorded.
func TestBuckPassingFindingSumsHoldingTimeOfAllListedHandovers(t *testing.T) {
	found := playMatter(t, "3 lea submit draft=2; 4 sam back reason; "+
		"5 lea submit draft=3; 7 sam back reason; 9 lea submit; 13 sam back reason").passing(i18n.EN)

	const want = "sam (Board) returned the case to Land 3 times, after holding it for 7 h in those turns as its assignee " +
		"(the step allows 8 h), with nothing new recorded for 1 of those handovers"
	if len(found) != 1 || found[0].Message != want || found[0].WorkingSeconds != 7*3600 {
		t.Errorf("found %+v, want %q", found, want)
	}
}

// Pam examines and signs. She is the only examiner of Parks, so what she sends back comes to her own desk.
func TestOfficerWhoReturnsCaseToThemselvesIsNotPassingTheBuck(t *testing.T) {
	const forwarded = "1 lea forward unit=parks reason"
	const returns = "2 pam submit draft=2; 3 pam back reason; 4 pam submit; 5 pam back reason; 6 pam submit; " +
		"7 pam back reason"

	m := playMatter(t, forwarded+"; "+strings.ReplaceAll(returns, "pam back", "sam back"))
	if got, want := summarise(m.passing(i18n.EN)), "ping-pong board/sam"; got != want {
		t.Errorf("if Sam makes the returns, found %q, want %q", got, want)
	}

	m = playMatter(t, forwarded)
	m.load(strings.NewReplacer(
		"head: sam, officers: {sam: [signer]}", "head: sam, officers: {sam: []}",
		"pam: [examiner]", "pam: [examiner, signer]",
		"signer: [board]", "signer: [parks]",
	).Replace(fmt.Sprintf(wardOfMatter, "north")))
	m.play(returns)

	if found := m.passing(i18n.EN); len(found) > 0 {
		t.Errorf("found %q, want nothing", found[0].Message)
	}
}

// Sam returns an unchanged draft three times on 2 March. Hour 180 is on 1 April.
func TestPastReportDoesNotNameReviewerWhomLaterDraftClears(t *testing.T) {
	const march = "2 lea submit draft=2; 3 sam back reason; 4 lea submit; 5 sam back reason; 6 lea submit; " +
		"7 sam back reason; "
	for april, want := range map[string]string{
		"180 lea submit":         "ping-pong board/sam",
		"180 lea submit draft=3": "",
		// The case still has a finding of buck-passing, but not about Sam.
		"180 lea release; 181 lou claim; 182 lou submit draft=3": "",
	} {
		m := playMatter(t, march+april)
		query := report.ReportQuery{From: "2026-03-01", To: "2026-03-31"}
		doc, err := report.For(m.engine.Operator().InDistrict("north")).Report(t.Context(), query)
		m.must(err)

		var found []view.Finding
		for _, f := range doc.Districts[0].Findings {
			if f.Family == finding.BuckPassing {
				found = append(found, f.Finding)
			}
		}
		if got := summarise(found); got != want {
			t.Errorf("after %q, the report on March finds %q, want %q", april, got, want)
		}
	}
}

// Lea is away from hour 8 to hour 32, but her leave is entered only when she is back.
func TestFindingNotesUnrecordedLeaveOnlyIfItFallsInFindingsPeriod(t *testing.T) {
	const releases = "1 lea release; 2 lea claim; 3 lea release; 4 lea claim; 5 lea release; 6 lea claim; "
	for _, c := range []struct {
		name, story, finding string
		wantsNote            bool
	}{
		{"passes before the leave", releases + "34 lea leave", "ping-pong land/lea", false},
		{"a pass after the leave", "34 lea leave; 35 lea release", "passed-on land/lea", true},
		{"idle after the leave", "33 lea mark plan=2; 34 lea leave; 90 lea submit", "idle land/lea", false},
		{"idle during the leave", "34 lea leave; 90 lea submit", "idle land/lea", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			found := playMatter(t, c.story).show(i18n.EN).Findings
			if got := summarise(found); got != c.finding {
				t.Fatalf("found %q, want %q", got, c.finding)
			}
			if got := strings.Contains(found[0].Message, "was on leave"); got != c.wantsNote {
				t.Errorf("mentions leave: %t, want %t, in %q", got, c.wantsNote, found[0].Message)
			}
		})
	}
}

func TestAuditCountsEachCaseOfBuckPassingOnce(t *testing.T) {
	for story, want := range map[string]int64{
		loopOfWards:  0,
		misrouted:    0,
		longRoute:    0,
		loopOfUnits:  0,
		bothRepeated: 1,

		"1 lea leave; 49 lea case.transfer district=south reason":    1,
		"1 lea leave; 40 dan withdraw; 41 dan open plan=1 unit=land": 0,
	} {
		m := playMatter(t, story)
		m.load(fmt.Sprintf(wardOfMatter, "north")) // removing the leave does not change the past

		verdict, err := audit.Replay(t.Context(), m.store, audit.Options{})
		m.must(err)
		if !verdict.OK || verdict.Passed.BuckPassing != want {
			t.Errorf("%s: got %+v, want a consistent audit that counts %d", story, verdict, want)
		}
	}
}

func TestDocumentRequestSoonAfterOtherOfficesObjectionIsNotImproper(t *testing.T) {
	const (
		objection = "4 lea consult; 40 county/pat @object reason; "
		asks      = " lea request lacks=plan reason"
	)
	for story, wantsNamed := range map[string]bool{
		objection + "56" + asks: false,
		objection + "57" + asks: true,
		objection + "41" + asks + "; 42 dan supplied plan=2; 43" + asks:    true,
		"1" + asks + "; 2 dan supplied plan=2; " + objection + "41" + asks: false,
		"4 lea consult; 40 county/pat @agree; 41" + asks:                   true,
		"4 lea refer; 40 county/sue @back reason; 41" + asks:               false,
	} {
		found := playMatter(t, story).show(i18n.EN).Findings
		isNamed := slices.ContainsFunc(found, func(f view.Finding) bool { return f.Indicator == "improper-supplement" })
		if isNamed != wantsNamed {
			t.Errorf("%s: named is %t, want %t", story, isNamed, wantsNamed)
		}
	}
}

// The two wards have the same ids for their units and officers.
const (
	wardOfMatter = `language: 1
district: %[1]s
title: Ward %[1]s
province: shire
calendar: weekdays
units:
  board: {title: Board, head: sam, officers: {sam: [signer]}}
  desk: {title: Desk, parent: board, officers: {dan: [clerk]}}
  land: {title: Land, parent: board, head: hal, officers: {hal: [examiner], lea: [examiner], lou: [examiner]}}
  roads: {title: Roads, parent: board, head: ray, officers: {ray: [examiner, officer]}}
  parks: {title: Parks, parent: board, officers: {pam: [examiner]}}
  water: {title: Water, parent: board, officers: {wes: [examiner]}}
roles: {clerk: [desk], examiner: [land, roads, parks, water], signer: [board], survey: ["county:survey"], police: ["county:police"]}
procedures: {kiosk: {}}
`
	countyOfMatter = `language: 1
district: county
title: County
province: shire
calendar: weekdays
units:
  survey: {title: Surveyors, head: sue, officers: {sue: [officer]}}
  police: {title: Constables, head: pat, officers: {pat: [officer]}}
roles: {}
procedures: {}
`
)

// hourZero is when every story begins: Monday 2 March 2026, at 08:00 in Vietnam.
var hourZero = time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)

// matter is one person's application in a real engine. It may span a chain of cases, which are linked by refiling or
// transfer. The field number is that of the latest case.
type matter struct {
	*testing.T
	store  *memory.Store
	engine *engine.Engine
	number string
	opened map[string]string // the number of the latest case that each district's desk has opened
}

// playMatter plays commands in a case that Lea of the northern ward has from hour 0.
func playMatter(t *testing.T, story string) *matter {
	s := memory.New(memory.Config{Virtual: true})
	eng, err := engine.Open(t.Context(), engine.Config{
		Store:       s,
		Attachments: &memory.Attachments{},
		Calendars:   procedures.Calendar,
		Procedures:  func(name string) ([]byte, error) { return os.ReadFile("testdata/" + name + ".yaml") },
		Builtins:    engine.AllBuiltins(),
		Language:    i18n.VI,
	})
	m := &matter{T: t, store: s, engine: eng, opened: map[string]string{}}
	m.must(err)

	m.must(eng.Advance(t.Context(), hourZero.AddDate(0, 0, -1)))
	for _, text := range []string{countyOfMatter, fmt.Sprintf(wardOfMatter, "north"), fmt.Sprintf(wardOfMatter, "south")} {
		m.load(text)
	}

	m.play("0 dan open plan=1 unit=land; 0 lea claim; " + story)
	return m
}

// play sends commands that are separated by "; ", and follows the case if it is transferred. Each has a working hour,
// an officer, an event and its input:
//
//	25 lea forward unit=roads reason    At hour 25, Lea forwards the case to Roads. "reason" supplies some reason.
//	3 lea submit draft=2                The draft is a file with the content 2, so that draft=1 is another file.
//	9 south/dan open plan=1 unit=land   Dan of the southern ward opens the application's next case.
//	2 lea ask roads                     Lea asks Roads for an opinion that the procedure does not require.
//	5 county/pat @object reason         An event after "@" goes to the latest request.
//	1 lea leave                         Leave is entered for Lea, from hour 8 to hour 32.
//
// [wardOfMatter] and [countyOfMatter] say who works where.
func (m *matter) play(story string) {
	for line := range strings.SplitSeq(story, "; ") {
		m.do(strings.Fields(line))
		m.must(m.engine.RunOnce(m.Context()))
		if successor := m.show(i18n.EN).TransferredTo; successor != nil {
			m.number = successor.Number
		}
	}
}

func (m *matter) load(text string) {
	file := source.File{Name: "district.yaml", Text: []byte(text)}
	_, err := admin.For(m.engine.Operator()).LoadDistricts(m.Context(), []source.File{file}, admin.LoadOptions{})
	m.must(err)
}

// do sends one command of [matter.play].
func (m *matter) do(words []string) {
	hour, err := strconv.Atoi(words[0])
	m.must(err)
	days, lunch := hour/8+hour/40*2, hour%8/4
	m.must(m.engine.Advance(m.Context(), hourZero.Add(time.Duration(24*days+hour%8+lunch)*time.Hour)))

	district, actor, isElsewhere := strings.Cut(words[1], "/")
	if !isElsewhere {
		district, actor = "north", words[1]
	}
	client := m.engine.Operator().InDistrict(district)
	event, isForRequest := strings.CutPrefix(words[2], "@")
	cmd := engine.Command{Actor: actor, Event: event, Input: m.inputs(words[3:])}

	target := m.number
	switch {
	case event == "open":
		cmd.Event = ""
		// A desk links a refiling to its own earlier case, but cannot see those of other districts.
		opening := engine.Opening{Procedure: "kiosk", Applicant: "001088000123", Follows: m.opened[district], Command: cmd}
		opened, err := client.OpenCase(m.Context(), opening)
		m.must(err)
		m.number = opened.Number
		m.opened[district] = opened.Number
		return
	case event == "leave": // from hour 8 to hour 32
		leave := fmt.Sprintf(`leave: [{officer: %s, from: "2026-03-03", to: "2026-03-05"}]`, actor)
		m.load(fmt.Sprintf(wardOfMatter, district) + leave)
		return
	case event == "ask":
		cmd.Event = "request.ask"
		cmd.Input = map[string]any{"request": words[3], "due": "2026-03-20", "reason": "Please advise"}
	case isForRequest:
		target += "." + strconv.Itoa(len(m.show(i18n.EN).Children))
	}
	_, err = client.Do(m.Context(), target, cmd)
	m.must(err)
}

// inputs reads "name=value" pairs. The value of a document is the content of its file.
func (m *matter) inputs(words []string) map[string]any {
	inputs := map[string]any{}
	for _, word := range words {
		switch name, value, _ := strings.Cut(word, "="); name {
		case "plan", "draft":
			file, err := m.engine.Operator().Upload(m.Context(), strings.NewReader("%PDF-1.4 "+value))
			m.must(err)
			inputs[name] = file.ID
		case "reason":
			inputs[name] = "See the letter"
		default:
			inputs[name] = value
		}
	}
	return inputs
}

func (m *matter) show(lang i18n.Lang) view.CaseDetail {
	c, err := m.engine.Operator().InLanguage(lang).Case(m.Context(), m.number)
	m.must(err)
	return c
}

// passing returns the latest case's findings on buck-passing.
func (m *matter) passing(lang i18n.Lang) (found []view.Finding) {
	for _, f := range m.show(lang).Findings {
		if f.Family == finding.BuckPassing {
			found = append(found, f)
		}
	}
	return found
}

func (m *matter) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}
