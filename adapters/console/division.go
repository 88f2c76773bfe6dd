package console

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// manyView is what can be done to several cases of the desk at once.
type manyView struct {
	Officers []view.Choice // to whom a head can give cases
	Units    []view.Choice
}

// colleagueView is how much somebody has whom the officer leads.
type colleagueView struct {
	ID, Name    string
	Unit        string // where the officer leads several
	Cases, Late int
	Away        string // until when
}

// team are the people of the units that the officer heads, who has the least first. What
// only waits for others is no work of theirs.
func (v *visit) team() (team []colleagueView, err error) {
	today := v.home.Calendar.DateOf(v.now)
	for _, u := range v.home.Units {
		if u.Head != v.who.Officer {
			continue
		}
		for _, o := range u.Officers {
			x := colleagueView{ID: o.ID, Name: v.home.Names.Officer(o.ID), Unit: u.Title.In(v.lang)}
			for _, l := range v.home.Leave {
				if l.Officer == o.ID && l.From <= today && today <= l.To {
					_, month, day := l.To.Civil()
					x.Away = v.say("nghỉ đến %02d/%02d", "away until %d/%d", day, int(month))
				}
			}
			for c, err := range v.List(v.ctx(), engine.Query{District: v.home.Name, Unit: u.ID, Officer: o.ID, Open: true, Brief: true}) {
				if err != nil {
					return nil, err
				}
				if c.WaitsFor != "" {
					continue
				}
				if x.Cases++; c.Overdue {
					x.Late++
				}
			}
			team = append(team, x)
		}
	}
	if !slices.ContainsFunc(team, func(x colleagueView) bool { return x.Unit != team[0].Unit }) {
		for i := range team {
			team[i].Unit = ""
		}
	}
	slices.SortStableFunc(team, func(a, b colleagueView) int { return a.Cases - b.Cases })
	return team, nil
}

// choices are what a hand-over of many offers: who is there, and the units to which one
// of the cases can go.
func (v *visit) choices(team []colleagueView, cases []engine.Case) (*manyView, error) {
	m := &manyView{}
	for _, x := range team {
		if x.Away == "" {
			m.Officers = append(m.Officers, view.Choice{Value: x.ID, Title: v.say("%s, đang giữ %d", "%s, has %d", x.Name, x.Cases)})
		}
	}
	asked := map[[3]string]bool{} // the same holds in one state of a procedure, for one holder
	for i := range cases {
		c := &cases[i]
		at := [3]string{c.Identity, c.State, c.Holder.Unit}
		if c.Watched != nil || c.Suspended || asked[at] {
			continue
		}
		asked[at] = true
		can, err := v.Options(v.ctx(), engine.Opening{Command: engine.Command{District: c.District, Case: c.ID, Actor: v.who.Officer, Event: casefile.EventForward}})
		if err != nil {
			return nil, err
		}
		for _, f := range can[0].Fields {
			for _, unit := range f.Choices {
				if x := (view.Choice{Value: unit.Value, Title: unit.Title.In(v.lang)}); f.Kind == casefile.UnitField && !slices.Contains(m.Units, x) {
					m.Units = append(m.Units, x)
				}
			}
		}
	}
	return m, nil
}

// many does one thing to several cases. Each is judged alone; those that are refused are
// named with the reason, and the others stand.
func (v *visit) many() error {
	if err := v.readForm(); err != nil {
		return err
	}
	form, done := v.r.PostForm, 0
	notice := &noticeView{Fault: true}
	for _, picked := range form["case"] {
		number, seq, _ := strings.Cut(picked, " ")
		c, err := v.findOwnCase(number)
		if err != nil {
			return err
		}
		cmd := v.newCommand(&c, form.Get("do"))
		cmd.Expect, _ = strconv.ParseInt(seq, 10, 64) // 0 expects nothing
		switch cmd.Event {
		case casefile.EventAssign:
			cmd.Officer = form.Get("officer")
		case casefile.EventForward:
			cmd.Unit = form.Get("unit")
			if reason := strings.TrimSpace(form.Get(inValue + engine.Reason)); reason != "" {
				cmd.Values = map[string]string{engine.Reason: reason}
			}
		}
		_, err = v.once(cmd)
		var refused *engine.RefusedError
		switch {
		case errors.As(err, &refused):
			said := v.describeRefusal(refused)
			notice.Lines = append(notice.Lines, watch.Number(c.Number)+": "+lower(said.Reason))
		case err != nil:
			return err
		default:
			done++
		}
	}
	if len(notice.Lines) == 0 {
		return v.redirect("/?" + url.Values{"many": {"1"}, "recorded": {strconv.Itoa(done)}}.Encode())
	}
	notice.Words = v.say("Đã ghi %d hồ sơ; %d hồ sơ chưa ghi được:", "Recorded for %d case(s); not for %d:", done, len(notice.Lines))
	return v.showDesk(http.StatusUnprocessableEntity, notice, nil)
}
