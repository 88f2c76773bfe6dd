package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/backoff"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// No notice is queued. A subscription notes the entries that may be news. A round then looks at one ward as
// it is, writes what is still true and not told yet, and sends it. So nothing that was waiting for office
// hours or for a mail server can be out of date, and no address is copied. The one exception is an alert.

// Notices has an engine tell people, while it runs and only in their ward's working hours:
//
//   - An officer gets a digest each morning, and at once a leader's reminder, work that came back, and a
//     limit that is about to pass. A head's digest has what stays late. Nobody gets more than five
//     notices a day, and each chooses with [Client.SetNoticeSettings].
//   - An applicant whose value [procedure.Phone] has an e-mail address or a telephone number hears of a
//     supplement request, a new date and the result, once the move can no longer be taken back.
//
// At any hour, and whatever they have chosen, an officer is told when this engine issues an invitation that can
// replace their password, or changes their login or e-mail address. That goes to the address they had before.
// They are also told when an administrator names a substitute for them, or takes a role or a head's powers in their unit.
//
// A notice is true when it is sent. One that fails is tried again for as long as it stays true, an
// applicant's for up to 30 days. After a crash one may come twice, with the same ID. Confidential cases
// are in none.
type Notices struct {
	// Mail, if set, gets the notices of those who have an e-mail address. Gateway, if set, gets all others,
	// and those of officers who gave a telephone number.
	Mail, Gateway NoticeSender
	// URL is the address at which people open the pages. Without it a notice has no links.
	URL string
	// IsInternal says that only officers can open URL. An applicant's notice then has no link.
	IsInternal bool
}

// NoticeSender sends notices. Packages adapters/mail and adapters/httppost have one each.
type NoticeSender interface {
	// SendNotice makes one attempt. Its error is logged, so it must not name the recipient.
	SendNotice(context.Context, view.Notice) error
}

func (n *Notices) isOn() bool { return n.Mail != nil || n.Gateway != nil }

// senderTo returns the sender that reaches a recipient, or nil.
func (n *Notices) senderTo(to view.Recipient) NoticeSender {
	prefersGateway := to.Officer != "" && to.Phone != "" && n.Gateway != nil
	if n.Mail != nil && to.Email != "" && !prefersGateway {
		return n.Mail
	}
	return n.Gateway
}

const (
	// noticeSubscription is a name that [Engine.On] does not accept.
	noticeSubscription = "engine:notices"
	// roundInterval is the longest time between two rounds of a ward in working hours.
	roundInterval = 5 * time.Minute
	// A notice that has failed waits firstResend, and twice as long each time up to lastResend.
	firstResend = 15 * time.Second
	lastResend  = 15 * time.Minute
	// maxRounds is how many wards have their round at a time.
	maxRounds = 8
)

// news is an entry that somebody may have to hear of. Its note is in the log of its case.
type news struct {
	Case  string
	Seq   int64
	At    time.Time
	Topic view.Topic
	// Position is that of the entry in the log.
	Position int64

	log string
	// mayRecur is set while a crash would have the entry handled, and its news noted, once more.
	mayRecur bool
}

func (n *news) name() string { return fmt.Sprintf("%s_%d_%s", n.Case, n.Seq, n.Topic) }

// subscribeNotices begins to note news and adds the job that sends it, if the engine sends notices.
func (e *Engine) subscribeNotices(ctx context.Context) error {
	if !e.config.Notices.isOn() {
		return nil
	}
	if err := e.node.BeginSubscription(ctx, noticeSubscription); err != nil {
		return tenant.Wrap(err)
	}
	e.roundSlots = make(chan struct{}, maxRounds)
	e.node.AddJob(node.Job{Name: "notices", Do: e.holdRounds, MaxCalls: maxRounds})
	return e.subscribe(&node.Subscription{Name: noticeSubscription, Wants: mayBeNews, Handle: func(ctx context.Context, d node.Delivery) error {
		return e.callHandler(ctx, noticeSubscription, d, func(ctx context.Context) error { return e.noteNews(ctx, d) })
	}})
}

