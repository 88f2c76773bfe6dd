package casefile

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// EncodeEntry appends the canonical bytes of an entry to dst: what is hashed,
// stored and compared. prev is the hash of the entry before, zero for the
// first. There is one sequence of bytes for one content.
//
// The form is journal's, version 1. Tags of an entry:
//
//	 1 prev (hash)      12 calendar              23 wait
//	 2 seq              13 holder {}             24 order {} *
//	 3 at               14 datum {} *            25 tell {} *
//	 4 kind (name)      15 reason (hash)         26 turn {} *
//	 5 event            16 document {} *         27 handover {}
//	 6 actor            17 lacks (text) *        28 opening {}
//	 7 for              18 slip (name) *         29 suspension {}
//	 8 command          19 branch                30 mark {}
//	 9 digest (hash)    20 to                    31 child {}
//	10 rules            21 outcome               32 cites (seq) *
//	11 register         22 effective             33 question {}
//	                                             34 door
//	                                             35 takes back (seq)
//
// Numbers are uvarints, limits signed where a calendar has them so; names are
// names, never numbers; {} is a group, * a list. Each group has a method of the
// codec, field by field in the order of their tags.
func EncodeEntry(dst []byte, prev [32]byte, e *Entry) []byte {
	var c codec
	c.w.Reset(dst)
	c.entry(&prev, e)
	return c.w.Bytes()
}

// DecodeEntry reads what EncodeEntry wrote. Whatever else the bytes are, the
// answer is an error (journal.ErrNotCanonical), never a panic: what decodes encodes to
// the same bytes again. The entry keeps no part of b.
func DecodeEntry(b []byte) (prev [32]byte, e Entry, err error) {
	var c codec
	c.read(b)
	c.entry(&prev, &e)
	if !e.Kind.known() {
		c.fail("no kind %q", e.Kind)
	}
	return prev, e, c.r[0].Done()
}

func (c *codec) entry(prev *[32]byte, e *Entry) {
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
		o := &e.ChildRequests[i]
		str(c, 1, &o.ID)
		str(c, 2, &o.Name)
		str(c, 3, &o.Procedure)
		str(c, 4, &o.District)
		c.truth(5, &o.InOtherDistrict)
		str(c, 6, &o.Unit)
		c.data(7, &o.Data)
		c.documents(8, &o.Documents)
		c.end()
	}
	for i := 0; each(c, 25, &e.Notices, i); i++ {
		str(c, 1, &e.Notices[i].ID)
		str(c, 2, &e.Notices[i].District)
		c.end()
	}
	for i := 0; each(c, 26, &e.TimerChanges, i); i++ {
		c.timerChange(&e.TimerChanges[i])
		c.end()
	}
	c.handover(27, &e.Handover)
	if (c.reads || e.Opening != nil) && c.begin(28) {
		c.opening(&e.Opening)
		c.end()
	}
	c.pending(29, &e.Suspension)
	c.deadline(30, &e.Deadline)
	if c.begin(31) {
		a := &e.Child
		str(c, 1, &a.ID)
		str(c, 2, &a.State)
		str(c, 3, &a.Outcome)
		c.instant(4, &a.EndedAt)
		str(c, 5, &a.Event)
		c.endOptional()
	}
	c.nums(32, &e.Cites)
	if (c.reads || e.Question != nil) && c.begin(33) {
		c.question(&e.Question)
		c.end()
	}
	str(c, 34, &e.Channel)
	num(c, 35, &e.TakesBack)
}

func (c *codec) opening(at **Opening) {
	if c.reads {
		*at = new(Opening)
	}
	o := *at
	str(c, 1, &o.Case)
	str(c, 2, &o.District)
	str(c, 3, &o.Procedure)
	num(c, 4, &o.Version)
	str(c, 5, &o.Identity)
	str(c, 6, &o.Wording)
	hash(c, 7, &o.Applicant)
	str(c, 8, &o.Parent.Case)
	str(c, 9, &o.Parent.District)
	str(c, 10, &o.Follows)
	c.tightened(11, &o.Tightened)
	c.earlier(12, &o.Predecessor)
}

func (c *codec) question(at **Question) {
	if c.reads {
		*at = new(Question)
	}
	q := *at
	str(c, 1, &q.Indicator)
	c.nums(2, &q.Cites)
	for i := 0; each(c, 3, &q.Parties, i); i++ {
		c.fieldsOfHolder(&q.Parties[i])
		c.endOptional()
	}
}

