package casefile

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// EncodeEntry appends the canonical bytes of an entry to dst. These bytes are hashed, stored
// and compared, and equal entries always give equal bytes. prev is the hash of the previous
// entry, or zero for the first.
//
// The format is version 1 of package journal, with these tags:
//
//	 1 prev (hash)      13 holder {}             25 notice {} *
//	 2 seq              14 datum {} *            26 timer change {} *
//	 3 at               15 reason (hash)         27 handover {}
//	 4 kind (name)      16 document {} *         28 opening {}
//	 5 event            17 lacks (text) *        29 suspension {}
//	 6 actor            18 issued (name) *       30 deadline {}
//	 7 for              19 branch                31 child {}
//	 8 command          20 to                    32 cites (seq) *
//	 9 digest (hash)    21 outcome               33 question {}
//	10 rules            22 effective             34 channel
//	11 register         23 wait                  35 takes back (seq)
//	12 calendar         24 child request {} *    36 correction {}
//	                                             37 gap {}
//	38 officer          39 answer (seq)          40 extra document {} *
//	41 no take-back     45 service               50 migration {}
//	                                             51 issued file {} *
//
// {} is a group and * a list. Numbers are uvarints, except that values and calendar limits are
// signed. Enumerations are written by name, never by number. The codec's methods list the
// fields of each group in tag order.
func EncodeEntry(dst []byte, prev [32]byte, e *Entry) []byte {
	var c codec
	c.w.Reset(dst)
	c.entry(&prev, e)
	return c.w.Bytes()
}

// DecodeEntry reads the bytes written by EncodeEntry. Any other input gives an error
// wrapping journal.ErrNotCanonical and never a panic, so whatever decodes also encodes
// to the same bytes. The entry keeps no reference to b.
func DecodeEntry(b []byte) (prev [32]byte, e Entry, err error) {
	var c codec
	c.beginReading(b)
	c.entry(&prev, &e)
	if !e.Kind.isKnown() {
		c.fail("unknown kind %q", e.Kind)
	}
	return prev, e, c.r[0].Done()
}

// DecodeHead reads only the beginning of bytes that DecodeEntry accepts: the fields Seq, At, Kind, Event,
// Actor, For, Command, Digest and Rules. For other bytes its result means nothing.
func DecodeHead(b []byte) (e Entry) {
	var c codec
	var prev [32]byte
	c.beginReading(b)
	c.head(&prev, &e)
	return e
}

func (c *codec) entry(prev *[32]byte, e *Entry) {
	c.head(prev, e)
	num(c, 11, &e.Register)
	str(c, 12, &e.Calendar)
	c.holder(13, &e.Holder)
	c.data(14, &e.Data)
	hash(c, 15, &e.Reason)
	c.documents(16, &e.Documents)
	strs(c, 17, &e.Lacks)
	strs(c, 18, &e.Issued)
	num(c, 19, &e.Branch)
	str(c, 20, &e.To)
	str(c, 21, &e.Outcome)
	c.instant(22, &e.Effective)
	str(c, 23, &e.Wait)
	for i := 0; each(c, 24, &e.ChildRequests, i); i++ {
		req := &e.ChildRequests[i]
		str(c, 1, &req.ID)
		str(c, 2, &req.Name)
		str(c, 3, &req.Procedure)
		str(c, 4, &req.District)
		c.boolean(5, &req.InOtherDistrict)
		str(c, 6, &req.Unit)
		c.data(7, &req.Data)
		c.documents(8, &req.Documents)
		officerIDs(c, 9, &req.Excluded)
		officerIDs(c, 20, &req.Askers)
		c.end()
	}
	for i := 0; each(c, 25, &e.Notices, i); i++ {
		str(c, 1, &e.Notices[i].ID)
		str(c, 2, &e.Notices[i].District)
		c.boolean(3, &e.Notices[i].Reopens)
		c.end()
	}
	for i := 0; each(c, 26, &e.TimerChanges, i); i++ {
		c.timerChange(&e.TimerChanges[i])
		c.end()
	}
	c.handover(27, &e.Handover)
	if (c.isReading || e.Opening != nil) && c.begin(28) {
		c.opening(&e.Opening)
		c.end()
	}
	c.suspension(29, &e.Suspension)
	c.deadline(30, &e.Deadline)
	if c.begin(31) {
		a := &e.Child
		str(c, 1, &a.ID)
		str(c, 2, &a.State)
		str(c, 3, &a.Outcome)
		c.instant(4, &a.EndedAt)
		str(c, 5, &a.Event)
		num(c, 6, &a.Seq)
		c.boolean(7, &a.WasActedOn)
		c.endOptional()
	}
	c.nums(32, &e.Cites)
	for i := 0; each(c, 33, &e.Questions, i); i++ {
		c.question(&e.Questions[i])
		c.end()
	}
	str(c, 34, &e.Channel)
	num(c, 35, &e.TakesBack)
	if (c.isReading || e.Correction != nil) && c.begin(36) {
		if c.isReading {
			e.Correction = new(Correction)
		}
		c.correction(e.Correction)
		c.end()
	}
	if c.begin(37) {
		c.instant(1, &e.Gap.From)
		c.instant(2, &e.Gap.To)
		c.holder(3, &e.Gap.Holder)
		str(c, 4, &e.Gap.Wait)
		c.endOptional()
	}
	str(c, 38, &e.Officer)
	num(c, 39, &e.Answer)
	c.documents(40, &e.ExtraDocuments)
	c.boolean(41, &e.NoTakeBack)
	str(c, 45, &e.Service)
	for i := 0; each(c, 46, &e.Readers, i); i++ {
		c.namedReader(&e.Readers[i])
		c.end()
	}
	if (c.isReading || e.Migration != nil) && c.begin(50) {
		c.migration(&e.Migration)
		c.end()
	}
	c.documents(51, &e.IssuedFiles)
	str(c, 52, &e.HeldBy)
	str(c, 53, &e.TakenFrom)
	c.boolean(54, &e.IsSilence)
}