func mayBeNews(e *casefile.Entry) bool {
	return e.Kind == casefile.Moved || isPrompt(e) || len(topicsOf(e, nil)) > 0
}

func isPrompt(e *casefile.Entry) bool {
	return e.Kind == casefile.Reminded || e.Kind == casefile.Asked || e.Kind == casefile.AnswerReturned
}

// topicsOf returns what an entry may be news of. Without the machine it misses a return within a unit.
func topicsOf(e *casefile.Entry, m *procedure.Machine) (topics []view.Topic) {
	add := func(topic view.Topic, applies bool) {
		if applies {
			topics = append(topics, topic)
		}
	}
	add(view.TopicReturned, e.Handover.ReturnNumber > 0 && e.Kind != casefile.RefusedByPolicy || m != nil && e.Kind == casefile.Moved && maySendBack(m, e.Event))
	add(view.TopicDue, e.Kind == casefile.Warned && e.Deadline.Class == casefile.AdvanceWarning)
	add(view.TopicSupplement, len(e.Lacks) > 0 || slices.Contains(e.Issued, procedure.SupplementRequest))
	add(view.TopicNewDate, e.Kind != casefile.Opened && slices.ContainsFunc(e.TimerChanges, func(t casefile.TimerChange) bool {
		return t.Timer != procedure.VisitClock && t.Kind != casefile.TimerStop && t.Kind != casefile.TimerPause
	}))
	add(view.TopicResult, e.Kind == casefile.Moved && (e.Outcome != "" || e.Wait == procedure.WaitsForApplicant))
	return topics
}

func maySendBack(m *procedure.Machine, event string) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		mv := s.Move(event)
		return mv != nil && slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return b.SendsBack })
	})
}

// noteNews stores the news of an entry, and asks for a round. A leader's prompt needs no note, because
// the work list has it.
func (e *Engine) noteNews(ctx context.Context, d node.Delivery) error {
	entry, err := record.DecodeEntry(d.Record)
	if err != nil {
		return err
	}
	l, err := e.loadCase(ctx, store.Key{District: d.District, Case: d.Case})
	if err != nil || l.Machine.Confidential {
		return err
	}
	var notes []store.Note
	for _, topic := range topicsOf(&entry, l.Machine) {
		if hasAddress(l.Case) || slices.Contains(view.OfficerTopics, topic) {
			n := news{Case: l.ID, Seq: entry.Seq, At: entry.At, Topic: topic, Position: d.Position}
			notes = append(notes, kv.News.JSON(n.name(), n))
		}
	}
	if len(notes) > 0 {
		err = kv.Write(ctx, e.store, d.District, notes...)
	}
	if len(notes) > 0 || isPrompt(&entry) {
		ward, _, _ := e.registry.WardOf(ctx, d.District) // else its next round comes by itself
		e.rounds.Delete(ward)
	}
	return tenant.Wrap(err)
}

// noticeSchedule is when this engine does what for notices. Losing it only makes that earlier.
type noticeSchedule struct {
	rounds  sync.Map // *time.Time of the next round, by district; without one it is due
	quietAt sync.Map // the time.Time at which a round was last left out, by district
	resends sync.Map // resend by district and recipient

	roundSlots    chan struct{} // a semaphore of maxRounds slots
	failedNotices atomic.Int64
}

// resend is when a notice that has failed is tried again, and how often it has failed in a row.
type resend struct {
	at       time.Time
	failures int
}

