package engine

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/storecopy"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// A case is read in up to four steps, each of which costs more than the last: loadCase reads
// the row, describe adds the names, AddJournal the history, and AddPrivate the personal values.

// loadCase reads the row of a case, as of the engine's time.
func (e *Engine) loadCase(ctx context.Context, k store.Key) (txn.StoredCase, error) {
	if err := e.project(ctx, k); err != nil {
		return txn.StoredCase{}, err
	}
	row, err := e.node.Cases.CaseRow(ctx, k)
	if err != nil {
		return txn.StoredCase{}, e.caseNotFound(ctx, k, err)
	}
	return e.decodeRow(ctx, &row)
}

func (e *Engine) decodeRow(ctx context.Context, row *store.Row) (txn.StoredCase, error) {
	stored, err := e.node.Cases.Stored(ctx, row)
	return stored, errmap.Wrap(err)
}

// caseNotFound explains a missing case. In the past, it says when the case was opened.
func (e *Engine) caseNotFound(ctx context.Context, k store.Key, err error) error {
	err = errmap.NotFound(err, errmap.NoCase(k.Case.String()))
	if e.present == nil || !errors.Is(err, ErrNotFound) {
		return err
	}
	later, laterErr := e.present.loadCase(ctx, k)
	reg, registerErr := e.present.districts.Register(ctx, k.District)
	if laterErr != nil || registerErr != nil {
		return err
	}
	day := reg.LatestCalendar().Zone().Format(later.Opened, "{date} 15:04")
	return errs.New(ErrNotFound,
		"the case «%s» had not been received at that time: it was opened on %s", later.Number, day)
}

func (e *Engine) journal(ctx context.Context, k store.Key, after int64) iter.Seq2[casefile.Entry, error] {
	return func(yield func(casefile.Entry, error) bool) {
		for rec, err := range e.store.Journal(ctx, k.District, k.Case, after) {
			if err != nil {
				yield(casefile.Entry{}, errmap.Wrap(err))
				return
			}
			entry, err := record.DecodeEntry(rec)
			if !yield(entry, errmap.Wrap(err)) || err != nil {
				return
			}
		}
	}
}

// describe prepares a case for its summary.
func (c *call) describe(ctx context.Context, l txn.StoredCase) (*presenter.Case, error) {
	district, err := c.districtOfCase(ctx, l.Case)
	return &presenter.Case{District: district, File: l.Case, Machine: l.Machine, Number: l.Number, Head: l.Head, Now: c.now}, err
}

// describeFully is describe with what entries, forms and values need of the procedure.
func (c *call) describeFully(ctx context.Context, l txn.StoredCase) (*presenter.Case, error) {
	d, err := c.describe(ctx, l)
	if err != nil {
		return nil, err
	}
	return d, c.addProcedure(ctx, d)
}

// addProcedure adds the definition of a case's procedure, its labels and those of its children.
func (c *call) addProcedure(ctx context.Context, d *presenter.Case) error {
	if d.Definition != nil {
		return nil
	}
	published, err := c.node.Machines.Worded(ctx, d.Machine.Identity, d.Machine.Wording)
	if err != nil {
		return errmap.Wrap(err)
	}
	d.Definition = published.Definition
	d.Labels = c.labelsOf(d.Machine)
	d.ChildLabels = map[string]*presenter.Labels{}
	if d.Former, err = c.formerVersions(ctx, d); err != nil {
		return errmap.Wrap(err)
	}
	for _, m := range slices.Backward(d.Former) {
		d.Labels = d.Labels.Or(c.labelsOf(m))
	}
	for i := range d.File.Children {
		name := d.File.Children[i].Procedure
		if labels := c.opinionLabels(d, name); labels != nil {
			d.ChildLabels[name] = labels
		} else if child, err := c.districts.Procedure(ctx, name, 0); err == nil {
			d.ChildLabels[name] = c.labelsOf(child.Machine)
		} else if !errors.Is(err, ErrNotFound) { // an unpublished child has no labels
			return err
		}
	}
	return nil
}

