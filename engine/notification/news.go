package notification

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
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
func (nf *notifier) noteNews(ctx context.Context, d node.Delivery) error {
	entry, err := record.DecodeEntry(d.Record)
	if err != nil {
		return err
	}
	l, err := nf.LoadCase(ctx, store.Key{District: d.District, Case: d.Case})
	if err != nil || l.Machine.Confidential {
		return err
	}
	var items []store.Item
	for _, topic := range topicsOf(&entry, l.Machine) {
		if hasAddress(l.Case) || slices.Contains(view.OfficerTopics, topic) {
			n := news{Case: l.ID, Seq: entry.Seq, At: entry.At, Topic: topic, Position: d.Position}
			items = append(items, kv.News.JSON(n.name(), n))
		}
	}
	if len(items) > 0 {
		err = kv.Write(ctx, nf.Store, d.District, items...)
	}
	if len(items) > 0 || isPrompt(&entry) {
		district, _, _ := nf.LineageOf(ctx, d.District) // else its next round comes by itself
		nf.rounds.Delete(district)
	}
	return tenant.Wrap(err)
}

// readNews reads the news of the ward, in the order of cases and entries. An officer's news that is later than now
// waits: its entry comes from an engine whose clock is ahead, and no query sees it yet.
func (r *round) readNews(ctx context.Context, now time.Time) error {
	logs, err := r.Logs(ctx, r.districtID)
	for _, log := range logs {
		notes, err := kv.All[news](ctx, r.Store, kv.News, log)
		if err != nil {
			return tenant.Wrap(err)
		}
		if len(notes) == 0 {
			continue
		}
		handled, err := r.Node.Handled(ctx, subscriptionName, log)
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
func (r *round) dropNews(ctx context.Context, all []news, sent ...store.Item) error {
	byLog := map[string][]store.Item{}
	if len(sent) > 0 {
		byLog[all[0].log] = sent
	}
	for _, n := range all {
		byLog[n.log] = append(byLog[n.log], kv.News.Deletion(n.name()))
	}
	for log, items := range byLog {
		if err := r.saveItems(ctx, log, items...); err != nil {
			return err
		}
	}
	return nil
}