// holdRounds is the job that holds the rounds that are due. There are none while the clock is in doubt. On a
// virtual clock they are held one after the other, so that a scenario runs the same way every time.
func (e *Engine) holdRounds(ctx context.Context) (again bool, err error) {
	now, err := e.node.Now(ctx)
	if err != nil {
		return false, nil // the node reports a failing clock
	}
	names, err := e.node.Directory.Names(ctx)
	running := new(now.Add(roundInterval))
	due := slices.DeleteFunc(names, func(district string) bool {
		next, ok := e.rounds.Load(district)
		return ok && next.(*time.Time).After(now)
	})
	for _, district := range due {
		e.rounds.Store(district, running)
	}
	quiet := e.quietAmong(ctx, due)
	var rounds sync.WaitGroup
	errs := make([]error, len(due))
	for i, district := range due {
		if quiet[district] {
			e.quietAt.Store(district, now)
			continue
		}
		e.roundSlots <- struct{}{}
		rounds.Go(func() {
			defer func() { <-e.roundSlots }()
			r := &round{Engine: e, ward: district, next: *running}
			if err := r.hold(ctx); err != nil {
				r.next, errs[i] = now.Add(time.Minute), fmt.Errorf("%s: %w", district, err)
			}
			e.rounds.CompareAndSwap(district, running, &r.next) // unless news has come meanwhile
		})
		if e.registry.IsVirtual {
			rounds.Wait()
		}
	}
	rounds.Wait()
	return false, errors.Join(tenant.Wrap(err), errors.Join(errs...))
}

// quietAmong returns those of many districts that can have nothing to tell, so that their registers need not be
// read: they are no ward, or have no entry, list or alert. In doubt a district is not quiet.
func (e *Engine) quietAmong(ctx context.Context, districts []string) map[string]bool {
	if len(districts) <= node.FewDistricts {
		return nil
	}
	logs, _ := e.node.Logs(ctx, districts...)
	outlines, _ := e.node.Outlines(ctx, logs)
	quiet, isEmpty := map[string]bool{}, map[string]bool{}
	for _, d := range logs {
		isEmpty[d.Name] = d.Log == 0
	}
	for _, o := range outlines {
		if o.ContinuedBy != "" || o.HasLeft || isEmpty[o.District] && !o.HasLists && len(o.Continues) == 0 {
			quiet[o.District] = true
		}
	}
	if len(quiet) == 0 {
		return nil
	}
	alerts, err := e.registry.Items(ctx, kv.Alert, "")
	if err != nil {
		return nil
	}
	for _, note := range alerts {
		delete(quiet, note.District)
	}
	return quiet
}

// wasQuiet reports whether the ward had nothing to tell at some time since it opened on a day. Its officers
// then needed no morning notice.
func (r *round) wasQuiet(today calendar.Date) bool {
	at, ok := r.quietAt.Load(r.ward)
	cal := r.district.Calendar()
	return ok && !at.(time.Time).Before(cal.NextOpen(cal.Midnight(today)))
}

// round sends the notices of one ward.
type round struct {
	*Engine
	ward     string
	district *describe.District
	site     string
	news     []news
	next     time.Time // when the ward needs another
}

// hold does the round, unless another engine is at it. A district that is closed, or that another continues,
// sends only alerts.
func (r *round) hold(ctx context.Context) error {
	ctx, q, err := r.Operator().begin(ctx)
	if err == nil {
		r.district, err = q.District(ctx, r.ward)
	}
	if errors.Is(err, ErrNotFound) || err == nil && r.district.Register.HasLeft() {
		return nil
	}
	if err != nil {
		return err
	}
	now, isOpen, err := r.clock(ctx)
	if err != nil {
		return err
	}
	alertErr := r.sendAlerts(ctx, now)
	if !isOpen || r.district.Organisation().ContinuedBy() != "" {
		return alertErr
	}
	r.site = strings.TrimSuffix(r.config.Notices.URL, "/")
	isDone, err := r.node.Exclusively(ctx, r.ward, "notices", func(ctx context.Context) error {
		if err := r.readNews(ctx, now); err != nil {
			return err
		}
		return errors.Join(r.tellOfficers(ctx), r.tellApplicants(ctx))
	})
	if !isDone {
		r.comeBack(now.Add(r.config.Lease))
	}
	return errors.Join(alertErr, tenant.Wrap(err))
}

