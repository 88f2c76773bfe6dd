package charges

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// licenceAtRoads has the roads office do the step that the tax office does in licence.
var licenceAtRoads = edited(licence,
	"waits_for: agency\n    agency: tax office",
	"at: roads\n    steps: {assess: {owner: roads, duty: Assess, within: 24 working hours}}")

// withoutRoads is the ward's file with the roads office unbound.
var withoutRoads = edited(wardFile, ", roads: [roads]}\n", "}\n")

func TestDelayOfStepsAtOfficeIsChargedToThatOffice(t *testing.T) {
	t.Run("through its request", func(t *testing.T) {
		w := newWard(t, licenceAtRoads, wardFile)
		w.play(reachesBinh + `
			14 binh refer
			94 minh assess in=tax
			95`)
		w.want(`
			check 4/8
			examine 10/32
			tax 80: roads 56
			sign 1/16
			late 7: roads 56 (100%)`)
	})

	t.Run("by its title, if the desk acts for it", func(t *testing.T) {
		w := newWard(t, licenceAtRoads, withoutRoads)
		w.play(reachesBinh + `
			14 binh refer
			94 binh assessed
			95`)
		w.want(`
			check 4/8
			examine 10/32
			tax 80/24: Roads office 56
			sign 1/16
			late 7: Roads office 56 (100%)`)
	})
}

// The first step is allowed 16 hours. It has taken 30, and is back in a new turn when the request gets more time.
func TestExtendingChildRequestDeadlineDoesNotReduceOverrunAlreadyAccruedByItsStep(t *testing.T) {
	twoSteps := edited(licenceAtRoads, "duty: Assess, within: 24 working hours}",
		"duty: Assess, within: 16 working hours}, approve: {owner: signer, duty: Approve, within: 8 working hours}")
	w := newWard(t, twoSteps, wardFile)
	w.play(reachesBinh + `
		14 binh refer
		44 minh assess in=tax
		45 chair send_back in=tax reason
		46 binh request.extend request=tax due=2026-03-13 reason
		50`)

	first := attribution.Of(w.history()).Requests[0].Breakdown.Rows[0]
	if first.Used != 35*time.Hour || first.Overrun != 14*time.Hour {
		t.Errorf("the step has used %v, with an overrun of %v; want 35h and 14h", first.Used, first.Overrun)
	}
}

func TestOverrunAfterRecallingRequestFromOtherOfficeIsChargedToRequestingOfficer(t *testing.T) {
	const recalled = reachesBinh + `
		14 binh refer
		15 an assign officer=binh
		15 an request.recall request=tax reason`

	t.Run("with what is left of the limit", func(t *testing.T) {
		w := newWard(t, licenceAtRoads, wardFile)
		w.play(recalled + `
			94 binh assessed
			95`)
		w.want(`
			check 4/8
			examine 10/32
			tax 1
			tax 79/23: binh 56
			sign 1/16
			late 7: binh 56 (100%)`)
	})

	t.Run("also after the desk has taken its move back", func(t *testing.T) {
		w := newWard(t, licenceAtRoads, wardFile)
		w.play(recalled + `
			20 binh assessed
			20 binh take_back
			50`)
		w.want(`
			check 4/8
			examine 10/32
			tax 1
			tax 35/23: binh 12`)
	})

	t.Run("until the office is asked again", func(t *testing.T) {
		w := newWard(t, licenceAtRoads, wardFile)
		w.play(recalled + `
			45 an request.ask request=tax reason
			50 an request.recall request=tax reason
			52`)
		w.want(`
			check 4/8
			examine 10/32
			tax 6
			tax 30/23: binh 7
			tax 2/0: binh 2`)
	})
}

func TestOfficeConsultedTwiceGetsOneCombinedShareOfDelay(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(consults + `
		54 an request.ask request=roads reason
		94 minh agree in=roads
		95`)
	w.want(`
		check 4/8
		examine 10/32
		opinions 80: roads 8, roads 8
		sign 1/16
		late 7: roads 16 (100%)`)
}

func TestLateOpinionRecordedOnBehalfOfOutsideOfficeIsChargedToThatOffice(t *testing.T) {
	w := newWard(t, licence, withoutRoads)
	w.play(consults + `
		94 binh agree in=roads
		95`)
	w.want(`
		check 4/8
		examine 10/32
		opinions 80: Roads office 56
		sign 1/16
		late 7: Roads office 56 (100%)`)
}
