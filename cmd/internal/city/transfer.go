package city

import (
	"context"
	"maps"
	"math"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// A man asks for a copy of his birth record. Each commune says that another keeps the book, and by the evening he is
// back where he began.
var (
	errandOpening     = storyTransition{1, 8, 30, "", map[string]any{"requester": errandApplicant, "event": "birth"}}
	errandTransitions = []storyTransition{
		{1, 10, 15, engine.Transfer, transferTo("xa-ben-do", "Nơi đăng ký khai sinh trước đây thuộc xã Bến Đò")},
		{1, 14, 5, engine.Transfer, transferTo("xa-dong-lua", "Sổ hộ tịch cũ đã bàn giao cho xã Đồng Lúa")},
		{1, 16, 20, engine.Transfer, transferTo(errandHome, "Đề nghị nơi công dân cư trú giải quyết")},
	}
)

const (
	errandApplicant = "Đinh Văn Tư"
	errandProcedure = "civil-status-extract"
	errandHome      = "xa-song-xanh"
)

func transferTo(district, reason string) map[string]any {
	return map[string]any{engine.KeyDistrict: district, engine.KeyReason: reason}
}

// scheduleErrand schedules the case that is sent from commune to commune, if the city has them all. It has no process,
// and so stays at the last desk.
func (c *City) scheduleErrand() {
	if c.findDistrict("xa-dong-lua") == nil { // a smaller demo lacks this one first
		return
	}
	home := site{c.findDistrict(errandHome), c.models[errandProcedure]}
	current := journal.CaseRef{District: errandHome}

	c.rng = newRand(c.Seed, math.MaxUint64-2) // a stream of its own, so that the other cases stay as they are
	c.schedule(errandOpening.timeIn(home.district), func() {
		opening := engine.Opening{Procedure: home.Name, Applicant: errandApplicant}
		opening.Command = engine.Command{Actor: home.receptionists()[0], At: c.now}
		c.fillCommand(&opening.Command, home, home.Open, "")
		maps.Copy(opening.Input, errandOpening.values)

		result, _, err := c.send(func() (engine.Result, error) { return home.client.OpenCase(c.ctx, opening) })
		current.Case = result.Case
		c.err = err
	})
	for _, transition := range errandTransitions {
		c.schedule(transition.timeIn(home.district), func() { current, c.err = c.transfer(current, transition) })
	}
}

// transfer makes a scripted transfer, and returns the successor once it is opened.
func (c *City) transfer(from journal.CaseRef, transition storyTransition) (journal.CaseRef, error) {
	at := site{c.findDistrict(from.District), c.models[errandProcedure]}
	cmd := engine.Command{Event: transition.event, Actor: at.receptionists()[0], At: c.now, Input: transition.values}
	result, err := at.client.Do(c.ctx, from.Case, cmd)
	if err != nil {
		return from, err
	}
	c.stats.Accepted++

	entry, err := c.entryOf(result)
	if err != nil {
		return from, err
	}
	return entry.TransferredTo, c.sweep()
}

// followFirstTransfer returns the case that continues the first transferred one of errandProcedure, or nil.
func followFirstTransfer(ctx context.Context, client *engine.Client) (*view.CaseDetail, error) {
	list, err := client.Cases(ctx, view.Query{Procedure: errandProcedure, Outcome: string(procedure.Transferred)})
	if err != nil {
		return nil, err
	}
	if len(list.Cases) == 0 {
		return nil, nil
	}

	for number := list.Cases[0].Number; ; {
		detail, err := client.Case(ctx, number)
		if err != nil {
			return nil, err
		}
		if detail.TransferredTo == nil || detail.TransferredTo.Number == "" {
			return &detail, nil
		}
		number = detail.TransferredTo.Number
	}
}
