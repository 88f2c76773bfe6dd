package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Party is whom time is charged to. The zero Party is nobody.
type Party struct {
	Kind Kind
	// District is set for an officer and a unit. Unit is empty for the desk of another district, and Officer is empty
	// for a unit.
	District, Unit, Officer string
	// Agency is the title of an outside body.
	Agency i18n.Text
	// Request is the number of the request through which a charge came, or "". A share names the first of several.
	Request string
}

// Kind is the kind of a [Party].
type Kind string

const (
	// OfficerParty is an officer in a unit.
	OfficerParty Kind = "officer"
	// UnitParty is a unit, for which its head answers.
	UnitParty Kind = "unit"
	// OutsideParty is a body whose work no journal shows.
	OutsideParty Kind = "outside"
	// ExcusedParty stands for the objective cause that a ruling has confirmed.
	ExcusedParty Kind = "excused"
	// BacklogParty stands for the time before the district kept its cases here.
	BacklogParty Kind = "backlog"
	// ProcedureParty gets the lateness that no excess explains, because the limits of the steps do not fit the total.
	ProcedureParty Kind = "procedure"
)

// WithoutOfficer merges an officer into their unit. It returns any other party as it is.
func (p Party) WithoutOfficer() Party {
	if p.Kind == OfficerParty {
		p.Kind = UnitParty
		p.Officer = ""
	}
	return p
}

// Charge is time that belongs to a party.
type Charge struct {
	Party Party
	Time  time.Duration
}

// Charges has one element for each party, in the order in which they first appeared.
type Charges []Charge

// Total returns the time of all parties together.
func (c Charges) Total() (sum time.Duration) {
	for _, charge := range c {
		sum += charge.Time
	}
	return sum
}

// WithoutOfficers merges the officers into their units.
func (c Charges) WithoutOfficers() (merged Charges) {
	for _, charge := range c {
		merged.Add(charge.Party.WithoutOfficer(), charge.Time)
	}
	return merged
}

// Add adds time to a party, or takes it away if it is negative. A party that has no time left is removed.
func (c *Charges) Add(p Party, amount time.Duration) {
	i := slices.IndexFunc(*c, func(charge Charge) bool { return charge.Party == p })
	if i < 0 {
		i = len(*c)
		*c = append(*c, Charge{Party: p})
	}

	(*c)[i].Time += amount
	if (*c)[i].Time == 0 {
		*c = slices.Delete(*c, i, i+1)
	}
}

// divide adds an amount in proportion to some weights. Each part is rounded down to a second, and what that leaves goes
// to the later ones, so the parts add up exactly.
func (c *Charges) divide(amount time.Duration, weights Charges) {
	weightLeft := weights.Total()
	for _, weight := range weights {
		// The product of two durations would overflow, but not that of their seconds.
		seconds := (amount / time.Second) * (weight.Time / time.Second) / (weightLeft / time.Second)
		part := seconds * time.Second
		c.Add(weight.Party, part)

		amount -= part
		weightLeft -= weight.Time
	}
}
