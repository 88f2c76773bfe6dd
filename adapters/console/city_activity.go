package console

import (
	"fmt"
	"html/template"
	"net/url"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// districtActivity is a district and what its recently changed cases show.
type districtActivity struct {
	engine.District
	title       string
	names       view.Names
	margins     map[string][]float64 // by procedure: the share of the time limit left, for each case
	pairs       map[[2]string]*unitPair
	praise      []highlight
	circulating []highlight // open cases that are being passed around
	readAt      time.Time
}

func (act *districtActivity) unitTitle(id string, l i18n.Lang) string {
	if t := act.names.Units[id]; !t.IsZero() {
		return t.In(l)
	}
	return id
}

// district loads a district once per request, without reading its activity.
func (cb *cityBuilder) district(name string) (*districtActivity, error) {
	if act := cb.districts[name]; act != nil {
		return act, nil
	}
	d, err := cb.District(cb.ctx(), name)
	if err != nil {
		return nil, err
	}
	act := &districtActivity{
		District: d, title: d.Names.District.In(cb.lang),
		margins: map[string][]float64{}, pairs: map[[2]string]*unitPair{},
		readAt: cb.now,
	}
	act.names = view.Names{People: d.Names, Units: map[string]i18n.Text{}, Offset: d.Calendar.Offset()}
	for _, u := range slices.Concat(d.Former, d.Units) {
		act.names.Units[u.ID] = u.Title
	}
	cb.districts[name] = act
	return act, nil
}

// activityTTL is how long a district's activity is cached.
const activityTTL = time.Minute

// cachedActivity returns a district with its activity up to the log position end. The
// result is shared between requests and must not be modified.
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

// readActivity reads the most recently changed cases into act.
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

// noteHandovers counts a case's handovers between units.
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

// noteCirculation records a case if it is open and being passed around.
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
		URL: caseURL(&c), District: act.title, Unit: c.UnitTitle.In(cb.lang),
		Thread: cb.drawThread(act, h, time.Time{}),
		Badge:  cb.say("luân chuyển lòng vòng", "going in circles"),
		Text:   cb.say("%s, đã qua %d đơn vị.", "%s, passed through %d units.", h.Machine.Title.In(cb.lang), len(unitsOf(h))),
	})
	return nil
}

// isCirculation reports whether an indicator detects cases that are passed around.
func isCirculation(id string) bool {
	return slices.Contains([]string{
		"ping-pong", "ping-pong-divisions", "cycle", "return-to-sender",
		"push-across", "push-up", "hot-potato", "pass-through",
	}, id)
}

// isCirculating reports whether a case has a finding of such an indicator.
func (req *request) isCirculating(district, id string) (bool, error) {
	found, err := req.Findings(req.ctx(), district, id)
	return slices.ContainsFunc(found, func(f engine.Finding) bool { return isCirculation(f.Indicator) }), err
}

// noteResult records the share of its time limit that a settled case had left. "Settled"
// and "late" mean the same as in a report.
func (cb *cityBuilder) noteResult(act *districtActivity, h *history.History) error {
	at, late := finding.SettledAt(h)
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

// minPraisedMargin is the working time by which a result must be early to be praised.
const minPraisedMargin = 8 * time.Hour

// notePraise records a case that was settled early.
func (cb *cityBuilder) notePraise(act *districtActivity, h *history.History, left time.Duration, due time.Time) error {
	if len(act.praise) >= 4*maxHighlights && left < act.praise[len(act.praise)-1].weight {
		return nil
	}
	c, err := cb.Case(cb.ctx(), act.Name, h.Case.ID)
	if err != nil {
		return err
	}
	row := highlight{
		URL: caseURL(&c), District: act.title, weight: left,
		Badge: view.TimeSaved(act.Calendar, h.Settled, due).In(cb.lang),
		Text:  h.Machine.Title.In(cb.lang),
	}
	units := unitsOf(h)
	row.Unit = act.unitTitle(units[0], cb.lang)
	if n := len(units) - 1; n > 0 {
		row.Text += cb.say(", cùng %d đơn vị khác", ", with %d other unit(s)", n)
	}
	row.Text += "."
	if i := slices.IndexFunc(act.praise, func(o highlight) bool { return o.Unit == row.Unit }); i >= 0 { // keep each unit's best case only
		if act.praise[i].weight >= left {
			return nil
		}
		act.praise = slices.Delete(act.praise, i, i+1)
	}
	row.Thread = cb.drawThread(act, h, time.Time{})
	act.praise = append(act.praise, row)
	return nil
}

// unitsOf returns the distinct units that held a case, in order of first appearance.
func unitsOf(h *history.History) (units []string) {
	for _, hold := range h.Holds[history.Units] {
		if !slices.Contains(units, hold.Holder) {
			units = append(units, hold.Holder)
		}
	}
	return units
}

// drawHandovers draws a zigzag with one stroke for each handover, red for the detours.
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
