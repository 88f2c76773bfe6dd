package journal

// opening encodes the Opening that *field points to, which must not be nil. When decoding, it allocates an Opening and
// stores the pointer in *field.
func (c *codec) opening(field **Opening) {
	if c.isReading {
		*field = new(Opening)
	}
	opening := *field

	str(c, 1, &opening.Case)
	str(c, 2, &opening.District)
	str(c, 3, &opening.Procedure)
	num(c, 4, &opening.Version)
	str(c, 5, &opening.RulesHash)
	str(c, 6, &opening.TextsHash)

	hash(c, 7, &opening.Applicant)
	str(c, 8, &opening.Parent.Case)
	str(c, 9, &opening.Parent.District)
	str(c, 10, &opening.Follows)
	c.predecessor(12, &opening.Predecessor) // tag 11 is retired
	str(c, 13, &opening.Key)
	str(c, 18, &opening.AskedUnit)
	str(c, 19, &opening.AtDesk)
	officerIDs(c, 20, &opening.Askers)
	c.limit(21, &opening.Limit)
	strs(c, 22, &opening.Lacks)
	c.balance(23, &opening.Balance)
	c.origin(24, &opening.Origin)
	strs(c, 25, &opening.Similar)
	officerIDs(c, 26, &opening.Excluded)
}

func (c *codec) origin(tag uint64, origin *Origin) {
	isOmitted := !c.isReading && *origin == Origin{}
	if isOmitted || !c.begin(tag) {
		return
	}

	str(c, 1, &origin.Case)
	str(c, 2, &origin.District)
	str(c, 3, &origin.Number)
	str(c, 4, &origin.Key)
	str(c, 5, &origin.Service)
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
	num(c, 3, &pred.Seq)
	str(c, 4, &pred.Unit)
	str(c, 5, &pred.Officer)
	str(c, 6, &pred.Outcome)
	c.instant(7, &pred.Ended)

	c.instant(8, &pred.Since)
	c.instant(9, &pred.Due)
	c.instant(10, &pred.ReceivedAt)
	officerIDs(c, 11, &pred.Excluded)
	str(c, 12, &pred.Timer)
	str(c, 13, &pred.EndedBy)
	c.instant(14, &pred.Stated)

	for i := 0; each(c, 15, &pred.Timers, i); i++ {
		c.timer(&pred.Timers[i])
		c.end()
	}
	c.tallies(16, &pred.Stops)
	str(c, 19, &pred.District) // tags 17 and 18 are retired
	for i := 0; each(c, 20, &pred.Objections, i); i++ {
		objection := &pred.Objections[i]
		str(c, 1, &objection.Name)
		str(c, 2, &objection.District)
		str(c, 3, &objection.Unit)
		c.instant(4, &objection.At)
		str(c, 5, &objection.ID)
		c.end()
	}
	for i := 0; each(c, 21, &pred.Visits, i); i++ {
		c.visit(&pred.Visits[i])
		c.end()
	}
	for i := 0; each(c, 22, &pred.EarlierCases, i); i++ {
		c.earlierCase(&pred.EarlierCases[i])
		c.end()
	}
	for i := 0; each(c, 30, &pred.OriginalDues, i); i++ {
		c.originalDue(&pred.OriginalDues[i])
		c.end()
	}
	num(c, 31, &pred.Paid)
	c.endOptional()
}

func (c *codec) tallies(tag uint64, list *[]Tally) {
	for i := 0; each(c, tag, list, i); i++ {
		str(c, 1, &(*list)[i].Name)
		num(c, 2, &(*list)[i].N)
		c.end()
	}
}

func (c *codec) earlierCase(earlier *EarlierCase) {
	str(c, 1, &earlier.Case)
	str(c, 2, &earlier.District)
	str(c, 3, &earlier.Number)
	str(c, 4, &earlier.Outcome)
	c.instant(5, &earlier.Ended)
	str(c, 6, &earlier.EndedBy)

	str(c, 7, &earlier.Unit)
	str(c, 8, &earlier.Officer)
	c.instant(9, &earlier.Since)
	c.instant(10, &earlier.Due)
	c.boolean(11, &earlier.IsRenewed)
	c.instant(20, &earlier.HeldFrom)
	c.instant(21, &earlier.HeldUntil)
	c.pauses(22, &earlier.Absences)
}

func (c *codec) originalDue(original *OriginalDue) {
	str(c, 1, &original.Timer)
	c.instant(2, &original.Due)
	for i := 0; each(c, 3, &original.Postponements, i); i++ {
		postponement := &original.Postponements[i]
		num(c, 1, &postponement.Entry)
		c.instant(2, &postponement.To)
		str(c, 3, &postponement.AttestedBy)
		c.instant(4, &postponement.WaitDue)
		c.instant(5, &postponement.WaitEnded)
		c.end()
	}
	str(c, 4, &original.NextAttester)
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
