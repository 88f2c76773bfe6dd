package view

import (
	"context"
	"encoding/hex"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Entry is one entry of a journal. Empty fields are omitted. Message describes the entry in a
// sentence.
type Entry struct {
	Seq        int64                      `json:"seq"`
	At         time.Time                  `json:"at"`
	Kind       casefile.Kind              `json:"kind"`
	Event      string                     `json:"event,omitempty"`
	Actor      string                     `json:"actor,omitempty"`
	By         string                     `json:"by,omitempty"` // display names of the actor and whom they acted for
	For        string                     `json:"for,omitempty"`
	Channel    engine.Channel             `json:"channel,omitempty"`
	Command    string                     `json:"command,omitempty"`
	Rules      int                        `json:"rules"`
	Register   int64                      `json:"register"`
	Calendar   string                     `json:"calendar"`
	Holder     *Holder                    `json:"holder"`
	To         string                     `json:"to,omitempty"`
	Outcome    string                     `json:"outcome,omitempty"`
	Branch     int                        `json:"branch,omitempty"`
	Effective  *time.Time                 `json:"effective,omitempty"`
	Data       map[string]any             `json:"data,omitempty"` // a personal value appears as its commitment
	HasReason  bool                       `json:"has_reason,omitempty"`
	ReasonText string                     `json:"reason_text,omitempty"` // the reason or note, if the person may read it
	Erased     bool                       `json:"erased,omitempty"`      // the reason was erased
	Documents  []string                   `json:"documents,omitempty"`
	Lacks      []string                   `json:"lacks,omitempty"`
	Slips      []procedure.IssuedDocument `json:"slips,omitempty"`
	Clocks     []TimerChange              `json:"clocks,omitempty"`
	Handover   *Handover                  `json:"handover,omitempty"`
	Deadline   *DeadlineEvent             `json:"deadline,omitempty"`
	Children   []Child                    `json:"children,omitempty"`
	Child      *ChildUpdate               `json:"child,omitempty"`
	Cites      []int64                    `json:"cites,omitempty"`
	TakesBack  int64                      `json:"takes_back,omitempty"` // sequence number of the move that is undone
	Finding    string                     `json:"finding,omitempty"`    // indicator of the finding answered; Cites are its evidence
	Message    string                     `json:"message"`
}

// TimerChange is the effect of an entry on a time limit. The name "visit" is the limit of the
// current state.
type TimerChange struct {
	Name     string     `json:"name"`
	Kind     string     `json:"kind"`
	Run      int        `json:"run,omitempty"`
	Limit    string     `json:"limit,omitempty"`
	Added    string     `json:"added,omitempty"`
	Old      *time.Time `json:"old,omitempty"`
	Due      *time.Time `json:"due,omitempty"`
	Target   *time.Time `json:"target,omitempty"`
	Promised *time.Time `json:"promised,omitempty"`
}

// Handover is a change of the holding unit. Return numbers the returns between the two units,
// and Answers is the sequence number of the handover that this one reverses.
type Handover struct {
	From    string `json:"from"`
	To      string `json:"to"`
	Return  int    `json:"return,omitempty"`
	Answers int64  `json:"answers,omitempty"`
}

// DeadlineEvent is a deadline that passed or was lifted.
type DeadlineEvent struct {
	Clock  string     `json:"clock,omitempty"`
	Run    int        `json:"run,omitempty"`
	Due    *time.Time `json:"due,omitempty"`
	Class  string     `json:"class,omitempty"`
	Reason string     `json:"reason,omitempty"`
	Lifts  int64      `json:"lifts,omitempty"`
}

// ChildUpdate is what a parent learnt about a child, or told it.
type ChildUpdate struct {
	ID      string     `json:"id"`
	State   string     `json:"state,omitempty"`
	Outcome string     `json:"outcome,omitempty"`
	EndedAt *time.Time `json:"ended_at,omitempty"`
	Event   string     `json:"event,omitempty"`
}

func newEntry(e *casefile.Entry, n Names, lang i18n.Lang) Entry {
	v := Entry{
		Seq: e.Seq, At: e.At, Kind: e.Kind, Event: e.Event, Actor: e.Actor, For: e.For, Channel: e.Channel, Command: e.Command,
		Rules: e.Rules, Register: e.Register, Calendar: e.Calendar, To: e.To, Outcome: string(e.Outcome),
		Branch: e.Branch, Effective: timeOrNull(e.Effective), HasReason: !e.Reason.IsZero(), Lacks: e.Lacks,
		Slips: e.Issued, Cites: e.Cites, TakesBack: e.TakesBack,
	}
	if !e.Holder.IsZero() {
		v.Holder = &Holder{
			Unit: e.Holder.Unit, UnitTitle: n.holderTitle(e).In(lang), Role: e.Holder.Role,
			RoleTitle: n.Labels.Roles[e.Holder.Role].In(lang), Officer: orNull(e.Holder.Officer),
			OfficerName: n.People.Officers[e.Holder.Officer].Name,
		}
	}
	for i := range e.Data {
		if v.Data == nil {
			v.Data = map[string]any{}
		}
		v.Data[e.Data[i].Name] = jsonValue(&e.Data[i])
	}
	v.Documents = documentNames(e)
	for i := range e.TimerChanges {
		v.Clocks = append(v.Clocks, newTimerChange(&e.TimerChanges[i]))
	}
	if h := e.Handover; h != (casefile.Handover{}) {
		v.Handover = &Handover{From: h.From, To: h.To, Return: h.ReturnNumber, Answers: h.Reverses}
	}
	if m := e.Deadline; m != (casefile.DeadlineEvent{}) {
		v.Deadline = &DeadlineEvent{
			Clock: m.Timer, Run: m.Run, Due: timeOrNull(m.Due), Class: string(m.Class), Reason: string(m.Reason), Lifts: m.Lifts,
		}
	}
	for i := range e.ChildRequests {
		o := &e.ChildRequests[i]
		v.Children = append(v.Children, Child{
			ID: o.ID, Name: o.Name, Procedure: o.Procedure, Title: n.Labels.Children[o.Procedure].Title.In(lang), District: o.District,
		})
	}
	if c := e.Child; c.ID != "" {
		v.Child = &ChildUpdate{ID: c.ID, State: c.State, Outcome: string(c.Outcome), EndedAt: timeOrNull(c.EndedAt), Event: c.Event}
	}
	if q := e.Question; q != nil {
		v.Finding, v.Cites = q.Indicator, q.Cites
	}
	s := entryDescriber{Printer: Printer{Lang: lang}, Names: n}
	v.By = textIf(e.Actor != casefile.Engine, s.actor(e))
	v.Message = s.describe(e)
	return v
}

func documentNames(e *casefile.Entry) (names []string) {
	for _, d := range e.Documents {
		names = append(names, d.Name)
	}
	return names
}

// jsonValue returns the JSON form of a value, or of its commitment if it is personal.
func jsonValue(d *casefile.Datum) any {
	switch d.Value.Type {
	case "":
		return map[string]string{"commitment": hex.EncodeToString(d.Commitment[:])}
	case procedure.Integer, procedure.Money:
		return d.Value.Int
	case procedure.Boolean:
		return d.Value.Int == 1
	case procedure.Instant:
		return d.Value.Time
	}
	return d.Value.Text
}

func newTimerChange(t *casefile.TimerChange) TimerChange {
	v := TimerChange{
		Name: t.Timer, Kind: string(t.Kind), Run: t.Run, Old: timeOrNull(t.OldDue),
		Due: timeOrNull(t.Due), Target: timeOrNull(t.Target), Promised: timeOrNull(t.Promised),
	}
	if t.Kind == casefile.TimerStart || t.Kind == casefile.TimerExtend {
		v.Limit = casefile.LimitText(t.Limit)
	}
	if t.Kind == casefile.TimerExtend {
		v.Added = t.Added.String()
	}
	return v
}

// fetchJournal returns the journal of a case, with the reasons that person may read.
func fetchJournal(ctx context.Context, eng *engine.Engine, c *engine.Case, lang i18n.Lang, person string) ([]Entry, error) {
	n, err := FetchNames(ctx, eng, c)
	if err != nil {
		return nil, err
	}
	return n.fetchJournal(ctx, eng, c, lang, person)
}

// fetchJournal is like the function fetchJournal, for a caller that already has the names.
func (n Names) fetchJournal(ctx context.Context, eng *engine.Engine, c *engine.Case, lang i18n.Lang, person string) ([]Entry, error) {
	reasons, readable, err := eng.Reasons(ctx, c.District, c.ID, person)
	if err != nil {
		return nil, err
	}
	journal := []Entry{}
	for e, err := range eng.Journal(ctx, c.District, c.ID, 0) {
		if err != nil {
			return nil, err
		}
		v := newEntry(&e, n, lang)
		v.ReasonText = reasons[e.Seq]
		v.Erased = readable && v.HasReason && v.ReasonText == ""
		journal = append(journal, v)
	}
	return journal, nil
}

// FeedEvent is an entry in the log of a district. It has no reasons or notes.
type FeedEvent struct {
	Position  int64  `json:"position"` // in the log; a client resumes after it
	District  string `json:"district"`
	Case      string `json:"case"`
	Number    string `json:"number"`
	Procedure string `json:"procedure"`
	Title     string `json:"title"` // of the procedure
	Entry     Entry  `json:"entry"`
}

// ShowFeedEvents returns at most limit events of a district's log that follow the position
// after.
func ShowFeedEvents(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district string, after int64, limit int) ([]FeedEvent, error) {
	var events []FeedEvent
	cases, names := map[string]engine.Case{}, map[string]Names{}
	for l, err := range eng.Feed(ctx, district, after) {
		if err != nil {
			return events, err
		}
		c, known := cases[l.Case]
		if !known {
			if c, err = eng.Case(ctx, district, l.Case); err != nil {
				return events, err
			}
			cases[l.Case] = c
		}
		n, known := names[c.Identity]
		if !known {
			if n, err = FetchNames(ctx, eng, &c); err != nil {
				return events, err
			}
			names[c.Identity] = n
		}
		events = append(events, FeedEvent{
			Position: l.Position, District: district, Case: c.ID, Number: c.Number, Procedure: c.Procedure,
			Title: c.Title.In(lang), Entry: newEntry(&l.Entry, n.forCase(&c), lang),
		})
		if len(events) == limit {
			break
		}
	}
	return events, nil
}

// Text returns one line: position, time, case number and description.
func (e FeedEvent) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%6d  %s  %s  %s", e.Position, formatTime(e.Entry.At, calendar.Vietnam), e.Number, e.Entry.Message)
	return p.String()
}