func (c *codec) timerChange(u *TimerChange) {
	str(c, 1, &u.Timer)
	str(c, 2, &u.Kind)
	num(c, 3, &u.Run)
	c.limit(4, &u.Limit)
	num(c, 5, &u.LimitIndex)
	c.instant(6, &u.FirstDue)
	c.count(7, &u.Added)
	c.instant(8, &u.OldDue)
	c.instant(9, &u.OldTarget)
	c.instant(10, &u.Due)
	c.instant(11, &u.Target)
	c.truth(12, &u.DueAhead)
	c.instant(13, &u.Promised)
	c.truth(14, &u.Timely)
}

func (c *codec) holder(tag uint64, h *Holder) {
	if c.begin(tag) {
		c.fieldsOfHolder(h)
		c.endOptional()
	}
}

func (c *codec) fieldsOfHolder(h *Holder) {
	str(c, 1, &h.Unit)
	str(c, 2, &h.Division)
	str(c, 3, &h.Level)
	str(c, 4, &h.Role)
	str(c, 5, &h.Officer)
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
		c.end()
	}
}

func (c *codec) limit(tag uint64, l *procedure.Limit) {
	if c.begin(tag) {
		c.count(1, &l.Limit)
		str(c, 2, &l.Until)
		c.endOptional()
	}
}

func (c *codec) count(tag uint64, l *calendar.Limit) {
	if !c.begin(tag) {
		return
	}
	unit, cut := l.Unit.String(), int64(l.CutOff)
	c.signed(1, &l.N)
	str(c, 2, &unit)
	c.signed(3, &cut)
	if c.reads {
		l.CutOff = int(cut)
		for l.Unit = calendar.Minute; l.Unit > 0 && l.Unit.String() != unit; {
			l.Unit--
		}
		if l.Unit.String() != unit {
			c.fail("no unit %q", unit)
		}
	}
	c.endOptional()
}

func (c *codec) tightened(tag uint64, list *[]TightenedLimit) {
	for i := 0; each(c, tag, list, i); i++ {
		t := &(*list)[i]
		str(c, 1, &t.Name)
		num(c, 2, &t.LimitIndex)
		c.count(3, &t.Limit)
		c.end()
	}
}

