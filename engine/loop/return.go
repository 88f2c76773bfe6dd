package loop

// Handover is the passing of work from one party to another. Parties are compared by name, so the caller must give
// one name to those that count as the same, such as a unit and its successor.
type Handover struct {
	Seq      int64 // the caller's number for it, such as that of a journal entry
	From, To string
	// SendsBack marks a handover that asks the receiver to do their work again.
	SendsBack bool
}

// Return describes a handover that is a return. The zero Return stands for one that is not.
type Return struct {
	Number   int   // counts the returns between the two parties in both directions, from 1
	Reverses int64 // the Seq of the handover that it reverses
}

// Returns gives the Return of each handover of a history, at the same index. The earliest handover comes first.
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

// Exchange is what has passed between two parties so far. The zero Exchange has no handover yet.
type Exchange struct {
	Last    Handover // the latest handover between the two, whether or not it was a return
	Returns int      // how many of their handovers were returns
}

// Add records the next handover between the two parties, and says which return it is, if any.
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

// Pair is two parties, whichever of them hands over to the other. A sorts before B.
type Pair struct{ A, B string }

// PairOf returns the same Pair for both orders of its arguments.
func PairOf(a, b string) Pair { return Pair{min(a, b), max(a, b)} }