// head is the beginning of an entry.
func (c *codec) head(prev *[32]byte, e *Entry) {
	hash(c, 1, prev)
	num(c, 2, &e.Seq)
	c.instant(3, &e.At)
	str(c, 4, &e.Kind)
	str(c, 5, &e.Event)
	str(c, 6, &e.Actor)
	str(c, 7, &e.For)
	str(c, 8, &e.Command)
	hash(c, 9, &e.Digest)
	num(c, 10, &e.Rules)
}

func (c *codec) migration(at **Migration) {
	if c.isReading {
		*at = new(Migration)
	}
	x := *at
	num(c, 1, &x.From)
	num(c, 2, &x.Version)
	str(c, 3, &x.RulesHash)
	str(c, 4, &x.TextsHash)
	c.tightened(5, &x.Tightened)
	str(c, 6, &x.By)
	strs(c, 7, &x.NewWarnings)
	c.boolean(8, &x.ForReceipt)
	for i := 0; each(c, 9, (*[]StateMapping)(&x.States), i); i++ {
		str(c, 1, &x.States[i].From)
		str(c, 2, &x.States[i].To)
		c.end()
	}
	strs(c, 10, &x.Waived)
}

func (c *codec) correction(x *Correction) {
	str(c, 1, &x.Event)
	num(c, 2, &x.Request)
	str(c, 3, &x.By)
	str(c, 4, &x.For)
	c.boolean(5, &x.Alone)
	c.instant(6, &x.Stated)
	str(c, 7, &x.DuplicateOf)
	str(c, 8, &x.RulesHash)
	str(c, 9, &x.TextsHash)
}

func (c *codec) pending(at **PendingCorrection) {
	if c.isReading {
		*at = new(PendingCorrection)
	}
	p := *at
	if c.begin(1) {
		c.correction(&p.Correction)
		c.endOptional()
	}
	c.instant(2, &p.At)
	c.data(3, &p.Data)
	c.documents(4, &p.Documents)
	str(c, 5, &p.Child)
	str(c, 6, &p.unit)
}

func (c *codec) opening(at **Opening) {
	if c.isReading {
		*at = new(Opening)
	}
	o := *at
	str(c, 1, &o.Case)
	str(c, 2, &o.District)
	str(c, 3, &o.Procedure)
	num(c, 4, &o.Version)
	str(c, 5, &o.RulesHash)
	str(c, 6, &o.TextsHash)
	hash(c, 7, &o.Applicant)
	str(c, 8, &o.Parent.Case)
	str(c, 9, &o.Parent.District)
	str(c, 10, &o.Follows)
	c.tightened(11, &o.Tightened)
	c.predecessor(12, &o.Predecessor)
	str(c, 13, &o.Key)
	officerIDs(c, 20, &o.Askers)
}

