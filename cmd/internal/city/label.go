package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/procedure"
)

// Label is something that was done in a case and that an indicator looks for,
// as those who did it know it; or its honest twin, which only looks like it.
type Label struct {
	District  string `json:"district"`
	Case      string `json:"case"`
	Indicator string `json:"indicator"`
	// Units are those whose deed it is; none when it is nobody's fault.
	Units []string  `json:"units,omitempty"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	// Control: nothing was done that the indicator should find.
	Control bool `json:"honest,omitempty"`
	// Ambiguous says why nobody can tell whether it was a deed. Such a label counts
	// neither for a detector nor against it.
	Ambiguous string `json:"doubt,omitempty"`
}

// Labels are what was done until now, in the order of doing.
func (c *City) Labels() []Label { return c.labels }

// did notes a deed since an instant until now. One that goes on is one deed.
func (x *life) did(indicator string, since time.Time, units ...string) {
	x.label(Label{Indicator: indicator, From: since, Units: units})
}

// mayHave notes that something may or may not have been the deed of an
// indicator, and why.
func (x *life) mayHave(indicator string, since time.Time, doubt string) {
	x.label(Label{Indicator: indicator, From: since, Ambiguous: doubt})
}

func (x *life) label(l Label) {
	c := x.city
	if c.Indicators == nil || c.Indicators.Indicator(l.Indicator) == nil {
		return // nobody looks for it
	}
	l.District, l.Case, l.To = x.district.name, x.id, c.now
	if g := c.Indicators.Indicator(l.Indicator).Severity; !l.Control && (g == indicator.Serious || g == indicator.Warning) {
		x.faulted, x.suspect = x.faulted || l.Ambiguous == "", x.suspect || l.Ambiguous != ""
	}
	for i := len(c.labels) - 1; i >= 0; i-- {
		o := &c.labels[i]
		if o.Case == l.Case && o.Indicator == l.Indicator && o.From.Equal(l.From) && slices.Equal(o.Units, l.Units) {
			*o = l
			return
		}
	}
	c.labels = append(c.labels, l)
}

// Some deeds are done by the way, whatever the script had in mind. Whoever does them
// knows how much time there was.

// around is how many hundredths of a clock's time lie too close to a limit for
// anybody to tell on which side of it something is.
const around = 2

// shelved is the label of a late pass, should the case be handed on now: its holder
// has let the limit of the step pass, and with it most of a clock's time, without
// doing anything. It is empty when they have not.
func (x *life) shelved() (l Label) {
	if !x.works() || !x.seen.Due.Before(x.city.now) || x.worked || x.deserted(x.seen.Holder.Unit, x.seen.Due) {
		return l
	}
	share, least := x.city.count("late-pass", "share", 80), x.city.count("late-pass", "least", 25)
	for i := range x.seen.Clocks {
		k := &x.seen.Clocks[i]
		if !k.On || k.Due.IsZero() || !k.Due.After(x.had) {
			continue
		}
		r := x.runs[k.Name]
		had := max(1, x.ran(r, x.had, k.Due))
		kept, part := 100*x.ran(r, x.had, x.city.now)/had, 100*had/max(1, x.ran(r, r.started, k.Due))
		switch {
		case kept >= share+around && part >= least+around:
			return Label{Indicator: "late-pass", From: x.had, Units: []string{x.seen.Holder.Unit}}
		case kept >= share-around && part >= least-around:
			l = Label{Indicator: "late-pass", From: x.had, Ambiguous: "close to the limit"}
		}
	}
	return l
}

// stopped notes that an office made a clock stand still that was nearly out: for a
// ground of its own, unless it got the case so, or as it asked for papers. v is the
// case before that.
func (x *life) stopped(v *engine.Case, e *casefile.Entry) {
	indicator, unit, since := "parked-clock", v.Holder.Unit, x.city.now
	switch asked := slices.Contains(e.Issued, procedure.SupplementRequest); {
	case asked && e.Outcome == "":
		indicator, unit, since = "supplement-at-deadline", x.longest(v), v.Opened
	case asked, !e.ByOfficer(), e.Kind != casefile.Suspended && (e.Wait == "" || e.Wait == procedure.WaitsForApplicant):
		return
	}
	least := x.city.count(indicator, "left", 10)
	for i := range v.Clocks {
		k := &v.Clocks[i]
		if !k.On || k.Due.IsZero() || x.runs[k.Name].runs() {
			continue
		}
		left := x.spare(k, x.city.now)
		if indicator == "parked-clock" && (k.Overdue || x.spare(k, x.got) < least-around) {
			continue
		}
		switch {
		case left < least-around:
			x.did(indicator, since, unit)
		case left < least+around:
			x.mayHave(indicator, since, "close to the limit")
		}
	}
}

// asks notes that the applicant is asked for papers, and that it was late for the
// first time.
func (x *life) asks() {
	full, ok := x.full("late-supplement", "within", x.seen.Opened)
	if ok && !x.asked && x.city.now.After(full) {
		x.did("late-supplement", x.seen.Opened, x.longest(&x.seen))
	}
	x.asked = true
}

// longest is the unit that has had a case for most of its time until now.
func (x *life) longest(v *engine.Case) (unit string) {
	most := -1
	for _, u := range x.held {
		had := x.kept[u]
		if u == v.Holder.Unit {
			had += x.open(x.got, x.city.now)
		}
		if had > most {
			most, unit = had, u
		}
	}
	return unit
}
