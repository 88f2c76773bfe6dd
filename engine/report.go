package engine

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/finding/measure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// ReportOptions says what a report is to tell of.
type ReportOptions struct {
	District string
	// From and To bound the period, both included. The zero From is the first
	// entry, the zero To, or one that lies ahead, is now.
	From, To time.Time
	// Procedure and Unit, where they are not empty, leave out all other cases.
	Procedure, Unit string
	// Owner wants an account of every case that they had.
	Owner finding.Owner
	// Traffic wants to know how cases go between people, units and divisions.
	Traffic bool
	// Designed shows rounds, too, that the procedure designs in; they are marked.
	Designed bool
	// Indicators, if set, are looked for in place of those that were in force:
	// what would they have found?
	Indicators *finding.Framework
	// Progress, if set, hears now and then how many entries have been read.
	Progress func(entries int)
}

// Report is what the log of one district says of a period.
type Report struct {
	District string
	From, To time.Time
	// Calendar counts the district's working time.
	Calendar *calendar.Calendar
	// Indicators are those looked for, the latest if there were several; nil when
	// the district has none.
	Indicators *finding.Framework
	// Findings are those in cases, in the order of time, Offices those about how
	// offices work.
	Findings []CaseFinding
	Offices  []OfficeFinding
	// Sum is what was counted, Readings what the indicators make of it.
	Sum      measure.Sum
	Readings []Reading
	// Traffic is how cases went between officers, units and divisions, if it was
	// asked for: those opened in the period.
	Traffic *finding.Traffic
	// Accounts are those of ReportOptions.Owner, by case.
	Accounts []finding.Account
	// Numbers are what people call the cases that are told of, by id.
	Numbers map[string]string
}

// CaseFinding is a finding with its case.
type CaseFinding struct {
	Finding
	District  string // whose unit the first party was then
	Case      string
	Procedure string
	// Weight is how much it counts where findings are added up.
	Weight int
}

// OfficeFinding is a finding about how an office works, in words.
type OfficeFinding struct {
	finding.OfficeFinding
	Title    i18n.Text
	Severity indicator.Severity
	Message  i18n.Text
}

// Reading is an indicator that counts, with its values.
type Reading struct {
	Indicator *indicator.Indicator
	Values    []measure.Value
}

// progressInterval is after how many entries ReportOptions.Progress is told.
const progressInterval = 1000

// Report reads the log of a district once, from its first entry on, then those of
// the districts that it continues, and says what was found and counted in all. It
// remembers open cases and findings only. What fell due since shows once Run or
// Settle has been there, and to whoever asks AsOf.
func (e *Engine) Report(ctx context.Context, q ReportOptions) (Report, error) {
	district, err := e.node.Districts.Recent(ctx, q.District)
	if err != nil {
		return Report{}, notFound(err, noDistrict(q.District))
	}
	now, err := e.Now(ctx)
	if err != nil {
		return Report{}, err
	}
	if q.To.IsZero() || q.To.After(now) {
		q.To = now
	}
	s := finding.Survey{
		Machine: func(identity string) (*procedure.Machine, error) { return e.node.Machines.Get(ctx, identity) },
		From:    q.From, To: q.To, Procedure: q.Procedure, Unit: q.Unit, Owner: q.Owner, Designed: q.Designed,
	}
	if q.Traffic {
		s.Traffic = &finding.Traffic{}
	}
	all := reportRegister{district, q.Indicators, []*register.State{district}}
	for _, name := range district.Timeline.Latest().Continues() {
		state, err := e.node.Districts.Recent(ctx, name)
		if err != nil {
			return Report{}, wrap(err)
		}
		all.logs = append(all.logs, state)
	}
	for _, state := range all.logs {
		if err := e.projectDistrict(ctx, state.District); err != nil {
			return Report{}, err
		}
		s.Register = reportRegister{State: state, indicators: q.Indicators}
		if err := e.surveyLog(ctx, &s, state.District, q.Progress); err != nil {
			return Report{}, wrap(err)
		}
	}
	people, err := e.Names(ctx, q.District)
	if err != nil {
		return Report{}, err
	}
	r := buildReport(all, people, &s, q)
	cases := map[string]string{} // in which something was found, or of which an account is given
	for i := range s.Cases {
		cases[s.Cases[i].Case] = s.Cases[i].District
	}
	for i := range s.Accounts {
		cases[s.Accounts[i].Case] = s.Accounts[i].District
	}
	r.Numbers, err = e.numbers(ctx, cases)
	return r, err
}