func (c *codec) question(q *Question) {
	str(c, 1, &q.Indicator)
	c.nums(2, &q.Cites)
	for i := 0; each(c, 3, &q.Parties, i); i++ {
		c.holderFields(&q.Parties[i])
		c.endOptional()
	}
}

func (c *codec) timerChange(tc *TimerChange) {
	str(c, 1, &tc.Timer)
	str(c, 2, &tc.Kind)
	num(c, 3, &tc.Run)
	c.limit(4, &tc.Limit)
	num(c, 5, &tc.LimitIndex)
	c.instant(6, &tc.FirstDue)
	c.calendarLimit(7, &tc.Added)
	c.instant(8, &tc.OldDue)
	c.instant(9, &tc.OldTarget)
	c.instant(10, &tc.Due)
	c.instant(11, &tc.Target)
	c.boolean(12, &tc.DueAhead)
	c.instant(13, &tc.Promised)
	c.boolean(14, &tc.Timely)
	c.boolean(15, &tc.Later)
	c.instant(16, &tc.KeptStart)
	c.limit(17, &tc.BaseLimit)
	c.limit(18, &tc.FirstLimit)
	num(c, 19, &tc.Past)
}

// timer is hashed in the opening of a case that replaces a voided one, and cached in every case.
func (c *codec) timer(t *Timer) {
	str(c, 1, &t.Name)
	c.boolean(2, &t.Active)
	num(c, 3, &t.Run)
	c.limit(4, &t.Limit)
	num(c, 5, &t.LimitIndex)
	c.instant(6, &t.Started)
	c.instant(7, &t.Stopped)
	c.instant(8, &t.FirstStarted)
	c.pauses(9, &t.Pauses)
	c.instant(10, &t.FirstDue)
	c.instant(11, &t.Due)
	c.instant(12, &t.Target)
	c.instant(13, &t.Promised)
	c.boolean(14, &t.Expired)
	c.boolean(15, &t.TargetMissed)
	num(c, 16, &t.FirstLimitIndex)
	c.limit(17, &t.BaseLimit)
	c.limit(18, &t.FirstLimit)
	c.boolean(19, &t.FromReception)
	for i := 0; each(c, 20, &t.Past, i); i++ {
		c.pastLimit(&t.Past[i])
		c.end()
	}
}

func (c *codec) pastLimit(p *PastLimit) {
	num(c, 1, &p.Run)
	c.limit(2, &p.Limit)
	c.instant(3, &p.Started)
	c.instant(4, &p.Stopped)
	c.pauses(5, &p.Pauses)
	c.instant(6, &p.Due)
	str(c, 7, &p.ExtendedBy)
	num(c, 8, &p.seq)
	c.calendarLimit(9, &p.Added)
}

func (c *codec) pauses(tag uint64, list *[]calendar.Pause) {
	for i := 0; each(c, tag, list, i); i++ {
		c.instant(1, &(*list)[i].From)
		c.instant(2, &(*list)[i].To)
		c.end()
	}
}

func (c *codec) holder(tag uint64, h *Holder) {
	if c.begin(tag) {
		c.holderFields(h)
		c.endOptional()
	}
}

func (c *codec) holderFields(h *Holder) {
	str(c, 1, &h.Unit)
	str(c, 2, &h.Division)
	str(c, 3, &h.Level)
	str(c, 4, &h.Role)
	str(c, 5, &h.Officer)
	c.boolean(6, &h.Returned)
}

func (c *codec) data(tag uint64, list *[]Datum) {
	for i := 0; each(c, tag, list, i); i++ {
		d := &(*list)[i]
		str(c, 1, &d.Name)
		str(c, 2, &d.Value.Type)
		str(c, 3, &d.Value.Text)
		c.signed(4, &d.Value.Int)
		c.instant(5, &d.Value.Time)
		hash(c, 6, &d.Commitment)
		c.end()
	}
}

func (c *codec) documents(tag uint64, list *[]Document) {
	for i := 0; each(c, tag, list, i); i++ {
		str(c, 1, &(*list)[i].Name)
		hash(c, 2, &(*list)[i].Commitment)
		files := (*list)[i].Files.List()
		for j := 0; each(c, 3, &files, j); j++ {
			hash(c, 1, &files[j])
			c.end()
		}
		if (*list)[i].Files == "" { // they were being read
			for _, file := range files {
				(*list)[i].Files = (*list)[i].Files.With(file)
			}
		}
		c.end()
	}
}

