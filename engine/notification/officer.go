package notification

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

const (
	// maxPerDay is how many notifications about work an officer gets in a day. The last one is reserved for a leader's
	// reminder. Whatever does not fit is sent the next morning.
	maxPerDay = 5
	// A time limit is about to pass when at most dueLead of working time is left, and the case has been untouched for
	// at least as long as is left.
	dueLead = 2 * time.Hour
	// dueSpacing is the working time between two notifications that are only about time limits. It saves one of the
	// day's notifications for the afternoon.
	dueSpacing = 3 * time.Hour
	// The head of a unit is told of a case without a finding on the morning after it became overdue. The heads above are
	// told after escalationDays working days.
	escalationDays = 3
	// toldDays is for how many days an item that was told is remembered after it was last true.
	toldDays = 7
)

// told records what an officer has been told, in the table kv.Told. Only a round writes it.
type told struct {
	// Day is the last day whose morning notification was sent or not needed. Sent counts that day's notifications.
	Day  calendar.Date
	Sent int
	// WarnedAt is when the officer last got a notification that was only about time limits.
	WarnedAt time.Time `json:",omitzero"`
	// Items has the keys of the items that were told, each with the last day on which it was true.
	Items map[string]calendar.Date `json:",omitempty"`
}

// keyedItem is an item of a notification, with a key that keeps it from being told twice. An item without a key is
// repeated every morning.
type keyedItem struct {
	workItem
	key string
}

// tellOfficers sends the district's alerts and, with tellsOfWork, at most one notification about work to each officer.
// It then deletes the pending notifications that are no longer owed to anybody.
//
// Officers whose last notification failed come last. Otherwise one message that always pauses its sender would hold up
// all that follow it.
func (r *round) tellOfficers(ctx context.Context, now time.Time, tellsOfWork bool) error {
	alerts, err := r.waitingAlerts(ctx)
	if err != nil {
		return err
	}
	if tellsOfWork {
		if err := r.readPending(ctx, now); err != nil {
			return err
		}
	}
	staff := r.district.Organisation().People()
	officers := slices.Sorted(maps.Keys(alerts))
	if tellsOfWork {
		officers = append(officers, slices.DeleteFunc(slices.Clone(staff), func(id string) bool { return alerts[id] != nil })...)
	}
	slices.SortStableFunc(officers, func(a, b string) int { return r.failuresOf(a).last.Compare(r.failuresOf(b).last) })
	var failures []error
	owed := map[string]bool{}
	for _, officer := range officers {
		for _, item := range alerts[officer] {
			_, err := r.sendAlert(ctx, item, now)
			failures = append(failures, err)
		}
		if tellsOfWork && slices.Contains(staff, officer) {
			untold, err := r.tellOfficer(ctx, officer)
			for _, item := range untold {
				owed[item.key] = true
			}
			failures = append(failures, err)
		}
	}
	if err := errors.Join(failures...); err != nil || !tellsOfWork {
		return err
	}
	return errors.Join(r.dropPending(ctx, slices.DeleteFunc(r.pending, func(n pendingNotification) bool { return owed[n.name()] })), r.dropOldDeadLetters(ctx, now))
}

