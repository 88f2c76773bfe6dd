package console

import (
	"fmt"
	"html/template"
	"net/url"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding/measure"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// districtActivity is one district, and what happened there last.
type districtActivity struct {
	engine.District
	title       string
	names       view.Names
	margins     map[string][]float64 // by procedure: the share of their time that was left
	pairs       map[[2]string]*unitPair
	praise      []highlight
	circulating []highlight // open cases that are passed round
	readAt      time.Time
}

func (act *districtActivity) unitTitle(id string, l i18n.Lang) string {
	if t := act.names.Units[id]; !t.IsZero() {
		return t.In(l)
	}
	return id
}

func (cb *cityBuilder) district(name string) (*districtActivity, error) {
	if act := cb.districts[name]; act != nil {
		return act, nil
	}
	d, err := cb.District(cb.ctx(), name)
	if err != nil {
		return nil, err
	}
	act := &districtActivity{District: d, title: d.Names.District.In(cb.lang), margins: map[string][]float64{}, pairs: map[[2]string]*unitPair{}, readAt: cb.now}
	act.names = view.Names{People: d.Names, Units: map[string]i18n.Text{}, Offset: d.Calendar.Offset()}
	for _, u := range slices.Concat(d.Former, d.Units) {
		act.names.Units[u.ID] = u.Title
	}
	cb.districts[name] = act
	return act, nil
}

// activityTTL is for how long what happened last in a district is not looked for anew.
const activityTTL = time.Minute

// cachedActivity is a district with what happened there last, which nobody changes any more: all who
// look at it within a minute share it.
func (cb *cityBuilder) cachedActivity(name string, end int64) (*districtActivity, error) {
	key := [2]string{name, string(cb.lang)}
	if cached, ok := cb.server.activity.Load(key); ok {
		if act := cached.(*districtActivity); !cb.now.Before(act.readAt) && cb.now.Sub(act.readAt) < activityTTL {
			return act, nil
		}
	}
	act, err := cb.district(name)
	if err == nil {
		err = cb.readActivity(act, end)
	}
	if err != nil {
		return nil, err
	}
	for _, pair := range act.pairs {
		pair.Drawing = drawHandovers(pair.Handovers, pair.Detours)
	}
	cb.server.activity.Store(key, act)
	return act, nil
}

// readActivity reads the cases that changed last.
func (cb *cityBuilder) readActivity(act *districtActivity, end int64) error {
	var ids []string
	for l, err := range cb.Feed(cb.ctx(), act.Name, max(0, end-recentEntries)) {
		if err != nil {
			return err
		}
		ids = append(ids, l.Case)
	}
	slices.Reverse(ids)
	seen := map[string]bool{}
	for _, id := range ids {
		if seen[id] {
			continue
		}
		if seen[id] = true; len(seen) > recentCases {
			break
		}
		h, err := cb.History(cb.ctx(), act.Name, id)
		if err != nil || h == nil || h.Machine == nil {
			return err
		}
		cb.noteHandovers(act, h)
		if err := cb.noteCirculation(act, h); err != nil {
			return err
		}
		if err := cb.noteResult(act, h); err != nil {
			return err
		}
	}
	return nil
}

// noteHandovers counts how a case went between units.
func (cb *cityBuilder) noteHandovers(act *districtActivity, h *history.History) {
	holds := h.Holds[history.Units]
	for i := 1; i < len(holds); i++ {
		from, to := holds[i-1].Holder, holds[i].Holder
		key := [2]string{min(from, to), max(from, to)}
		pair := act.pairs[key]
		if pair == nil {
			pair = &unitPair{A: act.unitTitle(key[0], cb.lang), B: act.unitTitle(key[1], cb.lang), District: act.title}
			pair.URL = buildURL("/cases", url.Values{"district": {act.Name}, "between": key[:1], "and": key[1:]})
			act.pairs[key] = pair
		}
		pair.cases = slices.Compact(append(pair.cases, h.Case.ID))
		if pair.Handovers++; holds[i].Route.IsDetour() {
			pair.Detours++
		}
	}
}

// noteCirculation notes an open case that is passed round.
func (cb *cityBuilder) noteCirculation(act *districtActivity, h *history.History) error {
	if h.Case.Ended() || !slices.ContainsFunc(h.Holds[history.Units], func(hold history.Hold) bool { return hold.Route.IsDetour() }) {
		return nil
	}
	if circulating, err := cb.isCirculating(act.Name, h.Case.ID); err != nil || !circulating {
		return err
	}
	c, err := cb.Case(cb.ctx(), act.Name, h.Case.ID)
	if err != nil {
		return err
	}
	act.circulating = append(act.circulating, highlight{
		URL: caseURL(&c), District: act.title, Unit: c.UnitTitle.In(cb.lang), Thread: cb.drawThread(act, h, time.Time{}), Badge: cb.say("luân chuyển lòng vòng", "going round"),
		Text: cb.say("%s, đã qua %d đơn vị.", "%s, went through %d units.", h.Machine.Title.In(cb.lang), len(unitsOf(h))),
	})
	return nil
}

// isCirculation tells the indicators that find cases passed round.
func isCirculation(id string) bool {
	return slices.Contains([]string{"ping-pong", "ping-pong-divisions", "cycle", "return-to-sender", "push-across", "push-up", "hot-potato", "pass-through"}, id)
}

// isCirculating reports whether one of them finds something in a case.
func (req *request) isCirculating(district, id string) (bool, error) {
	found, err := req.Findings(req.ctx(), district, id)
	return slices.ContainsFunc(found, func(f engine.Finding) bool { return isCirculation(f.Indicator) }), err
}

// noteResult notes how much of its time a case had left when its result was there. What counts,
// and what is late, is as in a report.
func (cb *cityBuilder) noteResult(act *districtActivity, h *history.History) error {
	at, late := measure.SettledAt(h)
	if at.IsZero() {
		return nil
	}
	share, left, due := 0.0, time.Duration(0), time.Time{}
	for i := range h.Case.Clocks {
		if k := &h.Case.Clocks[i]; !k.Active && k.Stopped.Equal(at) && !k.Due.IsZero() {
			due, left = k.Due, h.Calendar.Between(at, k.Due)
			if due.Before(at) {
				left = -h.Calendar.Between(due, at)
			}
			share = float64(left) / float64(max(h.Calendar.Between(k.Started, due), time.Hour))
			break
		}
	}
	if late {
		share = min(share, -0.01)
	} else {
		share = max(share, 0)
	}
	act.margins[h.Machine.Name] = append(act.margins[h.Machine.Name], share)
	if !late && h.Case.Outcome != procedure.Refused && left >= minPraisedMargin && cb.now.Sub(at) < 7*24*time.Hour {
		return cb.notePraise(act, h, left, due)
	}
	return nil
}

// minPraisedMargin is the least time saved that is told.
const minPraisedMargin = 8 * time.Hour

// notePraise adds a case that was early.
func (cb *cityBuilder) notePraise(act *districtActivity, h *history.History, left time.Duration, due time.Time) error {
	if len(act.praise) >= 4*maxHighlights && left < act.praise[len(act.praise)-1].weight {
		return nil
	}
	c, err := cb.Case(cb.ctx(), act.Name, h.Case.ID)
	if err != nil {
		return err
	}
	s := highlight{URL: caseURL(&c), District: act.title, weight: left, Badge: view.TimeSaved(act.Calendar, h.Settled, due).In(cb.lang), Text: h.Machine.Title.In(cb.lang)}
	units := unitsOf(h)
	s.Unit = act.unitTitle(units[0], cb.lang)
	if n := len(units) - 1; n > 0 {
		s.Text += cb.say(", cùng %d đơn vị khác", ", with %d other unit(s)", n)
	}
	s.Text += "."
	if i := slices.IndexFunc(act.praise, func(o highlight) bool { return o.Unit == s.Unit }); i >= 0 { // a unit is praised once
		if act.praise[i].weight >= left {
			return nil
		}
		act.praise = slices.Delete(act.praise, i, i+1)
	}
	s.Thread = cb.drawThread(act, h, time.Time{})
	act.praise = append(act.praise, s)
	return nil
}

// unitsOf are the units that had a case, each once, in the order in which they first did.
func unitsOf(h *history.History) (units []string) {
	for _, hold := range h.Holds[history.Units] {
		if !slices.Contains(units, hold.Holder) {
			units = append(units, hold.Holder)
		}
	}
	return units
}

// drawHandovers draws a stroke for each time that work crossed between two units, red for those
// that brought it no further.
func drawHandovers(handovers, detours int) template.HTML {
	const most = 40
	shown := min(handovers, most)
	red := min(shown, (detours*shown+handovers-1)/handovers)
	stroke := func(class string, from, to int) string {
		d := fmt.Sprintf("M%d %d", 2+from*7, 2+from%2*12)
		for i := from + 1; i <= to; i++ {
			d += fmt.Sprintf("L%d %d", 2+i*7, 2+i%2*12)
		}
		return `<path class="` + class + `" d="` + d + `"/>`
	}
	b := fmt.Sprintf(`<svg class="strip" viewBox="0 0 %d 16" width="%[1]d" height="16" aria-hidden="true">`, 4+shown*7)
	if red < shown {
		b += stroke("way", 0, shown-red)
	}
	if red > 0 {
		b += stroke("late", shown-red, shown)
	}
	return template.HTML(b + "</svg>")
}
