package loop

// Handover records that one party, such as a unit, gave a case to another party. Parties are compared by name, so the
// caller must use the same name for parties that count as one, such as a unit and the unit that replaced it.
type Handover struct {
	Seq      int64 // identifies the handover to the caller, such as by a journal entry's number
	From, To string
	// SendsBack reports that the handover asks the receiver to do their work again.
	SendsBack bool
}

// Return describes a handover that sends a case back for rework to the party that it just came from. The zero Return
// means that a handover is not such a return.
type Return struct {
	Number   int   // 1 for the first return between the two parties, in either direction, and so on
	Reverses int64 // the Seq of the earlier handover that this one reverses
}

// Returns finds the handovers that sent a case back for rework to the party that it came from. The history must be
// ordered oldest first. Element i of the result describes history[i], and is zero for any other kind of handover.
func Returns(history []Handover) []Return {
	returns := make([]Return, len(history))
	exchanges := map[Pair]Exchange{}

	for i, handover := range history {
		pair := PairOf(handover.From, handover.To)
		exchange := exchanges[pair]
		returns[i] = exchange.Add(handover)
		exchanges[pair] = exchange
	}
	return returns
}

// Exchange counts how often a case was sent back for rework between two parties, such as two units. Pass it each
// handover between them with [Exchange.Add]. The zero Exchange has seen no handovers.
type Exchange struct {
	Last    Handover // the latest handover between the two parties, in either direction
	Returns int      // how many of the handovers sent the case back for rework
}

// Add records the next handover of a case between the exchange's two parties. If the handover reverses the previous one
// and asks for rework, Add increments e.Returns and describes the handover in its result. Otherwise the result is zero.
func (e *Exchange) Add(next Handover) Return {
	last := e.Last
	e.Last = next

	reversesLast := next.From == last.To && next.To == last.From
	if !next.SendsBack || !reversesLast {
		return Return{}
	}

	e.Returns++
	return Return{Number: e.Returns, Reverses: last.Seq}
}

// Pair is an unordered pair of parties, for grouping the handovers between them in both directions. Create it with
// [PairOf], which sorts the two names.
type Pair struct{ A, B string }

// PairOf returns the Pair of the parties a and b. The order of the arguments does not matter.
func PairOf(a, b string) Pair { return Pair{min(a, b), max(a, b)} }
