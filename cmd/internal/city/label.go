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

// Common values of Label.Ambiguous.
const (
	nearThreshold    = "close to the limit"
	closedAfterwards = "a day in it was declared closed afterwards"
	noOpportunity    = "there was no full occasion"
)

// Labels are what was done until now, in the order of doing.
func (c *City) Labels() []Label { return c.labels }

// labelSince notes a deed since an instant until now. One that goes on is one deed.
func (p *process) labelSince(indicator string, since time.Time, units ...string) {
	p.label(Label{Indicator: indicator, From: since, Units: units})
}

// labelAmbiguous notes that something may or may not have been the deed of an
// indicator, and why.
func (p *process) labelAmbiguous(indicator string, since time.Time, ambiguous string) {
	p.label(Label{Indicator: indicator, From: since, Ambiguous: ambiguous})
}

func (p *process) label(l Label) {
	c := p.city
	x := c.framework.Indicator(l.Indicator)
	if x == nil {
		return // nobody looks for it
	}
	l.District, l.Case, l.To = p.district.name, p.id, c.now
	if !l.Control && (x.Severity == indicator.Serious || x.Severity == indicator.Warning) {
		p.hasFault, p.mayHaveFault = p.hasFault || l.Ambiguous == "", p.mayHaveFault || l.Ambiguous != ""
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

// percentMargin is how many hundredths of a clock's time lie too close to a limit for
// anybody to tell on which side of it something is.
const percentMargin = 2

// latePassLabel is the label of a late pass, should the case be handed on now: its holder
// has let the limit of the step pass, and with it most of a clock's time, without
// doing anything. It is empty when they have not.
func (p *process) latePassLabel() (l Label) {
	if !p.isWorkDue() || !p.state.Due.Before(p.city.now) || p.hasWorked || p.isVacant(p.state.Holder.Unit, p.state.Due) {
		return l
	}
	share, least := p.city.intParameter("late-pass", "share", 80), p.city.intParameter("late-pass", "least", 25)
	for i := range p.state.Clocks {
		k := &p.state.Clocks[i]
		if !k.On || k.Due.IsZero() || !k.Due.After(p.heldSince) {
			continue
		}
		r := p.runs[k.Name]
		had := max(1, p.clockMinutes(r, p.heldSince, k.Due))
		kept, part := 100*p.clockMinutes(r, p.heldSince, p.city.now)/had, 100*had/max(1, p.clockMinutes(r, r.started, k.Due))
		switch {
		case kept >= share+percentMargin && part >= least+percentMargin:
			return Label{Indicator: "late-pass", From: p.heldSince, Units: []string{p.state.Holder.Unit}}
		case kept >= share-percentMargin && part >= least-percentMargin:
			l = Label{Indicator: "late-pass", From: p.heldSince, Ambiguous: nearThreshold}
		}
	}
	return l
}

// labelStoppedClock notes that an office made a clock stand still that was nearly out: for a
// ground of its own, unless it got the case so, or as it asked for papers. v is the
// case before that.
func (p *process) labelStoppedClock(v *engine.Case, e *casefile.Entry) {
	indicator, unit, since := "parked-clock", v.Holder.Unit, p.city.now
	switch asked := slices.Contains(e.Issued, procedure.SupplementRequest); {
	case asked && e.Outcome == "":
		indicator, unit, since = "supplement-at-deadline", p.longestHolder(v), v.Opened
	case asked, !e.ByOfficer(), e.Kind != casefile.Suspended && (e.Wait == "" || e.Wait == procedure.WaitsForApplicant):
		return
	}
	least := p.city.intParameter(indicator, "left", 10)
	for i := range v.Clocks {
		k := &v.Clocks[i]
		if !k.On || k.Due.IsZero() || p.runs[k.Name].isRunning() {
			continue
		}
		left := p.percentLeft(k, p.city.now)
		if indicator == "parked-clock" && (k.Overdue || p.percentLeft(k, p.unitSince) < least-percentMargin) {
			continue
		}
		switch {
		case left < least-percentMargin:
			p.labelSince(indicator, since, unit)
		case left < least+percentMargin:
			p.labelAmbiguous(indicator, since, nearThreshold)
		}
	}
}

// noteSupplementRequest notes that the applicant is asked for papers, and that it was late for the
// first time.
func (p *process) noteSupplementRequest() {
	full, ok := p.limitEnd("late-supplement", "within", p.state.Opened)
	if ok && !p.askedForPapers && p.city.now.After(full) {
		p.labelSince("late-supplement", p.state.Opened, p.longestHolder(&p.state))
	}
	p.askedForPapers = true
}

// longestHolder is the unit that has had a case for most of its time until now.
func (p *process) longestHolder(v *engine.Case) (unit string) {
	most := -1
	for _, u := range p.pastUnits {
		had := p.minutesHeld[u]
		if u == v.Holder.Unit {
			had += p.workingMinutes(p.unitSince, p.city.now)
		}
		if had > most {
			most, unit = had, u
		}
	}
	return unit
}