// opinionLabels returns the labels of an opinion's procedure in the versions that a case has had, the present one
// first. It returns nil for a written procedure.
func (c *call) opinionLabels(d *presenter.Case, name string) (labels *presenter.Labels) {
	_, child := procedure.SplitOpinion(name)
	for _, m := range append(slices.Clip(d.Former), d.Machine) {
		switch opinion := m.Opinion(child); {
		case opinion == nil:
		case labels == nil:
			labels = c.labelsOf(opinion)
		default:
			labels = c.labelsOf(opinion).Or(labels)
		}
	}
	return labels
}

// formerVersions returns the versions that a case has migrated from, each in the wording that the case had then.
func (c *call) formerVersions(ctx context.Context, d *presenter.Case) (former []*procedure.Machine, err error) {
	entries := d.Entries
	if entries == nil && len(d.File.Former) > 0 {
		entries, _, _, err = c.node.Cases.ReadJournal(ctx, record.CaseKey(d.File.District, d.File.ID))
		if err != nil {
			return nil, err
		}
	}
	for i := 0; i < len(entries) && len(former) < len(d.File.Former); i++ {
		if entries[i].Pins() == "" {
			continue
		}
		p, err := c.node.Machines.Pinned(ctx, &entries[i])
		former = append(former, p.Machine)
		if err != nil {
			return former, err
		}
	}
	return former, nil
}

func (e *Engine) labelsOf(m *procedure.Machine) *presenter.Labels {
	labels, ok := e.labels.Get(m)
	if !ok {
		labels = presenter.NewLabels(m)
		e.labels.Put(m, labels)
	}
	return labels
}

// AddEntries adds the entries of a case, and its procedure. The case becomes the fold of these
// entries, which unlike its row knows whether the last move can be taken back.
func (c *call) AddEntries(ctx context.Context, d *presenter.Case) (err error) {
	migrations := len(d.File.Former)
	d.Entries, d.File, d.Head, err = c.node.Cases.ReadJournal(ctx, record.CaseKey(d.File.District, d.File.ID))
	if err != nil {
		return errmap.Wrap(err)
	}
	if err := c.hideTwins(ctx, d); err != nil {
		return err
	}
	if len(d.File.Former) != migrations {
		// it has migrated since its row was read
		d.Definition = nil
		d.Machine, err = c.node.Machines.Of(ctx, d.File)
	}
	if err != nil {
		return errmap.Wrap(err)
	}
	return c.addProcedure(ctx, d)
}

// AddJournal is AddEntries with the history of the case.
func (c *call) AddJournal(ctx context.Context, d *presenter.Case) (err error) {
	if err := c.AddEntries(ctx, d); err != nil {
		return err
	}
	if d.Replacement, err = c.node.Cases.ReplacementOf(ctx, d.Register, d.File); err != nil {
		return errmap.Wrap(err)
	}
	d.History, err = history.Of(d.Register, d.Machine, d.Entries, calendar.Later(c.now, d.File.At), d.Former...)
	return errmap.Wrap(err)
}

// inherited returns where an overdue case became late, for a response that is built without its history. It reads the
// journal up to the case's latest entry. A corrupt journal shows nothing, so that one case cannot take a whole list
// with it.
func (c *call) inherited(ctx context.Context, d *presenter.Case) (*view.Inherited, error) {
	entries, _, _, err := c.node.Cases.ReadJournal(ctx, record.CaseKey(d.File.District, d.File.ID))
	if errors.Is(err, store.ErrCorrupt) {
		return nil, nil
	}
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	former, err := c.node.Machines.Former(ctx, d.File)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	h, err := history.Of(d.Register, d.Machine, entries[:min(int(d.File.Seq), len(entries))], d.File.At, former...)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	return d.Inherited(h), nil
}