// tellOfficer sends an officer the items that they have not been told yet, unless they are away. It returns the items
// that have to wait for a later round.
func (r *round) tellOfficer(ctx context.Context, officer string) (untold []keyedItem, err error) {
	settings, err := settingsOf(ctx, r.Source, r.districtID, officer)
	if err != nil {
		return nil, err
	}
	now, err := r.Districts.Now(ctx)
	to := view.Recipient{Officer: officer, Email: settings.Email, Phone: settings.Phone}
	if err != nil || len(settings.Topics) == 0 || !r.plugin.reaches(to) || !r.district.Organisation().AwayUntil(officer, now).IsZero() {
		return nil, err
	}
	if isRejected, err := r.isRejected(ctx, to); isRejected || err != nil {
		return nil, err
	}
	t, _, err := kv.Get[told](ctx, r.Store, kv.Told, r.districtID, officer)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if t.Items == nil {
		t.Items = map[string]calendar.Date{}
	}
	cal := r.district.Calendar()
	today := cal.DateOf(now)
	if t.Day != today && r.wasQuiet(today) {
		t.Day, t.Sent = today, 0
	}
	isMorning := t.Day != today
	items, err := r.itemsOf(ctx, r.clientOf(officer, settings.Language), now, isMorning)
	if err != nil {
		return nil, err
	}
	untold = slices.DeleteFunc(items, func(item keyedItem) bool {
		_, isTold := t.Items[item.key]
		if isTold {
			t.Items[item.key] = today
		}
		return isTold || !slices.Contains(settings.Topics, item.Topic)
	})
	switch {
	case isMorning:
		t.Day, t.Sent = today, 0
	case len(untold) == 0 || !t.allows(untold, cal, now):
		return untold, nil
	}
	if len(untold) > 0 {
		if !r.send(ctx, r.workNotification(to, settings.Language, now, &t, untold)) {
			return untold, nil
		}
		t.add(untold, now)
	}
	maps.DeleteFunc(t.Items, func(_ string, last calendar.Date) bool { return today-last > toldDays })
	return nil, r.saveItems(ctx, r.districtID, kv.Told.JSON(officer, t))
}

func hasTopic(items []keyedItem, topics ...view.Topic) bool {
	return slices.ContainsFunc(items, func(item keyedItem) bool { return slices.Contains(topics, item.Topic) })
}

// allows reports whether the daily limits permit another notification with these items.
func (t *told) allows(items []keyedItem, cal *calendar.Calendar, now time.Time) bool {
	switch {
	case hasTopic(items, view.TopicReminder):
		return t.Sent < maxPerDay
	case !hasTopic(items, view.TopicReturned) && cal.DateOf(t.WarnedAt) == t.Day && cal.Between(t.WarnedAt, now) < dueSpacing:
		return false
	}
	return t.Sent < maxPerDay-1
}

// add records that a notification with these items was sent.
func (t *told) add(items []keyedItem, now time.Time) {
	if t.Sent++; !hasTopic(items, view.TopicReminder, view.TopicReturned, view.TopicDigest, view.TopicLate) {
		t.WarnedAt = now
	}
	for _, item := range items {
		if item.key != "" {
			t.Items[item.key] = t.Day
		}
	}
}

// workNotification composes an officer's notification. A repeated attempt has the same id, unless its items differ.
func (r *round) workNotification(to view.Recipient, lang i18n.Lang, now time.Time, t *told, items []keyedItem) view.Notification {
	w := workNotification{name: r.district.Names.Officer(to.Officer), site: r.site, now: now, calendar: r.district.Calendar()}
	sum := sha256.New()
	fmt.Fprintln(sum, to.Officer, t.Day, t.Sent)
	for _, item := range items {
		w.items = append(w.items, item.workItem)
		fmt.Fprintln(sum, item.Topic, item.Case.ID, item.key)
	}
	n := w.notification(lang)
	n.ID = fmt.Sprintf("%s_%x", r.districtID, sum.Sum(nil)[:12])
	n.To = to
	return n
}

// officerClient is a client that acts for an officer, in the language of that officer's notifications.
type officerClient struct {
	*engine.Client
	id   string
	lang i18n.Lang
}

func (r *round) clientOf(officer string, lang i18n.Lang) officerClient {
	return officerClient{r.public.As(engine.Identity{District: r.districtID, Officer: officer}).In(lang), officer, lang}
}

