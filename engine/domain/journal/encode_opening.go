package journal

// opening encodes the Opening that *field points to, which must not be nil. When decoding, it allocates an Opening and
// stores the pointer in *field.
func (c *codec) opening(field **Opening) {
	if c.isReading {
		*field = new(Opening)
	}
	opening := *field

	c.str(1, &opening.Case)
	c.str(2, &opening.District)
	c.str(3, &opening.Procedure)
	c.num(4, &opening.Version)
	c.str(5, &opening.RulesHash)
	c.str(6, &opening.TextsHash)

	hash(c, 7, &opening.Applicant)
	c.str(8, &opening.Parent.Case)
	c.str(9, &opening.Parent.District)
	c.str(10, &opening.Follows)
	c.predecessor(12, &opening.Predecessor) // tag 11 is retired
	c.str(13, &opening.Key)
	c.str(18, &opening.AskedUnit)
	c.str(19, &opening.AtDesk)
	officerIDs(c, 20, &opening.Askers)
	c.limit(21, &opening.Limit)
	c.strs(22, &opening.Lacks)
	c.balance(23, &opening.Balance)
	c.origin(24, &opening.Origin)
	c.strs(25, &opening.Similar)
	officerIDs(c, 26, &opening.Excluded)
}

func (c *codec) origin(tag uint64, origin *Origin) {
	isOmitted := !c.isReading && *origin == Origin{}
	if isOmitted || !c.begin(tag) {
		return
	}

	c.str(1, &origin.Case)
	c.str(2, &origin.District)
	c.str(3, &origin.Number)
	c.str(4, &origin.Key)
	c.str(5, &origin.Service)
	c.boolean(6, &origin.WasLate)
	c.instant(7, &origin.Received)
	c.boolean(8, &origin.HadOriginalDue)
	c.endOptional()
}

// predecessor encodes or decodes pred, the snapshot of an earlier case that is stored in a new case's first entry.
func (c *codec) predecessor(tag uint64, pred *Predecessor) {
	if !c.begin(tag) { // the group is absent from the input, which means the zero Predecessor
		return
	}

	c.instant(2, &pred.FirstOpened) // tag 1 is retired
	c.num(3, &pred.Seq)
	c.str(4, &pred.Unit)
	c.str(5, &pred.Officer)
	c.str(6, &pred.Outcome)
	c.instant(7, &pred.Ended)

	c.instant(8, &pred.Since)
	c.instant(9, &pred.Due)
	c.instant(10, &pred.ReceivedAt)
	officerIDs(c, 11, &pred.Excluded)
	c.str(12, &pred.Timer)
	c.str(13, &pred.EndedBy)
	c.instant(14, &pred.Stated)

	for i := 0; c.each(15, &pred.Timers, i); i++ {
		c.timer(&pred.Timers[i])
		c.end()
	}
	c.tallies(16, &pred.Stops)
	c.str(19, &pred.District) // tags 17 and 18 are retired
	c.opinions(20, &pred.Objections)
	for i := 0; c.each(21, &pred.Visits, i); i++ {
		c.visit(&pred.Visits[i])
		c.end()
	}
	for i := 0; c.each(22, &pred.EarlierCases, i); i++ {
		c.earlierCase(&pred.EarlierCases[i])
		c.end()
	}
	for i := 0; c.each(30, &pred.OriginalDues, i); i++ {
		c.originalDue(&pred.OriginalDues[i])
		c.end()
	}
	c.num(31, &pred.Paid)
	c.opinions(32, &pred.Conditions)
	c.endOptional()
}

func (c *codec) opinions(tag uint64, list *[]Opinion) {
	for i := 0; c.each(tag, list, i); i++ {
		opinion := &(*list)[i]
		c.str(1, &opinion.Name)
		c.str(2, &opinion.District)
		c.str(3, &opinion.Unit)
		c.instant(4, &opinion.At)
		c.str(5, &opinion.ID)
		c.str(6, &opinion.Procedure)
		c.str(7, &opinion.State)
		c.end()
	}
}

func (c *codec) tallies(tag uint64, list *[]Tally) {
	for i := 0; c.each(tag, list, i); i++ {
		c.str(1, &(*list)[i].Name)
		c.num(2, &(*list)[i].N)
		c.end()
	}
}

func (c *codec) earlierCase(earlier *EarlierCase) {
	c.str(1, &earlier.Case)
	c.str(2, &earlier.District)
	c.str(3, &earlier.Number)
	c.str(4, &earlier.Outcome)
	c.instant(5, &earlier.Ended)
	c.str(6, &earlier.EndedBy)

	c.str(7, &earlier.Unit)
	c.str(8, &earlier.Officer)
	c.instant(9, &earlier.Since)
	c.instant(10, &earlier.Due)
	c.boolean(11, &earlier.IsRenewed)
	c.instant(20, &earlier.HeldFrom)
	c.instant(21, &earlier.HeldUntil)
	c.pauses(22, &earlier.Absences)
}

func (c *codec) originalDue(original *OriginalDue) {
	c.str(1, &original.Timer)
	c.instant(2, &original.Due)
	for i := 0; c.each(3, &original.Postponements, i); i++ {
		postponement := &original.Postponements[i]
		c.num(1, &postponement.Entry)
		c.instant(2, &postponement.To)
		c.str(3, &postponement.AttestedBy)
		c.instant(4, &postponement.WaitDue)
		c.instant(5, &postponement.WaitEnded)
		c.end()
	}
	c.str(4, &original.NextAttester)
}

// EncodeOrigin returns the canonical encoding of origin. An audit compares the encodings to check that a recorded
// Origin equals the Origin that it has recomputed.
func EncodeOrigin(origin Origin) []byte {
	var c codec
	c.w.Reset(nil)
	c.origin(1, &origin)
	return c.w.Bytes()
}

// Encode returns the canonical encoding of p. An audit compares the encodings to check that a recorded Predecessor
// equals the Predecessor that it has recomputed from the earlier case's journal.
func (p *Predecessor) Encode() []byte {
	var c codec
	c.w.Reset(nil)
	c.predecessor(1, p)
	return c.w.Bytes()
}
