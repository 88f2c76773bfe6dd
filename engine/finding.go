package engine

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
)

// Finding is something that a case's journal proves against, or in favour of, those who
// held it: who, since when, by which entries, and the working time lost. It asks for an
// explanation and accuses nobody.
type Finding struct {
	finding.Finding
	// ID identifies it within its case, by its indicator and an entry that proves it, such
	// as "idle:7". It stays the same as long as the finding holds.
	ID string
	// Title and Severity come from the indicator. Message is one sentence.
	Title    i18n.Text
	Severity indicator.Severity
	Message  i18n.Text
	// Respondents are the display names of those who must explain it. Praise has none.
	Respondents []i18n.Text
	// Answers are the entries that explain it. [Engine.Reasons] returns their text.
	Answers []casefile.Entry
}

// Findings returns what the journal of a case proves up to now, in the order in which it came
// true. Each finding appears once, and refuted ones are left out. An unknown case has none.
func (e *Engine) Findings(ctx context.Context, district, id string) ([]Finding, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return nil, err
	}
	ev, err := e.loadEvidence(ctx, district, id, now)
	if err != nil || len(ev.found) == 0 {
		return nil, err
	}
	answers := finding.AnswerEntries(ev.History)
	people, err := e.Names(ctx, district)
	namer := findingNamer{logs: []*register.State{ev.register}, people: people, machine: ev.Machine}
	out := make([]Finding, len(ev.found))
	for i, f := range ev.found {
		out[i] = namer.describe(f, ev.register.FrameworkVersion(f.Framework).Indicator(f.Indicator))
		out[i].ID = finding.ID(ev.found, i)
		for _, e := range finding.AnswersTo(ev.found, i, answers) {
			out[i].Answers = append(out[i].Answers, *e)
		}
	}
	return out, err
}

// findingNamer supplies the display names for the findings of one case.
type findingNamer struct {
	logs    []*register.State // the registers of the ward, the district's own first
	people  *Names
	machine *procedure.Machine
}

// describe adds the texts to a finding of an indicator.
func (n *findingNamer) describe(found finding.Finding, ind *indicator.Indicator) Finding {
	f := Finding{Finding: found, Title: ind.Title, Severity: ind.Severity, Message: found.Explain(ind, n)}
	if ind.Severity != indicator.Praise {
		for _, p := range found.Answerable() {
			f.Respondents = append(f.Respondents, n.Party(p))
		}
	}
	return f
}

// Party returns the title of a unit or the display name of an officer.
func (n *findingNamer) Party(p finding.Party) i18n.Text {
	title := i18n.Verbatim(p.Unit)
	for _, reg := range n.logs {
		if u := reg.Timeline.Unit(p.Unit); u != nil {
			title = u.Title
			break
		}
	}
	switch {
	case p.Officer == "":
		return title
	case p.Unit == "":
		return i18n.Verbatim(n.people.Officer(p.Officer))
	}
	return bilingual(n.people.Officer(p.Officer)+" ("+title.VI+")", n.people.Officer(p.Officer)+" ("+title.EN+")")
}

// Timer returns the title of a clock or of the step's limit.
func (n *findingNamer) Timer(name string) i18n.Text {
	if k := n.machine.Clock(name); k != nil {
		return k.Title
	}
	return bilingual("hạn của bước", "step time limit")
}

// Local converts an instant to the district's local time.
func (n *findingNamer) Local(t time.Time) time.Time { return n.logs[0].LatestCalendar().Local(t) }

// evidence is the history of a case with its findings and its register.
type evidence struct {
	*history.History
	found    []finding.Finding
	register *register.State
}

// loadEvidence reads the history and findings of a case up to an instant. For an unknown
// case it returns the zero value.
func (e *Engine) loadEvidence(ctx context.Context, district, id string, until time.Time) (ev evidence, err error) {
	if ev.History, ev.register, err = e.history(ctx, district, id, until); ev.History != nil && err == nil {
		ev.found = finding.Find(ev.register, ev.History, false)
	}
	return ev, err
}