// numbers are what people call cases, by id. cases has their districts.
func (e *Engine) numbers(ctx context.Context, cases map[string]string) (map[string]string, error) {
	numbers := map[string]string{}
	for ids := range slices.Chunk(sortedKeys(cases), pageSize) {
		var keys []store.Key
		for _, id := range ids {
			parsed, err := parseCaseID(id)
			if err != nil {
				return nil, err
			}
			keys = append(keys, store.Key{District: cases[id], Case: parsed})
		}
		rows, err := e.store.Rows(ctx, keys)
		if err != nil {
			return nil, wrap(err)
		}
		for i := range rows {
			numbers[ids[i]] = rows[i].Number.String()
		}
	}
	return numbers, nil
}

// surveyLog gives the log of a district to a survey.
func (e *Engine) surveyLog(ctx context.Context, s *finding.Survey, district string, progress func(int)) error {
	n := 0
	for rec, err := range e.store.Log(ctx, district, 0) {
		if err != nil {
			return err
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return err
		}
		if err := s.Add(rec.Case.String(), &entry); err != nil {
			return err
		}
		if n++; progress != nil && n%progressInterval == 0 {
			progress(n)
		}
	}
	return s.Finish()
}

// reportRegister is a district's register, perhaps with other indicators than its own.
type reportRegister struct {
	*register.State
	indicators *finding.Framework
	logs       []*register.State // of all districts that are read together
}

// Framework returns the indicators to look for at a register position.
func (b reportRegister) Framework(position int64) *finding.Framework {
	if b.indicators != nil {
		return b.indicators
	}
	return b.State.Framework(position)
}

// frameworkVersion returns indicators by their version.
func (b reportRegister) frameworkVersion(version string) *finding.Framework {
	if b.indicators != nil {
		return b.indicators
	}
	for _, state := range b.logs {
		if found := state.FrameworkVersion(version); found != nil {
			return found
		}
	}
	return nil
}

// buildReport puts a survey into words.
func buildReport(b reportRegister, people *Names, s *finding.Survey, q ReportOptions) Report {
	district := b.State
	r := Report{
		District: q.District, From: q.From, To: q.To, Calendar: district.LatestCalendar(),
		Indicators: b.Framework(district.Position), Sum: s.Sum, Accounts: s.Accounts, Traffic: s.Traffic,
	}
	for i := range s.Cases {
		x := &s.Cases[i]
		names, from := findingNamer{logs: b.logs, people: people, machine: x.Machine}, b.frameworkVersion(x.Framework).Indicator(x.Indicator)
		told := names.describe(x.Finding, from)
		told.ID = x.ID
		for _, e := range x.Answers {
			told.Answers = append(told.Answers, *e)
		}
		r.Findings = append(r.Findings, CaseFinding{Finding: told, District: x.UnitDistrict, Case: x.Case, Procedure: x.Procedure, Weight: from.Weight})
	}
	for i := range s.Offices {
		x := &s.Offices[i]
		told := (&findingNamer{logs: b.logs, people: people}).describe(finding.Finding{
			From: x.From, To: x.To, Count: x.Count, Parties: []finding.Party{{Part: finding.Held, Unit: x.Unit, Officer: x.Officer}},
		}, b.frameworkVersion(x.Framework).Indicator(x.Indicator))
		r.Offices = append(r.Offices, OfficeFinding{OfficeFinding: *x, Title: told.Title, Severity: told.Severity, Message: told.Message})
	}
	if r.Indicators != nil {
		for _, x := range r.Indicators.Readings() {
			r.Readings = append(r.Readings, Reading{Indicator: x.Indicator, Values: x.Reading.Values(&r.Sum)})
		}
	}
	return r
}

// Overview is what the cases of a district say together. It is counted from their
// summaries, so it costs the same however long the journals are.
type Overview struct {
	District string
	// Position is that of the last entry of the district's log that is counted,
	// Behind how many came after it; of several logs (see Engine.Logs), their sums.
	Position, Behind int64
	Groups           []Group
}

// Grouping says by what cases are told apart, beside their outcome: procedure, month of
// the opening ("2026-03"), unit that has them ("" once ended), what was found in them.
type Grouping struct{ Procedure, Month, Unit, Found bool }

// Group is how many cases are alike. All but Outcome are zero unless they are counted by.
type Group struct {
	Procedure, Month, Unit string

	Outcome string // "" while open
	// Found are the ids of the indicators that found something in each of them.
	Found []string
	// Cases is how many there are, Late in how many of them an office is late now.
	Cases, Late int64
	// LateSince is when the first of the late ones became late; zero for none.
	LateSince time.Time
	// Settled is how many that people brought were settled under a time limit, SettledLate
	// how many of these after the due in force. Reports count the same.
	Settled, SettledLate int64
}