func (c *codec) limit(tag uint64, l *procedure.Limit) {
	if (c.isReading || *l != procedure.Limit{}) && c.begin(tag) {
		c.calendarLimit(1, &l.Limit)
		str(c, 2, &l.Until)
		c.endOptional()
	}
}

func (c *codec) calendarLimit(tag uint64, l *calendar.Limit) {
	if !c.begin(tag) {
		return
	}
	unit, cut := l.Unit.String(), int64(l.CutOff)
	c.signed(1, &l.N)
	str(c, 2, &unit)
	c.signed(3, &cut)
	if c.isReading {
		l.CutOff = int(cut)
		for l.Unit = calendar.Minute; l.Unit > 0 && l.Unit.String() != unit; {
			l.Unit--
		}
		if l.Unit.String() != unit {
			c.fail("unknown unit %q", unit)
		}
	}
	c.endOptional()
}

func (c *codec) tightened(tag uint64, list *[]TightenedLimit) {
	for i := 0; each(c, tag, list, i); i++ {
		t := &(*list)[i]
		str(c, 1, &t.Name)
		num(c, 2, &t.LimitIndex)
		c.calendarLimit(3, &t.Limit)
		c.end()
	}
}

func (c *codec) predecessor(tag uint64, pred *Predecessor) {
	if c.begin(tag) {
		c.boolean(1, &pred.Inferred)
		c.instant(2, &pred.FirstOpened)
		num(c, 3, &pred.Seq)
		str(c, 4, &pred.Unit)
		str(c, 5, &pred.Officer)
		str(c, 6, &pred.Outcome)
		c.instant(7, &pred.Ended)
		c.instant(8, &pred.Since)
		c.instant(9, &pred.Due)
		c.instant(10, &pred.Receipt)
		officerIDs(c, 11, &pred.Excluded)
		str(c, 12, &pred.Clock)
		str(c, 13, &pred.EndedBy)
		c.instant(14, &pred.Stated)
		for i := 0; each(c, 15, &pred.Clocks, i); i++ {
			c.timer(&pred.Clocks[i])
			c.end()
		}
		c.tallies(16, &pred.Stops)
		str(c, 17, &pred.Namesake)
		for i := 0; each(c, 18, &pred.Stints, i); i++ {
			c.stint(&pred.Stints[i])
			c.end()
		}
		str(c, 19, &pred.District)
		c.endOptional()
	}
}

func (c *codec) stint(x *Stint) {
	c.instant(1, &x.From)
	c.instant(2, &x.To)
	c.holder(3, &x.Holder)
	str(c, 4, &x.Gap)
	str(c, 5, &x.State)
	c.boolean(6, &x.IsOutside)
	c.boolean(7, &x.IsAsked)
	c.holder(8, &x.Asked)
	officerIDs(c, 9, &x.Askers)
	c.instant(10, &x.Started)
	c.calendarLimit(11, &x.Limit)
	c.pauses(12, &x.Pauses)
	c.instant(13, &x.Due)
	c.calendarLimit(14, &x.Published)
}

func (c *codec) handover(tag uint64, h *Handover) {
	if c.begin(tag) {
		str(c, 1, &h.From)
		str(c, 2, &h.To)
		num(c, 3, &h.ReturnNumber)
		num(c, 4, &h.Reverses)
		c.endOptional()
	}
}

func (c *codec) suspension(tag uint64, p *Suspension) {
	if c.begin(tag) {
		str(c, 1, &p.Event)
		c.limit(2, &p.Limit)
		c.instant(3, &p.Due)
		c.instant(4, &p.Since)
		strs(c, 5, &p.By)
		c.endOptional()
	}
}

func (c *codec) deadline(tag uint64, m *DeadlineEvent) {
	if c.begin(tag) {
		str(c, 1, &m.Timer)
		num(c, 2, &m.Run)
		c.instant(3, &m.Due)
		num(c, 4, &m.WarningIndex)
		str(c, 5, &m.Class)
		str(c, 6, &m.Reason)
		num(c, 7, &m.Lifts)
		c.endOptional()
	}
}
