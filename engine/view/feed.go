package view

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// FeedEvent is an entry in the log of a district. It has no reasons or notes.
type FeedEvent struct {
	Position  int64  `json:"position"` // in the log; a client resumes after it
	District  string `json:"district"`
	Case      string `json:"case"`
	Number    string `json:"number"`
	Procedure string `json:"procedure"`
	Title     string `json:"title"` // of the procedure
	Entry     Entry  `json:"entry"`
}

// ShowFeedEvents returns at most limit events of a district's log that follow the position
// after.
func ShowFeedEvents(ctx context.Context, eng *engine.Engine, lang i18n.Lang, district string, after int64, limit int) ([]FeedEvent, error) {
	var events []FeedEvent
	cases, names := map[string]engine.Case{}, map[string]Names{}
	for l, err := range eng.Feed(ctx, district, after) {
		if err != nil {
			return events, err
		}
		c, known := cases[l.Case]
		if !known {
			if c, err = eng.Case(ctx, district, l.Case); err != nil {
				return events, err
			}
			cases[l.Case] = c
		}
		n, known := names[c.Identity]
		if !known {
			if n, err = FetchNames(ctx, eng, &c); err != nil {
				return events, err
			}
			names[c.Identity] = n
		}
		events = append(events, FeedEvent{
			Position: l.Position, District: district, Case: c.ID, Number: c.Number, Procedure: c.Procedure,
			Title: c.Title.In(lang), Entry: newEntry(&l.Entry, n.forCase(&c), lang),
		})
		if len(events) == limit {
			break
		}
	}
	return events, nil
}

// Text returns one line: position, time, case number and description.
func (e FeedEvent) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%6d  %s  %s  %s", e.Position, formatTime(e.Entry.At, calendar.Vietnam), e.Number, e.Entry.Message)
	return p.String()
}
