package console

import (
	"context"
	"maps"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// scenario guides a demo visitor through a few pages in the role of a suitable officer.
type scenario struct {
	name           string
	title, summary i18n.Text
	// findOfficer returns a suitable officer of a district, or "" if there is none.
	findOfficer func(context.Context, *engine.Client, *view.District) (string, error)
	steps       []scenarioStep
}

// scenarioStep is one page of a scenario, with a hint on what to look at or press.
type scenarioStep struct {
	// page is the pattern of the page's URL: a path in which "*" matches any name,
	// optionally followed by "?" and a required query parameter.
	page string
	// find returns the actual URL. If it is nil, page is the URL.
	find func(*request) (string, error)
	hint i18n.Text
}

// scenarios are offered in this order. Text in quotation marks must appear verbatim on
// the page.
var scenarios = []scenario{
	{"officer", i18n.T("An officer's morning"),
		i18n.T("what is urgent, why, and what comes next"), officerWithUrgentCase,
		[]scenarioStep{
			{"/", nil, i18n.T("The most urgent case is at the top; red means late. Click the name of a case to see why.")},
			{"/cases/*", (*request).urgentCaseURL, i18n.T("The headline says who must do what, and by when. The journal below shows who did what; “Time limits” shows how the date was calculated.")},
			{"/", nil, i18n.T("The button of each row is the usual next move. Click one: the case moves on, and the journal records the move.")},
			{"/procedures", nil, i18n.T("The procedure sets the possible moves and their time limits. Open a procedure to see all its steps.")},
		}},
	{"leader", i18n.T("A district chair's five minutes"),
		i18n.T("what to follow up, and who to praise"), officerWithRole("signer"),
		[]scenarioStep{
			{"/city", nil, i18n.T("The headline has the month's results and today's problems. Under “To follow up today”, click the first case to see where it is.")},
			{"/cases/*", (*request).mostOverdueCaseURL, i18n.T("The headline says which unit must do what. “Working time, by holder” shows where the time went.")},
			{"/cases", nil, i18n.T("These are all the late cases. Every figure on the overview opens its cases like this.")},
			{"/", nil, i18n.T("This is the leader's own work. “Workload” helps to share work evenly.")},
		}},
	{"city", i18n.T("A city leader looks at the districts"),
		i18n.T("which district is slow, where, and which does well"), cityLeader,
		[]scenarioStep{
			{"/city", nil, i18n.T("This is the whole city. Every figure opens its cases. Under “To follow up”, click the name of a district.")},
			{"/city?district", (*request).slowestWardURL, i18n.T("This is the page that its chair sees. “Download for Excel” has the figures of the chosen period.")},
			{"/coverage", nil, i18n.T("All districts should run the same procedures in the same versions. This page names any that lacks one or lags behind.")},
		}},
	{"administrator", i18n.T("An administrator's day"),
		i18n.T("people who join or leave, and a sudden day off"), officerWithRole(organisation.Administrator),
		[]scenarioStep{
			{"/admin", nil, i18n.T("The district's staff, days off and procedures are all changed here, without a file. Next: close for a day because of a storm.")},
			{"/admin/closure", nil, i18n.T("Fill in a day and a reason, then click “Preview”: the page lists the cases whose dates would move. Nothing is recorded until you confirm.")},
			{"/history", nil, i18n.T("Every change is recorded: who, when and what. Everybody in the district can read this page.")},
		}},
	{"auditor", i18n.T("An auditor's suspicion"),
		i18n.T("whether the journal follows the rules, and who handled a case"),
		officerWithRole(organisation.Auditor),
		[]scenarioStep{
			{"/audit", nil, i18n.T("Does the journal follow the rules? Click “Audit now”: every entry is recomputed from scratch.")},
			{"/audit?now", nil, i18n.T("The headline is the result. The “Audit copy” can be audited again on another machine. The next step shows a case worth a look.")},
			{"/cases/*", (*request).flaggedCaseURL, i18n.T("Each finding has the number of its red ring on the timeline. A finding needs review; it is not a verdict. Click “Replay entry by entry”.")},
			{"/cases/*?entry", (*request).flaggedEntryURL, i18n.T("This is the case as it was then: who held it, what they had to do, and by when. The buttons step through the journal one entry at a time.")},
		}},
	{"clerk", i18n.T("A clerk's first procedure"),
		i18n.T("change a time limit and try it before it takes effect"),
		cityAdministrator,
		[]scenarioStep{
			{"/procedures/*", (*request).procedureURL, i18n.T("The thick line leads to the result, with each step's time limit beside it. Click “Edit a copy”.")},
			{"/editor", (*request).editorURL, i18n.T("Change a time limit, then click “Try a case”. If there is an error, the page shows its line.")},
			{"/editor/walk", (*request).trialURL, i18n.T("Click “Confirm” to open a trial case, then step through to its result; nothing is saved. Then click “Edit the procedure”.")},
			{"/editor", (*request).editorURL, i18n.T("“Download the file” saves your work. “Publish” adds it to the shared catalogue, and then asks from when and where it is in force.")},
			{"/editor/annex", nil, i18n.T("A new procedure need not be written from scratch: paste the annex of its decision here, then click “Read the tables”.")},
		}},
}

// Scenarios returns the function for httpapi.Config.Scenarios. It lists the scenarios
// for which some district has a suitable officer. They work only if Config.Demo is set.
func Scenarios(eng *engine.Engine) func(context.Context) ([]httpapi.Scenario, error) {
	return func(ctx context.Context) (list []httpapi.Scenario, err error) {
		all, err := eng.Operator().Districts(ctx)
		if err != nil {
			return nil, err
		}
		found := make([]httpapi.Scenario, len(scenarios))
		for _, d := range all.Districts {
			for i, s := range scenarios {
				if found[i].Officer != "" {
					continue
				}
				officer, err := s.findOfficer(ctx, eng.Operator(), &d)
				if err != nil {
					return nil, err
				}
				officerName := d.OfficerName(officer)
				found[i] = httpapi.Scenario{
					District: d.District, Officer: officer, Title: s.title,
					Summary:  i18n.T("%s: %s", officerName, s.summary),
					StartURL: s.stepURL(1),
				}
			}
		}
		return slices.DeleteFunc(found, func(s httpapi.Scenario) bool { return s.Officer == "" }), nil
	}
}

// officerWithUrgentCase returns the officer who holds the citizen's application that is due first.
func officerWithUrgentCase(ctx context.Context, client *engine.Client, d *view.District) (string, error) {
	c, err := firstCase(ctx, client.Within(d.District), engine.Query{Open: true, Order: engine.ByDue}, needsOfficer)
	return deref(deref(c.Holder).Officer), err
}

// needsOfficer reports whether a case is a citizen's application, is claimed, and its officer has to act.
func needsOfficer(c *view.Case) (bool, error) {
	return c.Parent == nil && c.Subject == "" && deref(c.Holder).Officer != nil && c.WaitsFor == nil && !c.Suspended, nil
}

// officerWithRole returns a findOfficer function for a role, which is either built in or
// defined by the sample districts.
func officerWithRole(role string) func(context.Context, *engine.Client, *view.District) (string, error) {
	return func(_ context.Context, _ *engine.Client, d *view.District) (string, error) {
		for _, u := range d.Units {
			for _, officer := range slices.Sorted(maps.Keys(u.Officers)) {
				if slices.Contains(u.Officers[officer], role) {
					return officer, nil
				}
			}
		}
		return "", nil
	}
}

// cityAdministrator returns an administrator of the city's offices, which run no procedures.
// A ward's administrator could not publish one.
func cityAdministrator(ctx context.Context, client *engine.Client, d *view.District) (string, error) {
	if len(d.Procedures) > 0 {
		return "", nil
	}
	return officerWithRole(organisation.Administrator)(ctx, client, d)
}

// cityLeader returns the head of the leaders' unit of the sample city's offices.
func cityLeader(_ context.Context, _ *engine.Client, d *view.District) (string, error) {
	if i := slices.IndexFunc(d.Units, func(u view.Unit) bool { return u.ID == "uy-ban" }); i >= 0 && len(d.Procedures) == 0 {
		return deref(d.Units[i].Head), nil
	}
	return "", nil
}

// slowestWardURL returns the URL of the overview of the first ward to follow up, or "".
func (req *request) slowestWardURL() (string, error) {
	doc, err := req.overview("", report.OverviewQuery{})
	if len(doc.FollowUp) == 0 {
		return "", err
	}
	return buildURL("/city", url.Values{"district": {doc.FollowUp[0]}}), nil
}

// firstCase returns the first case of a query that fits, or the zero Case. It skips
// watched dossiers. A nil fits accepts every case.
func firstCase(ctx context.Context, client *engine.Client, q engine.Query, fits func(*view.Case) (bool, error)) (view.Case, error) {
	q.Own, q.Limit = true, 50
	for {
		page, err := client.Cases(ctx, q)
		for _, c := range page.Cases {
			if fits == nil {
				return c.Case, nil
			}
			if found, err := fits(&c.Case); found || err != nil {
				return c.Case, err
			}
		}
		if page.Next == nil {
			return view.Case{}, err
		}
		q.After = *page.Next
	}
}

// urgentCaseURL returns the URL of the user's case that is due first.
func (req *request) urgentCaseURL() (string, error) {
	return req.firstCaseURL(engine.Query{Officer: req.user.Officer, Open: true, Order: engine.ByDue}, needsOfficer)
}

// mostOverdueCaseURL returns the URL of the district's most overdue case.
func (req *request) mostOverdueCaseURL() (string, error) {
	return req.firstCaseURL(engine.Query{Open: true, Overdue: true, Order: engine.ByDue}, nil)
}

// flaggedCaseURL returns the URL of the oldest case with a finding to check.
func (req *request) flaggedCaseURL() (string, error) {
	link, err := req.flaggedEntryURL()
	link, _, _ = strings.Cut(link, "?")
	return link, err
}

// flaggedEntryURL returns the replay of that case at the entry that triggered the
// finding.
func (req *request) flaggedEntryURL() (string, error) {
	var seq int64
	link, err := req.firstCaseURL(engine.Query{}, func(c *view.Case) (_ bool, err error) {
		seq, err = req.flaggedEntry(c)
		return seq > 0, err
	})
	if link != "" {
		link += "?entry=" + strconv.FormatInt(seq, 10)
	}
	return link, err
}

// flaggedEntry returns the entry that triggered a case's first finding, or 0. It ignores
// findings at the opening entry.
func (req *request) flaggedEntry(c *view.Case) (int64, error) {
	doc, err := req.client.Case(req.ctx(), c.ID)
	for _, f := range doc.Findings {
		if n := len(f.Entries); n > 0 && f.Entries[n-1] > 1 {
			return f.Entries[n-1], err
		}
	}
	return 0, err
}

// firstCaseURL returns the URL of the first case in the user's ward that fits, or
// "".
func (req *request) firstCaseURL(q engine.Query, fits func(*view.Case) (bool, error)) (string, error) {
	ward, err := req.ward()
	if err != nil {
		return "", err
	}
	c, err := firstCase(req.ctx(), req.client.Within(ward.District), q, fits)
	if err != nil || c.ID == "" {
		return "", err
	}
	return caseURL(c.Number), nil
}

// procedureURL, editorURL and trialURL return the three pages of the simplest procedure.
func (req *request) procedureURL() (string, error) { return req.simplestProcedureURL("/procedures/") }

func (req *request) editorURL() (string, error) { return req.simplestProcedureURL("/editor?from=") }

func (req *request) trialURL() (string, error) { return req.simplestProcedureURL("/editor/walk?from=") }

// simplestProcedureURL appends to prefix the name of the procedure with the fewest
// states, ignoring procedures that a parent case opens.
func (req *request) simplestProcedureURL(prefix string) (string, error) {
	ward, err := req.ward()
	if err != nil {
		return "", err
	}
	name, fewest := "", 0
	for _, r := range ward.Procedures {
		doc, err := req.client.Procedure(req.ctx(), r.Procedure, r.Version)
		if err != nil {
			return "", err
		}
		if n := len(doc.States); !slices.Contains(doc.Open.By, procedure.ByParent) && (fewest == 0 || n < fewest) {
			name, fewest = r.Procedure, n
		}
	}
	return prefix + name, nil
}

// scenarioHint is the bar that shows the current step of a scenario.
type scenarioHint struct {
	Step, Steps int
	Text        string
	NextURL     string // "" at the last step
}

// scenarioCookie holds the visitor's progress as "scenario.step.officer".
const scenarioCookie = "story"

// goToStep redirects to a step, counted from 1. It skips steps that have nothing to
// show.
func (req *request) goToStep() error {
	s, n := findStep(req.r.PathValue("story"), req.r.PathValue("step"))
	if s == nil {
		return errNoPage
	}
	for ; n <= len(s.steps); n++ {
		link := s.steps[n-1].page
		if find := s.steps[n-1].find; find != nil {
			var err error
			if link, err = find(req); err != nil {
				return err
			}
		}
		if link != "" {
			req.saveStep(s, n)
			return req.redirect(link)
		}
	}
	return req.leaveScenario()
}

// leaveScenario ends the scenario.
func (req *request) leaveScenario() error {
	req.saveStep(nil, 0)
	return req.redirect("/")
}

// findStep returns a scenario and a step number in it, or nil if either is unknown.
func findStep(name, step string) (*scenario, int) {
	i := slices.IndexFunc(scenarios, func(s scenario) bool { return s.name == name })
	n, err := strconv.Atoi(step)
	if i < 0 || err != nil || n < 1 || n > len(scenarios[i].steps) {
		return nil, 0
	}
	return &scenarios[i], n
}

// saveStep stores the visitor's progress, or clears it if s is nil.
func (req *request) saveStep(s *scenario, n int) {
	if s == nil {
		setCookie(req.w, scenarioCookie, "", "/", -1)
		return
	}
	setCookie(req.w, scenarioCookie, s.name+"."+strconv.Itoa(n)+"."+req.user.Officer, "/", 0)
}

// currentHint returns the hint for the visitor's current step, or nil outside a
// scenario. Arriving on the page of the next step advances the scenario. The last hint
// is shown once.
func (req *request) currentHint() *scenarioHint {
	c, err := req.r.Cookie(scenarioCookie)
	if err != nil || !req.Demo {
		return nil
	}
	parts := strings.SplitN(c.Value, ".", 3)
	if len(parts) < 3 || parts[2] != req.user.Officer {
		return nil
	}
	s, n := findStep(parts[0], parts[1])
	if s == nil {
		return nil
	}
	if n < len(s.steps) && s.steps[n].page != s.steps[n-1].page && s.steps[n].matches(req.r.URL) {
		n++
		req.saveStep(s, n)
	}
	p := &scenarioHint{Step: n, Steps: len(s.steps), Text: s.steps[n-1].hint.In(req.lang)}
	if n == len(s.steps) {
		req.saveStep(nil, 0)
	} else {
		p.NextURL = s.stepURL(n + 1)
	}
	return p
}

func (s *scenario) stepURL(step int) string { return "/stories/" + s.name + "/" + strconv.Itoa(step) }

// matches reports whether u is the step's page.
func (s *scenarioStep) matches(u *url.URL) bool {
	page, param, _ := strings.Cut(s.page, "?")
	fits, _ := path.Match(page, u.Path)
	return fits && (param == "" || u.Query().Has(param))
}