// AddPrivate adds the personal values and reasons of a case, if the caller may read them. It is the only way by which
// they reach a response.
func (c *call) AddPrivate(ctx context.Context, d *presenter.Case) error {
	if err := c.addProcedure(ctx, d); err != nil {
		return err
	}
	access, err := c.access(ctx, d.Machine, d.File)
	if err != nil || access == casefile.NoAccess {
		return err
	}
	if info, err := c.backupInfo(ctx); err != nil || info.ForAudit {
		return err
	}
	k := record.CaseKey(d.File.District, d.File.ID)
	d.Private, err = c.store.Private(ctx, k.District, k.Case)
	if d.IsReadable = err == nil; len(d.Private) > 0 {
		c.logLook(ctx, k.District, d.File.ID, access)
	}
	return errmap.Wrap(err)
}

// logLook logs that the caller is given the personal values of an own or external case. A leader reads by rank alone,
// and is marked.
func (c *call) logLook(ctx context.Context, district, id string, access casefile.Access) {
	if c.config.AccessLog == nil {
		return
	}
	who := c.client.who.District + "/" + c.client.who.key()
	if c.client.isOperator {
		who = "operator"
	}
	attrs := []any{"who", who, "channel", string(c.client.who.Channel), "case", id, "personal", true, "district", district}
	if access == casefile.LeaderAccess {
		attrs = append(attrs, "leader", true)
	}
	c.config.AccessLog.InfoContext(ctx, "personal values were read", attrs...)
}

// requirePrivate is AddPrivate for a response that is useless without the personal values.
func (c *call) requirePrivate(ctx context.Context, d *presenter.Case) error {
	if err := c.AddPrivate(ctx, d); err != nil || d.IsReadable {
		return err
	}
	if may, err := c.MayRead(ctx, d.Machine, d.File); err != nil || !may {
		return cmp.Or[error](err, errs.New(ErrDenied, "only units that have worked on the case, and their leaders, can see its personal values and documents"))
	}
	return errs.New(ErrNotFound,
		"this is an audit copy, which contains no personal values or documents")
}

// ReadCase reads a case with its journal.
func (c *call) ReadCase(ctx context.Context, k store.Key) (*presenter.Case, error) {
	l, err := c.loadCase(ctx, k)
	if err != nil {
		return nil, err
	}
	d, err := c.describe(ctx, l)
	if err != nil {
		return nil, err
	}
	return d, c.AddJournal(ctx, d)
}

// findAndRead is ReadCase for the case that ref names, if the caller may perform op on it.
func (c *call) findAndRead(ctx context.Context, ref string, op auth.Operation) (*presenter.Case, error) {
	k, err := c.FindOwnCase(ctx, ref, op)
	if err != nil {
		return nil, err
	}
	return c.ReadCase(ctx, k)
}

// numbers returns the numbers of the cases that exist, by id.
func (e *Engine) numbers(ctx context.Context, keys []store.Key) (map[string]string, error) {
	numbers := map[string]string{}
	for page := range slices.Chunk(keys, pageSize) {
		rows, err := e.node.Cases.Rows(ctx, page)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for i := range rows {
			if rows[i].Seq > 0 {
				numbers[rows[i].Case.String()] = rows[i].Number.String()
			}
		}
	}
	return numbers, nil
}

// AsOf returns the time and the log positions that a response about a district reflects, or about all districts for
// "". It names only the logs that the caller may see.
func (c *call) AsOf(ctx context.Context, district string) (view.AsOf, error) {
	info, err := c.backupInfo(ctx)
	if err != nil {
		return view.AsOf{}, err
	}
	doc := view.AsOf{At: c.now, Positions: map[string]int64{}, ForAudit: info.ForAudit}
	if doc.Hold, err = c.client.engine.districts.Hold(ctx); err != nil {
		return doc, err
	}
	var all []store.District
	if district == "" {
		all, err = c.Scope(ctx)
	} else {
		all, err = c.store.Districts(ctx, district)
	}
	if doc.Missing = c.MissingDistricts(); err != nil {
		return doc, errmap.Wrap(err)
	}
	for _, d := range all {
		reach, err := c.Reach(ctx, auth.OpDistrictShow, d.Name)
		if err != nil {
			return doc, err
		}
		if reach == auth.ReachNothing {
			continue
		}
		if doc.Positions[d.Name] = d.Log; len(doc.Positions) == 1 {
			doc.Zone, _ = c.Zone(ctx, d.Name) // a district that does not answer must not hide the others
		}
	}
	if len(doc.Positions) == 0 && district != "" && c.client.admitsDesks {
		doc.Zone, _ = c.Zone(ctx, district) // a receiving desk sees no log, but the times of its case
	}
	if c.projector != nil {
		doc.Unsettled = errmap.Wrap(c.projector.Err())
	}
	return doc, nil
}