// itemsOf returns all items that are true for an officer now, whether or not the officer has been told. It queries with
// the officer's rights, so the items show only what the officer may see.
func (r *round) itemsOf(ctx context.Context, officer officerClient, now time.Time, isMorning bool) (items []keyedItem, err error) {
	work, err := r.casesToTell(ctx, officer, engine.Query{Mine: officer.id})
	if err != nil {
		return nil, err
	}
	for i := range work {
		c := &work[i]
		prompts, err := r.promptsIn(ctx, c, officer.id)
		if err != nil {
			return nil, err
		}
		items = append(items, prompts...)
		if c.Outcome != nil || *c.Why == view.WhyWaiting || isOthers(c) {
			continue
		}
		pending, err := r.pendingIn(ctx, c, officer)
		if err != nil {
			return nil, err
		}
		items = append(items, pending...)
		due, cal := c.DueAt(now), r.district.Calendar()
		if left := cal.Between(now, due); due.After(now) && left <= dueLead && left <= cal.Between(c.At, now) {
			items = append(items, keyedItem{workItem{Topic: view.TopicDue, Case: &c.Case}, fmt.Sprintf("%s_due_%d", c.ID, due.Unix())})
		}
		if isMorning {
			items = append(items, keyedItem{workItem: workItem{Topic: view.TopicDigest, Case: &c.Case}})
		}
	}
	if !isMorning || !r.district.Organisation().HeadsAnyUnit(officer.id) && len(r.district.Organisation().StandsInFor(officer.id, now)) == 0 {
		return items, nil
	}
	forHead, err := r.itemsOfHead(ctx, officer, now)
	return append(items, forHead...), err
}

// itemsOfHead returns the findings that go to a head, and then the late cases that no finding reports. Of those, only an
// external case is repeated every morning.
func (r *round) itemsOfHead(ctx context.Context, officer officerClient, now time.Time) (items []keyedItem, err error) {
	cases, err := r.casesToTell(ctx, officer, engine.Query{FollowUp: true, Order: view.ByDue})
	if err != nil {
		return nil, err
	}
	for i := range cases {
		c := &cases[i]
		for _, f := range c.FollowUp {
			item := workItem{Topic: view.TopicLate, Case: &c.Case, Finding: &f}
			items = append(items, keyedItem{item, c.ID + "_" + f.ID})
		}
	}
	late, err := r.casesToTell(ctx, officer, engine.Query{Open: true, Overdue: true, Order: view.ByUrgency})
	if err != nil {
		return nil, err
	}
	for i := range late {
		c := &late[i].Case
		if !r.staysLateUnder(officer.id, c, now) {
			continue
		}
		item := workItem{Topic: view.TopicLate, Case: c}
		if c.External != nil {
			items = append(items, keyedItem{workItem: item})
			continue
		}
		d, err := r.readNow(ctx, record.CaseKey(c.District, c.ID), officer.lang)
		if err != nil {
			return nil, err
		}
		if isLateWithoutFinding(d) {
			items = append(items, keyedItem{item, c.ID + "_late"})
		}
	}
	return items, nil
}

// isLateWithoutFinding reports whether a running clock of a case has expired and no finding reports the delay, as when
// an outside body or a vacancy has caused it. Nobody is blamed then, but the applicant is still waiting.
func isLateWithoutFinding(d *presenter.Case) bool {
	hasExpired := func(k casefile.Timer) bool { return k.Active && k.Expired }
	reportsDelay := func(f finding.Finding) bool { return f.Indicator == "overdue" || f.Indicator == "ping-pong" }
	return slices.ContainsFunc(d.File.Clocks, hasExpired) && !slices.ContainsFunc(d.Found(), reportsDelay)
}

// isOthers reports whether a case on an officer's work list is somebody else's to work on.
func isOthers(c *view.ListedCase) bool { return *c.Why == view.WhyAsked || *c.Why == view.WhyReturned }

// casesToTell returns the cases of a query that a notification may mention. It omits confidential cases, and external
// cases that only seem overdue because no list has been loaded since their due date. An officer who may not list cases
// gets none.
func (r *round) casesToTell(ctx context.Context, officer officerClient, q engine.Query) (cases []view.ListedCase, err error) {
	found, err := officer.Cases(ctx, q)
	if errors.Is(err, errs.ErrDenied) {
		return nil, nil
	}
	for _, c := range found.Cases {
		if c.District != r.districtID && !slices.Contains(r.district.Organisation().Continues(), c.District) {
			continue // their desk took it in, and an officer with the same id there is somebody else
		}
		if c.External != nil && c.IsLateAt(found.AsOf.At) && (!c.Overdue || c.External.Listed <= r.district.Calendar().DueDate(c.DueAt(found.AsOf.At))) {
			continue
		}
		if c.External == nil {
			p, err := r.Node.Machines.Find(ctx, c.Procedure, c.Version)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			if p.Machine.Confidential {
				continue
			}
		}
		cases = append(cases, c)
	}
	return cases, err
}

