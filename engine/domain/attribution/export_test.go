package attribution

import "time"

// Held returns how long the sender's unit had the case before p, and how much of that time the sender had it.
func (p Pass) Held() (byUnit, inPerson time.Duration) { return p.held, p.heldInPerson }

// Traits names what has been found out about p.
func (p Pass) Traits() (traits []string) {
	add := func(name string, applies bool) {
		if applies {
			traits = append(traits, name)
		}
	}
	add("empty", p.IsEmpty)
	add("mended", p.isMended)
	add("insists", p.insists)
	add("judged earlier", p.isEarlier)
	add("goes back", p.goesBack)
	return traits
}
