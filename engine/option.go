package engine

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Option is an event that the procedure offers now.
type Option struct {
	Event string
	Title i18n.Text
	// By says who may execute it: roles, holder, applicant or parent. A built-in event may also have
	// head (of the holding unit), officer (any that the procedure binds) or maker (of the last move).
	By []string
	// ByTitles are the titles of By, in the same order.
	ByTitles []i18n.Text
	// Needs are the inputs that the command must carry. Optional ones end in "?".
	Needs []string
	// Onward is set if it leads towards the result: it does not send the case back, request missing
	// papers, or end the case without a result. The first such option is the usual next move.
	Onward bool
	// Ends are the titles of the final states without a result to which it leads. It is
	// empty if the case may stay open or get a result.
	Ends []i18n.Text
	// For, Fields and Refusal are set only by [Engine.Options]. For is the person the actor would
	// stand in for, or "". Fields is the form. Refusal says why the event is impossible, or is nil.
	For     string
	Fields  []casefile.Field
	Refusal *casefile.Refusal
}

// Options returns what can be done now to o.Case or, if that is empty, how a case of o.Procedure
// can be opened. Each option has the form of its event, given what o has filled in so far, and a
// refusal if it is impossible. A command must leave out whatever the form does not ask for.
//
// If o names an event, only that option is returned. Without an actor, persons are not checked.
// Options writes nothing, and ignores o.ID and o.At; use [Engine.AsOf] for another instant.
func (e *Engine) Options(ctx context.Context, o Opening) ([]Option, error) {
	now, err := e.commandTime(ctx, time.Time{})
	if err != nil {
		return nil, err
	}
	r := &request{cmd: o.Command, opening: &o, now: now, random: e.config.Random, key: store.Key{District: o.District}}
	if o.Case == "" {
		r.newCase = &casefile.Case{ID: r.key.Case.String(), District: o.District}
	} else {
		r.key, err = e.locateOwn(ctx, o.District, o.Case)
		if err == nil {
			err = e.project(ctx, r.key)
		}
		if err == nil && o.Event == casefile.EventErase && len(o.Lacks) == 1 {
			_, err = e.selectErased(ctx, r, o.Lacks[0])
		}
		if err != nil {
			return nil, err
		}
	}
	c, err := e.node.Peek(ctx, r.target())
	if err != nil {
		return nil, e.requestError(ctx, r, err)
	}
	options, err := r.forms(c)
	if err != nil {
		return nil, e.requestError(ctx, r, err)
	}
	if o.Case != "" && (o.Event == "" || o.Event == AnswerFinding) {
		if options, err = e.addAnswerOption(ctx, r, c, options); err != nil {
			return nil, err
		}
	}
	names, err := e.Names(ctx, r.key.District)
	if err != nil {
		return nil, err
	}
	list := describeOptions(c.Machine, names, c.Case, options)
	for i := range list {
		if refusal := list[i].Refusal; refusal != nil {
			e.useDisplayNames(ctx, r.key.District, refusal)
		}
	}
	return list, e.sortOptions(ctx, c.Machine, c.Case.State, list)
}

// forms returns the options of a case, given what the request has filled in so far.
func (r *request) forms(c *node.LoadedCase) ([]casefile.Option, error) {
	cmd, err := r.prepare(c.Machine, c.Calendar)
	if err != nil {
		return nil, err
	}
	return c.Forms(cmd, r.now)
}

// sortOptions sorts options, and the fields of their forms, into the order of the
// procedure's file. Options that lead onward come first, and built-in events last.
func (e *Engine) sortOptions(ctx context.Context, m *procedure.Machine, state string, list []Option) error {
	if len(list) == 0 {
		return nil
	}
	published, err := e.node.Machines.Find(ctx, m.Name, m.Version)
	if err != nil {
		return wrap(err)
	}
	def := published.Definition
	moves := def.Everywhere
	if i := slices.IndexFunc(def.States, func(s procedure.StateDef) bool { return s.Name == state }); i >= 0 {
		moves = slices.Concat(def.States[i].Moves, moves)
	}
	moveIndex := func(event string) int {
		return indexOrLen(moves, func(mv procedure.MoveDef) bool { return mv.Event == event })
	}
	rank := func(o Option) int {
		if o.Onward {
			return moveIndex(o.Event)
		}
		return len(moves) + 1 + moveIndex(o.Event)
	}
	slices.SortStableFunc(list, func(a, b Option) int { return cmp.Compare(rank(a), rank(b)) })
	for _, o := range list {
		var mv procedure.MoveDef
		if i := moveIndex(o.Event); i < len(moves) {
			mv = moves[i]
		} else if o.Event == procedure.OpenEvent { // the contact fields follow the applicant's name
			mv = *def.Open
			name, err := e.applicantField(ctx, m)
			if err != nil {
				return err
			}
			if i := slices.IndexFunc(mv.Needs, func(need procedure.Need) bool { return need.Name == name }); i >= 0 {
				mv.Needs = slices.Insert(slices.Clone(mv.Needs), i+1, m.Open.Contact...)
			}
		}
		needs := slices.Clone(mv.Needs)
		for _, b := range mv.Choose {
			needs = append(needs, b.Needs...)
		}
		needIndex := func(f casefile.Field) int {
			return indexOrLen(needs, func(need procedure.Need) bool { return need.Name == f.Name })
		}
		slices.SortStableFunc(o.Fields, func(a, b casefile.Field) int { return cmp.Compare(needIndex(a), needIndex(b)) })
	}
	return nil
}