// Overview counts the cases of districts, in their order, or of all there are when none
// is named. What only the passing of time finds may be a quarter of an hour old; who is
// late is not.
func (e *Engine) Overview(ctx context.Context, by Grouping, names ...string) ([]Overview, error) {
	ctx = WithRegisterCache(ctx)
	now, err := e.Now(ctx)
	if err != nil {
		return nil, err
	}
	positions, err := e.node.Summarised(ctx)
	if err != nil {
		return nil, wrap(err)
	}
	districts, err := e.node.Districts.All(ctx, e.store)
	if err != nil {
		return nil, wrap(err)
	}
	there := map[string]store.District{}
	for _, d := range districts {
		there[d.Name] = d
	}
	if len(names) == 0 {
		if names, err = e.Districts(ctx); err != nil {
			return nil, err
		}
	}
	all, logs := make([]Overview, len(names)), make([][]string, len(names))
	for i, name := range names {
		if _, known := there[name]; !known {
			return nil, &Error{Kind: ErrNotFound, Message: noDistrict(name)}
		}
		if logs[i], err = e.Logs(ctx, name); err != nil {
			return nil, err
		}
	}
	counts, err := e.store.Count(ctx, slices.Concat(logs...), now, store.Grouping(by))
	if err != nil {
		return nil, wrap(err)
	}
	for i, name := range names {
		o := Overview{District: name}
		sum := tally{index: map[store.Group]int{}}
		for _, log := range logs[i] {
			o.Position, o.Behind = o.Position+positions[log], o.Behind+there[log].Log-positions[log]
			sum.add(counts[log])
		}
		o.Groups = sum.groups
		all[i] = o
	}
	return all, nil
}

// tally adds up what is alike in several logs.
type tally struct {
	groups []Group
	index  map[store.Group]int
}

func (t *tally) add(counts []store.Count) {
	for _, c := range counts {
		i, known := t.index[c.Group]
		if !known {
			i = len(t.groups)
			t.index[c.Group] = i
			t.groups = append(t.groups, Group{Procedure: c.Procedure, Month: c.Month, Unit: c.Unit, Outcome: c.Outcome, Found: strings.Fields(c.Found)})
		}
		g := &t.groups[i]
		if g.LateSince.IsZero() || !c.LateSince.IsZero() && c.LateSince.Before(g.LateSince) {
			g.LateSince = c.LateSince
		}
		g.Cases, g.Late, g.Settled, g.SettledLate = g.Cases+c.Cases, g.Late+c.Late, g.Settled+c.Settled, g.SettledLate+c.SettledLate
	}
}

// WithRegisterCache returns a context for one question to the engine, asked in many calls: they
// read the register of a district once a second, not each anew.
func WithRegisterCache(ctx context.Context) context.Context { return node.WithRegisterCache(ctx) }

// Lag is how far a reader of a district's log has come. Readers do what must happen
// behind a commit: open and join children, keep summaries.
type Lag = node.Lag

// Lags says how far the readers of each district's log have come.
func (e *Engine) Lags(ctx context.Context) ([]Lag, error) {
	lags, err := e.node.Lags(ctx)
	return lags, wrap(err)
}

// caseNotFound says that a case is not there or, of an engine of the past, that it came later.
func (e *Engine) caseNotFound(ctx context.Context, k store.Key, err error) error {
	err = notFound(wrap(err), noCase(k.District, k.Case.String()))
	if e.present == nil || !errors.Is(err, ErrNotFound) {
		return err
	}
	c, later := e.present.Case(ctx, k.District, k.Case.String())
	if later != nil {
		return err
	}
	day := c.Opened.Add(time.Duration(c.Offset) * time.Minute).Format("02/01/2006 15:04")
	return &Error{Kind: ErrNotFound, Message: bilingual("lúc đó chưa tiếp nhận hồ sơ «"+c.Number+"»: hồ sơ vào sổ "+day, "the case «"+c.Number+"» was not yet received then: it was opened on "+day)}
}

func noCase(district, id string) i18n.Text {
	return bilingual("không có hồ sơ «"+id+"» ở «"+district+"»", "no case «"+id+"» in «"+district+"»")
}

func noDistrict(name string) i18n.Text {
	return bilingual("chưa có địa phương «"+name+"»", "no district «"+name+"»")
}