// clock returns the time, and whether the ward is open. If it is not, the next round is when it opens.
func (r *round) clock(ctx context.Context) (now time.Time, isOpen bool, err error) {
	if now, err = r.node.Now(ctx); err != nil {
		return now, false, tenant.Wrap(err)
	}
	cal := r.district.Calendar()
	if opens := cal.NextOpen(now); opens.After(now) {
		r.comeBack(opens)
	}
	return now, cal.Between(now, now.Add(calendar.Tick)) > 0, nil
}

// comeBack asks for another round by an instant.
func (r *round) comeBack(at time.Time) {
	if at.Before(r.next) {
		r.next = at
	}
}

// readNews reads the news of the ward, in the order of cases and entries. An officer's news that is later than now
// waits: its entry comes from an engine whose clock is ahead, and no query sees it yet.
func (r *round) readNews(ctx context.Context, now time.Time) error {
	logs, err := r.registry.Logs(ctx, r.ward)
	for _, log := range logs {
		notes, err := kv.All[news](ctx, r.store, kv.News, log)
		if err != nil {
			return tenant.Wrap(err)
		}
		if len(notes) == 0 {
			continue
		}
		handled, err := r.node.Handled(ctx, noticeSubscription, log)
		if err != nil {
			return tenant.Wrap(err)
		}
		for _, note := range notes {
			n := note.Value
			if n.At.After(now) && slices.Contains(view.OfficerTopics, n.Topic) {
				r.comeBack(n.At)
				continue
			}
			n.log, n.mayRecur = log, n.Position > handled
			r.news = append(r.news, n)
		}
	}
	slices.SortFunc(r.news, func(a, b news) int { return cmp.Or(strings.Compare(a.Case, b.Case), cmp.Compare(a.Seq, b.Seq)) })
	return err
}

// dropNews removes news that is told or no longer true. The notes of what was sent go to the log of the first.
func (r *round) dropNews(ctx context.Context, all []news, sent ...store.Note) error {
	byLog := map[string][]store.Note{}
	if len(sent) > 0 {
		byLog[all[0].log] = sent
	}
	for _, n := range all {
		byLog[n.log] = append(byLog[n.log], kv.News.Deletion(n.name()))
	}
	for log, notes := range byLog {
		if err := r.saveNotes(ctx, log, notes...); err != nil {
			return err
		}
	}
	return nil
}

// saveNotes stores what the round has done, even if the engine is stopping. Otherwise a notice would come again.
func (r *round) saveNotes(ctx context.Context, district string, notes ...store.Note) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.config.Lease)
	defer cancel()
	return tenant.Wrap(kv.Write(ctx, r.store, district, notes...))
}

// send sends a notice unless the ward has closed or the last one to its recipient has just failed, and
// reports whether it was accepted. recipient is an officer's id or a case's.
func (r *round) send(ctx context.Context, recipient string, n view.Notice) bool {
	now, isOpen, _ := r.clock(ctx) // a clock that fails is not open
	return isOpen && r.attempt(ctx, recipient, n, now)
}

// attempt is send at any hour.
func (r *round) attempt(ctx context.Context, recipient string, n view.Notice, now time.Time) bool {
	key := r.ward + " " + recipient
	stored, _ := r.resends.Load(key)
	last, _ := stored.(resend)
	if last.at.After(now) {
		r.comeBack(last.at)
		return false
	}
	n.District, n.Sender = r.ward, r.district.Names.District.In(n.Language)
	limited, cancel := context.WithTimeout(ctx, r.config.HandlerTimeout)
	defer cancel()
	err := r.config.Notices.senderTo(n.To).SendNotice(limited, n)
	if err == nil {
		r.resends.Delete(key)
		return true
	}
	last.failures++
	last.at = now.Add(backoff.Delay(firstResend, lastResend, last.failures))
	r.resends.Store(key, last)
	r.comeBack(last.at)
	r.failedNotices.Add(1)
	r.config.Log.WarnContext(ctx, "a notice was not sent, and will be tried again", "district", r.ward, "for", recipient, "error", err)
	return false
}