// backupInfo describes the store if it is a backup that nobody has written to since.
func (c *call) backupInfo(ctx context.Context) (store.Copy, error) {
	if c.copyInfo == nil {
		info, err := storecopy.CopyInfo(ctx, c.config.Store)
		if err != nil {
			return info, errmap.Wrap(err)
		}
		c.copyInfo = &info
	}
	return *c.copyInfo, nil
}

// AddParts adds the current, open descendants of a case that need something from the applicant, without their
// personal values. It leaves out a confidential descendant and those below it, unless the case is confidential too.
func (c *call) AddParts(ctx context.Context, d *presenter.Case) error {
	if d.File.Ended() {
		return nil
	}
	for i := range d.File.Children {
		child := &d.File.Children[i]
		if err := c.addPartsFrom(ctx, d, d.File, child, child.ID); err != nil {
			return err
		}
	}
	return nil
}

// addPartsFrom is AddParts for one child of parent and its descendants. via is the child of root that leads to it.
func (c *call) addPartsFrom(ctx context.Context, root *presenter.Case, parent *casefile.Case, child *casefile.Child, via string) error {
	if !child.Open() || !parent.IsCurrent(child) {
		return nil
	}
	if child.District != root.File.District && !c.answers(ctx, child.District) {
		root.HasUnreadParts = true
		return nil
	}
	k := record.CaseKey(child.District, child.ID)
	l, err := c.loadCase(ctx, k)
	if errors.Is(err, ErrNotFound) { // it has not been opened yet
		return nil
	}
	if err != nil || l.Case.Ended() || l.Machine.Confidential && !root.Machine.Confidential {
		return err
	}
	if presenter.MayNeedApplicant(l.Case) {
		d, err := c.ReadCase(ctx, k)
		if err != nil {
			return err
		}
		if d.NeedsApplicant() {
			root.Parts = append(root.Parts, presenter.Part{Case: d, Child: via})
		}
	}
	for i := range l.Case.Children {
		if err := c.addPartsFrom(ctx, root, l.Case, &l.Case.Children[i], via); err != nil {
			return err
		}
	}
	return nil
}

// addPartsWithWords is AddParts for the applicant, who is also told what the officers have written for them. It
// reads as the operator, because the applicant has no right to a descendant itself.
func (c *call) addPartsWithWords(ctx context.Context, d *presenter.Case) (err error) {
	if len(d.File.Children) == 0 {
		return nil
	}
	q := c
	if !c.client.isOperator {
		ctx, q, err = c.client.engine.Operator().In(c.client.lang).beginCaseQuery(ctx)
		if err != nil {
			return err
		}
	}
	if err := q.AddParts(ctx, d); err != nil || d.Machine.Confidential {
		return err
	}
	for _, part := range d.Parts {
		if !part.HasWordsForApplicant() {
			continue
		}
		if err := q.AddPrivate(ctx, part.Case); err != nil {
			return err
		}
	}
	return nil
}

// RootOf returns the case whose receipt the applicant of a case holds: its topmost ancestor, or the case itself if it
// has none. The way up ends at a confidential case whose parent is not, because that parent's look-up does not show it.
func (c *call) RootOf(ctx context.Context, k store.Key) (store.Key, error) {
	l, err := c.loadCase(ctx, k)
	if err != nil || l.Case.Parent.Case == "" {
		return k, err
	}
	above := record.CaseKey(l.Case.Parent.District, l.Case.Parent.Case)
	if above.District != k.District && !c.answers(ctx, above.District) {
		return k, errmap.MissingError([]string{above.District})
	}
	parent, err := c.loadCase(ctx, above)
	if err != nil || l.Machine.Confidential && !parent.Machine.Confidential {
		return k, err
	}
	return c.RootOf(ctx, above)
}