// questionOf addresses a finding to some of its parties.
func questionOf(f *finding.Finding, parties []finding.Party) *casefile.Question {
	q := &casefile.Question{Indicator: f.Indicator, Cites: f.Cites}
	for _, p := range parties {
		q.Parties = append(q.Parties, casefile.Holder{Unit: p.Unit, Officer: p.Officer})
	}
	return q
}

// questionFor returns the question that an AnswerFinding command answers. If the case does
// not show that finding, the question is empty, so Decide refuses the command but a retry
// still gets its first answer.
func (e *Engine) questionFor(ctx context.Context, r *request) (*casefile.Question, error) {
	ev, err := e.loadEvidence(ctx, r.cmd.District, r.cmd.Case, r.now)
	if i := finding.IndexByID(ev.found, r.cmd.Finding); i >= 0 {
		return questionOf(&ev.found[i], ev.found[i].Parties), err
	}
	return &casefile.Question{}, err
}

// unansweredFindings returns the findings of a case that wait for an answer from person,
// who acts for whom. An empty person means anybody.
func (e *Engine) unansweredFindings(
	ctx context.Context, c *casefile.Case, person, whom string, now time.Time,
) (list []casefile.Choice, err error) {
	ev, err := e.loadEvidence(ctx, c.District, c.ID, now)
	if err != nil || len(ev.found) == 0 {
		return nil, err
	}
	for _, i := range finding.Unanswered(ev.register, ev.found, finding.AnswerEntries(ev.History)) {
		f := &ev.found[i]
		question := questionOf(f, f.Answerable())
		if person == casefile.Engine || casefile.MayAnswer(ev.Machine, ev.register.Timeline, c, question, person, whom, now) {
			title := ev.register.FrameworkVersion(f.Framework).Indicator(f.Indicator).Title
			list = append(list, casefile.Choice{Value: finding.ID(ev.found, i), Title: title})
		}
	}
	return list, nil
}

// answerPeriod is how long respondents have to answer a finding before others see it unanswered.
var answerPeriod = calendar.Limit{N: 3, Unit: calendar.WorkingDay}

// Ready reports whether a finding may be shown above the unit at an instant: it is praise,
// it was answered, or its respondents have had three working days.
func (f *Finding) Ready(cal *calendar.Calendar, at time.Time) bool {
	if f.Severity == indicator.Praise || len(f.Answers) > 0 {
		return true
	}
	due, _, err := cal.Due(answerPeriod, f.Since, nil)
	return err == nil && due.Before(at)
}

// addAnswerOption adds the option to answer a finding, with its form, if a finding waits
// for the actor or the request names one.
func (e *Engine) addAnswerOption(ctx context.Context, r *request, c *node.LoadedCase, options []casefile.Option) ([]casefile.Option, error) {
	choices, err := e.unansweredFindings(ctx, c.Case, r.cmd.Actor, r.cmd.For, r.now)
	isChosen := r.cmd.Finding != ""
	if err != nil || len(choices) == 0 && !isChosen {
		return options, err
	}
	r.cmd.Event = AnswerFinding
	if !isChosen {
		r.cmd.Finding = choices[0].Value // any finding that they may answer yields the form
	}
	if r.question, err = e.questionFor(ctx, r); err != nil {
		return nil, err
	}
	form, err := r.forms(c)
	if err != nil {
		return nil, wrap(err)
	}
	form[0].Fields = slices.Insert(slices.Clip(form[0].Fields), 0, casefile.Field{
		Name: "finding", Title: bilingual("Dấu hiệu cần kiểm tra", "Finding"),
		Kind: casefile.FindingField, Need: casefile.Required, Filled: isChosen, Choices: choices,
	})
	return append(slices.DeleteFunc(options, func(o casefile.Option) bool { return o.Event == AnswerFinding }), form...), nil
}
