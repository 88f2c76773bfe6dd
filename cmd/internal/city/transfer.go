package city

import (
	"context"
	"maps"
	"math"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// The script of the demo's example of buck-passing between districts. A man asks for a copy of his birth record. Each
// commune transfers his case to another, and by the evening it is back where it began.
var (
	errandOpening     = storyTransition{1, 8, 30, "", map[string]any{"requester": errandApplicant, "event": "birth"}}
	errandTransitions = []storyTransition{
		{1, 10, 15, engine.Transfer, transferTo("xa-ben-do",
			"Nơi đăng ký khai sinh trước đây thuộc xã Bến Đò", "The birth was registered in what is now Ben Do commune",
		)},
		{1, 14, 5, engine.Transfer, transferTo("xa-dong-lua",
			"Sổ hộ tịch cũ đã bàn giao cho xã Đồng Lúa", "The old civil register was handed to Dong Lua commune",
		)},
		{1, 16, 20, engine.Transfer, transferTo(errandHome,
			"Đề nghị nơi công dân cư trú giải quyết", "The applicant's place of residence should deal with this",
		)},
	}
)

const (
	errandApplicant = "Đinh Văn Tư"
	errandProcedure = "civil-status-extract"
	errandHome      = "xa-song-xanh"
)

func transferTo(district, reasonVI, reasonEN string) map[string]any {
	return map[string]any{engine.KeyDistrict: district, engine.KeyReason: i18n.Text{VI: reasonVI, EN: reasonEN}}
}

// scheduleErrand schedules the demo's scripted case that three communes transfer to each other in a circle. It does
// nothing in a demo that lacks those communes. No simulated officer works on the case afterwards, so it stays where the
// last transfer leaves it.
func (c *City) scheduleErrand() {
	if c.findDistrict("xa-dong-lua") == nil { // checking one is enough, because a smaller demo drops this commune first
		return
	}
	home := site{c.findDistrict(errandHome), c.models[errandProcedure]}
	current := journal.CaseRef{District: errandHome}

	c.rng = newRand(c.Seed, math.MaxUint64-2) // a separate random stream, so that adding this case changes no other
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

// transfer sends a scripted command that transfers a case to another district. It then runs the engine's background
// work, which opens the new case in that district, and returns a reference to the new case.
func (c *City) transfer(from journal.CaseRef, transition storyTransition) (journal.CaseRef, error) {
	at := site{c.findDistrict(from.District), c.models[errandProcedure]}
	cmd := engine.Command{Event: transition.event, Actor: at.receptionists()[0], At: c.now}
	cmd.Input = c.inLanguage(transition.values)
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

// followFirstTransfer finds the demo's example of a case that was passed between districts. It takes the first
// transferred case of errandProcedure, follows all its transfers, and returns the last case in the chain. It returns
// nil if no such case has been transferred.
func followFirstTransfer(ctx context.Context, client *engine.Client) (*view.CaseDetail, error) {
	list, err := client.Cases(ctx, view.Query{Procedure: errandProcedure, Outcome: view.OutcomeTransferred})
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
