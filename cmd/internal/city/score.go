package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/procedure"
)

// Finding is one, and in which case.
type Finding struct {
	District string `json:"district"`
	Case     string `json:"case"`
	// Cases are those that a finding about an office cites.
	Cases []string `json:"cases,omitempty"`
	finding.Finding
}

// Score says how well an indicator finds what was done.
type Score struct {
	Indicator string `json:"indicator"`
	// Planted are the deeds, Twins the honest ones that look like them.
	Planted int `json:"planted"`
	Twins   int `json:"twins"`
	// Doubtful are what nobody can tell whether it was a deed.
	Doubtful int `json:"doubtful"`
	// Found are the deeds found and the findings of what nobody did.
	Found          int `json:"found"`
	TruePositives  int `json:"true_positives"`
	FalsePositives int `json:"false_positives"`
	FalseNegatives int `json:"false_negatives"`
	// Precision is null when nothing was found, Recall when nothing was done.
	Precision *float64 `json:"precision"`
	Recall    *float64 `json:"recall"`
}

// Verdict is how findings and deeds agree.
type Verdict struct {
	Scores []Score // in the order of the indicators
	// Missed are deeds that nothing found, Wrong findings of what nobody did.
	Missed []Label
	Wrong  []Finding
}

// Judge compares what some indicators found with what was done. What is in doubt
// counts neither way.
func Judge(indicators []string, labels []Label, found []Finding) (v Verdict) {
	for _, id := range indicators {
		s := Score{Indicator: id}
		right := map[int]bool{}
		for i := range labels {
			l := &labels[i]
			if l.Indicator != id {
				continue
			}
			seen := false
			for j := range found {
				if l.shows(&found[j]) {
					seen, right[j] = true, true
				}
			}
			switch {
			case l.Honest:
				s.Twins++
			case l.Doubt != "":
				s.Doubtful++
			case seen:
				s.Planted, s.TruePositives = s.Planted+1, s.TruePositives+1
			default:
				s.Planted, s.FalseNegatives = s.Planted+1, s.FalseNegatives+1
				v.Missed = append(v.Missed, *l)
			}
		}
		for j := range found {
			if found[j].Indicator == id && !right[j] && !byChance(&found[j], labels) {
				s.FalsePositives++
				v.Wrong = append(v.Wrong, found[j])
			}
		}
		s.rate()
		v.Scores = append(v.Scores, s)
	}
	return v
}

// byChance reports whether each case that the finding of a habit cites was noted as a
// possible part of one, at that time. Their scripts were drawn one by one, but no journal
// tells that from a habit.
func byChance(f *Finding, labels []Label) bool {
	for _, id := range f.Cases {
		one := Finding{Case: id, Finding: f.Finding}
		if !slices.ContainsFunc(labels, func(l Label) bool { return l.shows(&one) }) {
			return false
		}
	}
	return len(f.Cases) > 0
}

// shows reports whether a finding is of the deed of a label: the times meet, and it
// answers for somebody whose deed it was; for nobody where it was nobody's.
func (l *Label) shows(f *Finding) bool {
	if l.Honest || l.Case == "" && l.District != f.District || l.Case != f.Case || l.Indicator != f.Indicator || later(f.At, f.To).Before(l.From) || l.To.Before(earlier(f.At, f.From)) {
		return false
	}
	nobody := true
	for _, p := range f.Parties {
		if p.Part != finding.Received && p.Part != finding.Routed {
			if nobody = false; slices.Contains(l.Units, p.Unit) {
				return true
			}
		}
	}
	return l.Doubt != "" || nobody && len(l.Units) == 0
}

// Add counts another city under the same indicators as well.
func (v *Verdict) Add(o Verdict) {
	for i := range o.Scores {
		v.Scores[i].add(&o.Scores[i])
	}
	v.Missed, v.Wrong = append(v.Missed, o.Missed...), append(v.Wrong, o.Wrong...)
}

func (s *Score) add(o *Score) {
	s.Planted += o.Planted
	s.Twins += o.Twins
	s.Doubtful += o.Doubtful
	s.TruePositives += o.TruePositives
	s.FalsePositives += o.FalsePositives
	s.FalseNegatives += o.FalseNegatives
	s.rate()
}

// rate reckons what follows from the counts.
func (s *Score) rate() {
	s.Found = s.TruePositives + s.FalsePositives
	s.Precision, s.Recall = share(s.TruePositives, s.Found), share(s.TruePositives, s.Planted)
}

func share(part, whole int) *float64 {
	if whole == 0 {
		return nil
	}
	r := float64(part) / float64(whole)
	return &r
}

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
	// Honest: nothing was done that the indicator should find.
	Honest bool `json:"honest,omitempty"`
	// Doubt says why nobody can tell whether it was a deed. Such a label counts
	// neither for a detector nor against it.
	Doubt string `json:"doubt,omitempty"`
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
	x.label(Label{Indicator: indicator, From: since, Doubt: doubt})
}

func (x *life) label(l Label) {
	c := x.city
	if c.Indicators == nil || c.Indicators.Indicator(l.Indicator) == nil {
		return // nobody looks for it
	}
	l.District, l.Case, l.To = x.district.name, x.id, c.now
	if g := c.Indicators.Indicator(l.Indicator).Severity; !l.Honest && (g == indicator.Serious || g == indicator.Warning) {
		x.faulted, x.suspect = x.faulted || l.Doubt == "", x.suspect || l.Doubt != ""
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
			l = Label{Indicator: "late-pass", From: x.had, Doubt: "close to the limit"}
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