// indexOrLen is slices.IndexFunc, but returns len(s) if nothing matches.
func indexOrLen[T any](s []T, match func(T) bool) int {
	if i := slices.IndexFunc(s, match); i >= 0 {
		return i
	}
	return len(s)
}

// describeOptions adds titles and display names to options.
func describeOptions(m *procedure.Machine, names *Names, c *casefile.Case, options []casefile.Option) (list []Option) {
	for _, o := range options {
		opt := Option{
			Event: o.Event, Title: o.Title, By: slices.Clone(o.By), ByTitles: actorTitles(m, names, c, o.By),
			For: o.For, Fields: o.Fields, Refusal: o.Refusal,
		}
		for _, f := range opt.Fields {
			for i := range f.Choices {
				if name := names.Officers[f.Choices[i].Value].Name; f.Kind == casefile.OfficerField && name != "" {
					f.Choices[i].Title = i18n.Verbatim(name)
				}
			}
		}
		opt.classify(m, o.Move)
		for _, need := range o.Needs {
			if need.Optional {
				need.Name += "?"
			}
			opt.Needs = append(opt.Needs, need.Name)
		}
		list = append(list, opt)
	}
	return list
}

// classify sets Onward and Ends. mv is nil for a built-in event.
func (opt *Option) classify(m *procedure.Machine, mv *procedure.Move) {
	if mv == nil {
		return
	}
	asksForPapers := slices.ContainsFunc(mv.Needs, func(need procedure.Need) bool { return need.Name == procedure.NeedLacks })
	canSucceed := false // a branch leaves the case open or gives it a result
	for i := range mv.Branches {
		b := &mv.Branches[i]
		if !b.Refuse.IsZero() {
			continue
		}
		to := m.State(b.To) // nil if the case stays in its state
		fails := to != nil && to.Final() && to.Outcome != procedure.Done
		if fails && !slices.Contains(opt.Ends, to.Title) {
			opt.Ends = append(opt.Ends, to.Title)
		}
		canSucceed = canSucceed || !fails
		opt.Onward = opt.Onward || !asksForPapers && !b.SendsBack && to != nil && !fails
	}
	if canSucceed {
		opt.Ends = nil
	}
}

// actorTitles returns the titles for Option.By.
func actorTitles(m *procedure.Machine, names *Names, c *casefile.Case, by []string) []i18n.Text {
	out := make([]i18n.Text, len(by))
	for i, name := range by {
		switch r := m.Role(name); {
		case r != nil:
			out[i] = r.Title
		case name == procedure.ByApplicant:
			out[i] = bilingual("người nộp hồ sơ", "the applicant")
		case name == procedure.ByParent:
			out[i] = bilingual("hồ sơ mẹ", "the parent case")
		case name == casefile.ByOfficer:
			out[i] = bilingual("công chức tham gia thủ tục", "any officer of the procedure")
		case name == casefile.ByMaker:
			out[i] = bilingual("người vừa làm bước đó", "the person who made the move")
		case name == casefile.ByHead:
			out[i] = bilingual("trưởng đơn vị đang giữ", "the head of the holding unit")
		case c.Holder.Officer != "":
			out[i] = bilingual("người đang giữ: "+names.Officer(c.Holder.Officer), "the holder: "+names.Officer(c.Holder.Officer))
		default:
			out[i] = bilingual("đơn vị đang giữ", "the holding unit")
		}
	}
	return out
}

// Allowed returns the events that actor, standing in for whom, may execute on a case now,
// sorted by event. It checks the state, roles, separation of duties and bounds, but no
// guards. It is a cheap alternative to [Engine.Options] for programs that need no forms.
func (e *Engine) Allowed(ctx context.Context, district, id, actor, whom string) ([]casefile.Option, error) {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil {
		return nil, err
	}
	reg, err := e.register(ctx, c.District)
	if err != nil {
		return nil, err
	}
	now, err := e.nowFor(ctx, c)
	return casefile.OptionsFor(m, reg.Timeline, c, actor, whom, now), err
}
