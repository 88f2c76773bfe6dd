package engine

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
)

// Finding is what a case's journal proves against, or for, those who had it:
// who, since when, by which entries, and the working time lost. It accuses
// nobody.
type Finding struct {
	finding.Finding
	// ID is how people call it among those of its case, as "idle:7": by its indicator and an
	// entry that proves it. It stays the same while the finding stands.
	ID string
	// Title and Severity are those of the indicator, Says is one sentence.
	Title    i18n.Text
	Severity indicator.Severity
	Message  i18n.Text
	// Respondents are the names of those who are to say what happened; nobody has to explain praise.
	Respondents []i18n.Text
	// Answers are the entries in which those whom it concerns say what happened. Engine.Said
	// has their words.
	Answers []casefile.Entry
}

// Findings returns what the journal of a case proves until now, in the order in
// which it came true: each thing once, and nothing that was refuted since. Of a
// case that is not there it proves nothing.
func (e *Engine) Findings(ctx context.Context, district, id string) ([]Finding, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return nil, err
	}
	v, err := e.loadEvidence(ctx, district, id, now)
	if err != nil || len(v.found) == 0 {
		return nil, err
	}
	said := finding.AnswerEntries(v.History)
	people, err := e.Names(ctx, district)
	names, out := findingNamer{logs: []*register.State{v.register}, people: people, machine: v.Machine}, make([]Finding, len(v.found))
	for i, f := range v.found {
		out[i] = names.describe(f, v.register.FrameworkVersion(f.Framework).Indicator(f.Indicator))
		out[i].ID = finding.ID(v.found, i)
		for _, e := range finding.AnswersTo(v.found, i, said) {
			out[i].Answers = append(out[i].Answers, *e)
		}
	}
	return out, err
}

// findingNamer finds the words for the findings of one case.
type findingNamer struct {
	logs    []*register.State // the district's first
	people  *Names
	machine *procedure.Machine
}

// describe puts a finding of an indicator into words.
func (n *findingNamer) describe(found finding.Finding, x *indicator.Indicator) Finding {
	f := Finding{Finding: found, Title: x.Title, Severity: x.Severity, Message: found.Explain(x, n)}
	if x.Severity != indicator.Praise {
		for _, p := range found.Answerable() {
			f.Respondents = append(f.Respondents, n.Party(p))
		}
	}
	return f
}

// Party names a unit by its title, an officer by their name.
func (n *findingNamer) Party(p finding.Party) i18n.Text {
	title := bilingual(p.Unit, p.Unit)
	for _, d := range n.logs {
		if u := d.Timeline.Unit(p.Unit); u != nil {
			title = u.Title
			break
		}
	}
	switch {
	case p.Officer == "":
		return title
	case p.Unit == "":
		return bilingual(n.people.Officer(p.Officer), n.people.Officer(p.Officer))
	}
	return bilingual(n.people.Officer(p.Officer)+" ("+title.VI+")", n.people.Officer(p.Officer)+" ("+title.EN+")")
}

// Timer names a clock; the limit of a visit is that of the step.
func (n *findingNamer) Timer(name string) i18n.Text {
	if k := n.machine.Clock(name); k != nil {
		return k.Title
	}
	return bilingual("hạn của bước", "limit of the step")
}

// Local is the district's wall clock.
func (n *findingNamer) Local(t time.Time) time.Time { return n.logs[0].LatestCalendar().Local(t) }

// evidence is what the journal of a case proves, and what it is read with.
type evidence struct {
	*history.History
	found    []finding.Finding
	register *register.State
}

// loadEvidence reads the journal of a case until an instant; of a case that is not there it
// proves nothing.
func (e *Engine) loadEvidence(ctx context.Context, district, id string, until time.Time) (v evidence, err error) {
	if v.History, v.register, err = e.history(ctx, district, id, until); v.History != nil && err == nil {
		v.found = finding.Find(v.register, v.History, false)
	}
	return v, err
}

// questionOf puts a finding to some of those whom it concerns.
func questionOf(f *finding.Finding, parties []finding.Party) *casefile.Question {
	q := &casefile.Question{Indicator: f.Indicator, Cites: f.Cites}
	for _, p := range parties {
		q.Parties = append(q.Parties, casefile.Holder{Unit: p.Unit, Officer: p.Officer})
	}
	return q
}

// questionFor is the question that the command answers. Nobody can answer what the case does not
// show, or shows no more; but the same command sent again gets its first answer.
func (e *Engine) questionFor(ctx context.Context, r *request) (*casefile.Question, error) {
	v, err := e.loadEvidence(ctx, r.cmd.District, r.cmd.Case, r.now)
	if i := finding.IndexByID(v.found, r.cmd.Finding); i >= 0 {
		return questionOf(&v.found[i], v.found[i].Parties), err
	}
	return &casefile.Question{}, err
}

// unansweredFindings are the findings of a case that nobody has answered and that wait for a person
// to do so; "" is anybody.
func (e *Engine) unansweredFindings(ctx context.Context, c *casefile.Case, person, whom string, now time.Time) (list []casefile.Choice, err error) {
	v, err := e.loadEvidence(ctx, c.District, c.ID, now)
	if err != nil || len(v.found) == 0 {
		return nil, err
	}
	for _, i := range finding.Unanswered(v.register, v.found, finding.AnswerEntries(v.History)) {
		f := &v.found[i]
		if person == casefile.Engine || casefile.MayAnswer(v.Machine, v.register.Timeline, c, questionOf(f, f.Answerable()), person, whom, now) {
			title := v.register.FrameworkVersion(f.Framework).Indicator(f.Indicator).Title
			list = append(list, casefile.Choice{Value: finding.ID(v.found, i), Title: title})
		}
	}
	return list, nil
}

// answerPeriod is how long those concerned have to answer a finding before others are shown it
// without.
var answerPeriod = calendar.Limit{N: 3, Unit: calendar.WorkingDay}

// Ready reports whether a finding is ready to be shown above the unit at an instant: it
// was answered, or those whom it concerns have had three working days to do so.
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
