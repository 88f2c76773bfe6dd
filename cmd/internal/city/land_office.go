package city

import (
	"math"

	"github.com/motcua/motcua/engine"
)

// In the demos, one ward (landWard) runs a procedure (landProcedure) in which the provincial land office does some of
// the steps.
const (
	landOffice    = "van-phong-dat-dai"
	landWard      = "phuong-xuan-huong"
	landProcedure = "parcel-split"
)

// landTransition is one scripted transition of the demo case that goes back and forth between a ward and the land
// office.
type landTransition struct {
	storyTransition
	// officer is the land office's officer who makes the transition, in the child case that the ward has sent there. It
	// is "" if the ward makes the transition.
	officer string
}

// The script of a demo case in which a man applies to divide his parcel of land. The land office returns the case to
// the ward three times, twice after its time limit has expired. Each time, the ward sends it back within hours.
//
// The three numbers of each entry give its time: working days before Config.StoryAt, hour and minute. The last value of
// a transition names the land office's officer, or is "" if the ward acts.
var (
	landOpening     = storyTransition{9, 8, 30, "", map[string]any{"owner_name": "Lê Văn Bình"}}
	landTransitions = []landTransition{
		{storyTransition{9, 14, 0, "send", nil}, ""},
		{storyTransition{8, 10, 0, "return_case", because(
			"Đề nghị phường rà soát lại hồ sơ", "The ward should look over the file again",
		)}, "tuyet"},
		{storyTransition{8, 15, 0, "send", nil}, ""},
		{storyTransition{5, 8, 30, "appraise", nil}, "tuyet"},
		{storyTransition{5, 11, 0, "return_case", because(
			"Phường khẳng định lại nội dung đã xác nhận", "The ward should confirm what it has already certified",
		)}, "khoi"},
		{storyTransition{5, 15, 0, "send", nil}, ""},
		{storyTransition{2, 9, 30, "return_case", because(
			"Đề nghị phường nghiên cứu thêm", "The ward should give the matter further thought",
		)}, "tuyet"},
		{storyTransition{2, 15, 30, "send", nil}, ""},
	}
)

// scheduleLandCase schedules a scripted demo case that goes back and forth between a ward and the provincial land
// office. It does nothing if the city lacks the land procedure, or if the case would have to begin before Start.
//
// The case stays at the land office after the last scripted transition, because the simulation's routine work does not
// cover steps that another office performs.
func (c *City) scheduleLandCase() {
	at := site{c.findDistrict(landWard), c.models[landProcedure]}
	if at.model == nil || landOpening.timeIn(at.district).Before(Start) {
		return
	}

	c.rng = newRand(c.Seed, math.MaxUint64-1) // use a separate random stream, so that the other cases are not affected
	c.schedule(landOpening.timeIn(at.district), func() {
		id := c.openLandCase(at)
		if id == "" {
			return
		}
		for _, transition := range landTransitions {
			c.schedule(transition.timeIn(at.district), func() { c.err = c.playLandTransition(at, id, transition) })
		}
	})
}

// openLandCase opens the demo's scripted land case at the ward's front desk, and returns the case's ID. It returns ""
// if no officer is available, if the engine refuses, or if an error occurs. An error is stored in c.err.
func (c *City) openLandCase(at site) string {
	clerks := at.receptionists()
	if len(clerks) == 0 {
		return ""
	}

	opening := engine.Opening{Procedure: landProcedure, Applicant: landOpening.ownerName()}
	opening.Actor, opening.For = at.actorFor(clerks[0], c.now)
	opening.At = c.now
	opening.Input = landOpening.values

	result, _, err := c.send(func() (engine.Result, error) { return at.client.OpenCase(c.ctx, opening) })
	c.err = err
	return result.Case
}

// playLandTransition makes one scripted transition of the demo case that goes back and forth between a ward and the
// land office. Pass the ID of the ward's case. The land office works on a child of that case, so its transitions are
// sent to the child.
//
// A transition that has become impossible, for example after a change to the ward's staff, is silently skipped.
func (c *City) playLandTransition(ward site, id string, transition landTransition) error {
	current, err := ward.client.Case(c.ctx, id)
	if err != nil {
		return err
	}
	assignee := current.Assignee
	if assignee == nil { // the case has ended, perhaps because a visitor of the demo ended it
		return nil
	}

	client := ward.client
	cmd := engine.Command{Event: transition.event, Actor: transition.officer, At: c.now}
	cmd.Input = c.inLanguage(transition.values)
	officers := ward.availableOfficers(assignee.Unit, assignee.Role)
	hasRequest := assignee.Office != nil && assignee.Office.Request != nil

	switch {
	// The land office works on a child case in its own district.
	case transition.officer != "" && hasRequest:
		client = c.Engine.Operator().InDistrict(landOffice)
		id = *assignee.Office.Request
	// Use the last officer, because the sample ward lists a unit's head first, and this is not a head's work.
	case transition.officer == "" && len(officers) > 0:
		cmd.Actor, cmd.For = ward.actorFor(officers[len(officers)-1], c.now)
	default: // the land office has no open child case, or no officer of the ward is available
		return nil
	}

	// Ignore a refusal, so that the script continues with its next transition.
	_, _, err = c.send(func() (engine.Result, error) { return client.Do(c.ctx, id, cmd) })
	if err != nil {
		return err
	}
	return c.sweep() // deliver the request to the land office, or its answer to the ward
}
