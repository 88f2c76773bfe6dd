package view

// AccessChange says who could read a confidential case after a command, given the input so far. Show its sentences
// before the user sends the command.
type AccessChange struct {
	// Readers lists the officers who would gain access to the case, sorted by id.
	Readers []Person `json:"readers"`
	// Notice names those officers, and any offices that would get a request. It is omitted if nobody would gain access.
	Notice string `json:"notice,omitempty"`
	// Blocked describes the steps that nobody could do afterwards. It is omitted if there are none.
	Blocked *Blocked `json:"blocked,omitempty"`
}

// Blocked describes the steps of a confidential case that nobody can do, because the officers who could are excluded.
type Blocked struct {
	// States lists the names of the blocked states, nearest first.
	States []string `json:"states"`
	// Message names the steps and the excluded officers, and says how the case can go on.
	Message string `json:"message"`
	// Event passes the case to another authority. It is a transition of the current state, or else "case.refer". It is
	// omitted if the procedure has no such outcome, or if the case can reach its result without the blocked steps.
	Event string `json:"event,omitempty"`
}

// Concerned helps an officer to say whom a confidential case concerns. Do not log it, because it can reveal
// who is accused.
type Concerned struct {
	// Officers lists the officers who can be excluded, sorted by id.
	Officers []Choice `json:"officers"`
	// Named lists the officers whose names occur in the input so far. Each must be excluded or declared a namesake.
	Named []Choice `json:"named"`
}