// promptsIn returns the reminders and questions that an officer has got from other leaders in a case on the officer's
// work list.
func (r *round) promptsIn(ctx context.Context, c *view.ListedCase, officer string) (items []keyedItem, err error) {
	if len(c.Prompts) == 0 {
		return nil, nil
	}
	var l txn.StoredCase
	if l.Case = new(casefile.Case); c.External == nil {
		if l, err = r.LoadCase(ctx, record.CaseKey(c.District, c.ID)); err != nil {
			return nil, err
		}
	}
	for _, p := range c.Prompts {
		isOwn := slices.ContainsFunc(l.Prompts, func(q casefile.Prompt) bool { return q.Seq == p.Seq && q.By == officer })
		if !isOwn && (p.Officer == officer || p.Kind == casefile.Reminded && !isOthers(c)) {
			items = append(items, keyedItem{workItem{Topic: view.TopicReminder, Case: &c.Case, Remark: p.Message}, fmt.Sprintf("%s_%d", c.ID, p.Seq)})
		}
	}
	return items, nil
}

// pendingIn returns the pending notifications of a case that an officer holds, unless a later entry has made it obsolete.
func (r *round) pendingIn(ctx context.Context, c *view.ListedCase, officer officerClient) (items []keyedItem, err error) {
	for _, n := range r.pending {
		if n.Case != c.ID {
			continue
		}
		d, err := r.readNow(ctx, record.CaseKey(n.log, n.Case), officer.lang)
		if err != nil {
			return nil, err
		}
		if n.Seq > int64(len(d.History.Entries)) { // the entry was lost in a restore
			continue
		}
		e := &d.History.Entries[n.Seq-1]
		item := keyedItem{workItem{Topic: n.Topic, Case: &c.Case}, n.name()}
		isTrue := !slices.ContainsFunc(d.History.Entries[n.Seq:], func(later history.Entry) bool {
			isTheirs := later.Actor == officer.id && later.Kind != casefile.TakenBack
			return isTheirs || later.Kind.ChangesState() || later.Kind == casefile.Forwarded
		})
		if n.Topic == view.TopicReturned {
			isTrue = isTrue && e.Route.IsDetour() && e.Actor != officer.id
			if e.ByOfficer() {
				item.Remark = i18n.T("sent back by %s", d.OfficerAt(e.Actor, e.At)).In(officer.lang)
			}
		} else {
			isTrue = isTrue && e.Kind == casefile.Warned && !e.Refuted && !c.IsLateAt(d.Now) && isDueInForce(d.File, e.Deadline.Due)
		}
		if isTrue {
			items = append(items, item)
		}
	}
	return items, nil
}

// isDueInForce reports whether a running timer of a case still has this due date.
func isDueInForce(c *casefile.Case, due time.Time) bool {
	isIt := func(t casefile.Timer) bool { return t.Active && t.Due.Equal(due) }
	return isIt(c.Visit) || slices.ContainsFunc(c.Clocks, isIt)
}

// readNow reads a case with its journal and with everything that has fallen due, but without personal values.
func (nf *notifier) readNow(ctx context.Context, k store.Key, lang i18n.Lang) (*presenter.Case, error) {
	ctx, q, err := core.Begin(ctx, nf.Operator().In(lang), core.CaseQuery)
	if err != nil {
		return nil, err
	}
	return q.Read.Case(ctx, k)
}

// staysLateUnder reports whether a case has been overdue for so long that an officer must be told of it, as a head or
// as a head's substitute.
func (r *round) staysLateUnder(officer string, c *view.Case, now time.Time) bool {
	org, cal := r.district.Organisation(), r.district.Calendar()
	if c.Holder == nil || !c.IsLateAt(now) {
		return false
	}
	unit := c.Holder.Unit
	days, _ := cal.OpenDays(c.DueAt(now).Add(-calendar.Tick), now) // beyond the calendar nothing is late
	return slices.ContainsFunc(append(org.StandsInFor(officer, now), officer), func(head string) bool {
		return days >= 1 && org.IsInCharge(head, unit, now) || days >= escalationDays && org.Oversees(head, unit)
	})
}