func (c *codec) earlier(tag uint64, b *Predecessor) {
	if c.begin(tag) {
		c.truth(1, &b.Inferred)
		c.instant(2, &b.FirstOpened)
		num(c, 3, &b.Seq)
		str(c, 4, &b.Unit)
		str(c, 5, &b.Officer)
		str(c, 6, &b.Outcome)
		c.instant(7, &b.Ended)
		c.instant(8, &b.Since)
		c.instant(9, &b.Due)
		c.endOptional()
	}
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

func (c *codec) pending(tag uint64, p *Suspension) {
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

// CaseCodecVersion is the edition of EncodeCase and of the fold that it caches: bytes
// of another edition are to be folded again from the journal.
const CaseCodecVersion = 5

// EncodeCase appends the case to dst, what only the fold knows included. The
// bytes are a cache and never hashed; the form is journal's.
func EncodeCase(dst []byte, c *Case) []byte {
	var k codec
	k.w.Reset(dst)
	k.wholeCase(c)
	return k.w.Bytes()
}

// DecodeCase reads what EncodeCase wrote under the same CaseCodecVersion. Whatever
// else the bytes are, the answer is an error (journal.ErrNotCanonical), never a panic.
// The case keeps no part of b.
func DecodeCase(b []byte) (*Case, error) {
	var k codec
	k.read(b)
	c := new(Case)
	k.wholeCase(c)
	if err := k.r[0].Done(); err != nil {
		return nil, err
	}
	return c, nil
}

func (c *codec) wholeCase(x *Case) {
	edition := CaseCodecVersion
	if num(c, 1, &edition); edition != CaseCodecVersion {
		c.fail("case codec %d, not %d", edition, CaseCodecVersion)
	}
	str(c, 2, &x.ID)
	str(c, 3, &x.District)
	str(c, 4, &x.Procedure)
	num(c, 5, &x.Version)
	str(c, 6, &x.Identity)
	str(c, 7, &x.Wording)
	hash(c, 8, &x.Applicant)
	str(c, 9, &x.Parent.Case)
	str(c, 10, &x.Parent.District)
	str(c, 11, &x.Follows)
	c.tightened(12, &x.Tightened)
	num(c, 13, &x.Seq)
	c.instant(14, &x.At)
	c.instant(15, &x.Opened)
	str(c, 16, &x.Calendar)
	str(c, 17, &x.State)
	str(c, 18, &x.Outcome)
	c.holder(19, &x.Holder)
	str(c, 20, &x.Wait)
	c.pending(21, &x.Suspension)
	num(c, 22, &x.Visits)
	if !c.begin(23) {
		c.fail("a case has a visit")
		return
	}
	c.timer(&x.Visit)
	c.end()
	for i := 0; each(c, 24, &x.Clocks, i); i++ {
		c.timer(&x.Clocks[i])
		c.end()
	}
	c.data(25, &x.Data)
	c.documents(26, &x.Documents)
	c.tallies(27, &x.StateCounts)
	c.tallies(28, &x.EventCounts)
	for i := 0; each(c, 29, &x.Children, i); i++ {
		c.child(&x.Children[i])
		c.end()
	}
	c.truth(30, &x.Notified)
	if c.begin(31) {
		c.memory(&x.memory)
		c.endOptional()
	}
	c.earlier(32, &x.Predecessor)
	strs(c, 33, &x.Lacks)
	c.truth(34, &x.Supplied)
}

func (c *codec) timer(t *Timer) {
	str(c, 1, &t.Name)
	c.truth(2, &t.Active)
	num(c, 3, &t.Run)
	c.limit(4, &t.Limit)
	num(c, 5, &t.LimitIndex)
	c.instant(6, &t.Started)
	c.instant(7, &t.Stopped)
	c.instant(8, &t.FirstStarted)
	for i := 0; each(c, 9, &t.Pauses, i); i++ {
		c.instant(1, &t.Pauses[i].From)
		c.instant(2, &t.Pauses[i].To)
		c.end()
	}
	c.instant(10, &t.FirstDue)
	c.instant(11, &t.Due)
	c.instant(12, &t.Target)
	c.instant(13, &t.Promised)
	c.truth(14, &t.Expired)
	c.truth(15, &t.TargetMissed)
}

func (c *codec) tallies(tag uint64, list *[]Tally) {
	for i := 0; each(c, tag, list, i); i++ {
		str(c, 1, &(*list)[i].Name)
		num(c, 2, &(*list)[i].N)
		c.end()
	}
}

func (c *codec) child(x *Child) {
	str(c, 1, &x.ID)
	str(c, 2, &x.Name)
	str(c, 3, &x.Procedure)
	str(c, 4, &x.District)
	str(c, 5, &x.Unit)
	str(c, 6, &x.State)
	num(c, 7, &x.EndedSeq)
	str(c, 8, &x.EndState)
	str(c, 9, &x.Outcome)
	c.instant(10, &x.EndedAt)
	c.truth(11, &x.Replied)
}

func (c *codec) memory(m *memory) {
	num(c, 1, &m.firm)
	c.instant(2, &m.floor)
	num(c, 3, &m.visit)
	for i := 0; each(c, 4, &m.fired, i); i++ {
		f := &m.fired[i]
		str(c, 1, &f.event)
		str(c, 2, &f.child)
		str(c, 3, &f.timer)
		c.instant(4, &f.due)
		c.end()
	}
	for i := 0; each(c, 5, &m.marks, i); i++ {
		k := &m.marks[i]
		num(c, 1, &k.seq)
		c.instant(2, &k.at)
		str(c, 3, &k.kind)
		c.deadline(4, &k.DeadlineEvent)
		c.limit(5, &k.limit)
		c.end()
	}
	for i := 0; each(c, 6, &m.deeds, i); i++ {
		c.two(&m.deeds[i].event, &m.deeds[i].person)
		c.end()
	}
	for i := 0; each(c, 7, &m.desks, i); i++ {
		c.two(&m.desks[i].role, &m.desks[i].unit)
		c.end()
	}
	for i := 0; each(c, 8, &m.paths, i); i++ {
		p := &m.paths[i]
		c.two(&p.a, &p.b)
		str(c, 3, &p.from)
		num(c, 4, &p.seq)
		c.end()
	}
	for i := 0; each(c, 9, &m.backs, i); i++ {
		b := &m.backs[i]
		c.two(&b.a, &b.b)
		num(c, 3, &b.seq)
		c.end()
	}
	for i := 0; each(c, 10, &m.policy, i); i++ {
		c.two(&m.policy[i].a, &m.policy[i].b)
		c.end()
	}
	str(c, 11, &m.bidden)
	c.truth(12, &m.asked)
	str(c, 13, &m.final)
	if c.begin(14) {
		num(c, 1, &m.done.seq)
		c.instant(2, &m.done.at)
		str(c, 3, &m.done.by)
		str(c, 4, &m.done.whom)
		c.truth(5, &m.done.final)
		c.endOptional()
	}
}

func (c *codec) two(a, b *string) {
	str(c, 1, a)
	str(c, 2, b)
}
