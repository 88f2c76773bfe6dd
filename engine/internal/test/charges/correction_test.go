package charges

import (
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// The ward adopted the procedure at hour 0.
func TestDataEntryDelayIsChargedToFrontDeskExceptTimeBeforeProcedureWasAdopted(t *testing.T) {
	t.Run("received before the adoption", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(`
			2 em open
			2 em correction.received_earlier stated=-78 reason
			5 em pass unit=land
			15`)
		w.want(`
			backlog 80/0: backlog 80
			check 3/8
			examine 10/32
			late 5: backlog 80 (100%)`)
	})

	t.Run("corrected to a still earlier day", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(`
			2 em open
			2 em correction.received_earlier stated=-70 reason
			5 em pass unit=land
			6 em correction.received_earlier stated=-78 reason
			7 head correction.confirm
			15`)
		w.want(`
			backlog 8/0: backlog 8
			backlog 72/0: backlog 72
			check 3/8
			examine 10/32
			late 5: backlog 80 (100%)`)
	})

	t.Run("received after it", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(`
			61 em open
			63 em pass unit=land
			63 binh claim
			70 em correction.received_earlier stated=1 reason
			71 head correction.confirm
			99`)
		w.want(`
			unrecorded 60/0: desk 60
			check 2/8
			examine 36/32: binh 4
			late 10: desk 60 (94%), binh 4 (6%)`)
	})
}

func TestSupplyingMissingDocumentsResetsTimeBudgetOfEveryStep(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		46 binh ask lacks=plan reason
		101 em supplied plan
		191 binh submit`)
	// The timer's first run ended in time, so the overrun in that run is no share of the lateness.
	w.want(`
		check 4/8
		examine 42/32: binh 10
		examine 90/32: binh 58
		sign 0/16
		late 2: binh 58 (100%)`)
}

func TestReissuingResultResetsStepTimeBudgetsButKeepsEarlierLateness(t *testing.T) {
	const lateResult = reachesBinh + `
		94 binh submit
		95 chair sign
		96 kim issue`
	const secondResult = `
		130 em reissue reason
		140 binh submit
		141 chair sign
		142 kim issue
		150`

	for name, meanwhile := range map[string]string{
		"before the hand-over": "",
		"after it": `
			100 em give
			120 em correction.reopen reason
			121 head correction.confirm`,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(lateResult + meanwhile + secondResult)
			w.want(`
				check 4/8
				examine 90/32: binh 58
				sign 1/16
				stamp 1/8
				examine 10/32
				sign 1/16
				stamp 1/8
				late 8: binh 58 (100%)`)
		})
	}
}

func TestRefusalReissuedAsApprovalIsNotCountedAsRefused(t *testing.T) {
	const give = "      give: {to: refused}\n"
	w := newWard(t, edited(licence, give, give+"      reissue: {needs: [reason], sends_back: true, to: examine}\n"), wardFile)
	w.play(reachesBinh + `
		10 binh submit
		11 chair refuse reason
		12 em reissue reason
		13 binh submit
		14 chair sign
		15 kim issue`)
	for _, figure := range attribution.Of(w.history()).Figures() {
		if figure.Refused != 0 {
			t.Errorf("it counts as refused in %+v", figure)
		}
	}
}

func TestReissuingResultStartsNewBreakdownRowsEvenWithoutTimerRestart(t *testing.T) {
	w := newWard(t, edited(licence, "starts: [check, examine]", "starts: [check]"), wardFile)
	w.play(reachesBinh + `
		34 binh submit
		35 chair sign
		36 kim issue
		40 em reissue reason
		70`)
	w.want(`
		check 4/8
		examine 30/32
		sign 1/16
		stamp 1/8
		examine 30/32`)
}

func TestLatenessBeforeAndAfterTimerRestartAddsUp(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		94 binh ask lacks=plan reason
		101 em supplied plan
		111 binh submit
		199`)
	w.want(`
		check 4/8
		examine 90/32: binh 58
		examine 10/32
		sign 88/16: chair 72
		late 16: chair 72 (55%), binh 58 (45%)`)
}

// In each story the applicant comes at hour 21, which restarts the timer, and the desk enters that at hour 101.
func TestDelayInRecordingSuppliedDocumentsIsChargedToFrontDesk(t *testing.T) {
	const asks = reachesBinh + `
		14 binh ask lacks=plan reason`
	const want = `
		check 4/8
		examine 10/32
		unrecorded 80/0: desk 80
		examine 10/32
		late 2: desk 80 (100%)`

	t.Run("with the move that goes on", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(asks + `
			101 em supplied plan stated=21
			111`)
		w.want(want)
	})

	const receive = "      receive: {title: Receive documents, by: desk, needs: [plan]}\n"

	t.Run("with a move that stays, after which the case goes on by itself", func(t *testing.T) {
		automatic := edited(licence, `by: [applicant, desk], needs: ["plan?"]`, "after: supplied")
		w := newWard(t, edited(automatic, "      lapse:", receive+"      lapse:"), wardFile)
		w.play(asks + `
			101 em receive plan stated=21
			111`)
		w.wantSpans(`
			4 check held em
			10 examine held binh
			7 lacking waiting
			80 unrecorded desk
			0 lacking unassigned desk
			10 examine held binh`)
	})

	t.Run("with a move that stays", func(t *testing.T) {
		w := newWard(t, edited(licence, "      lapse:", receive+"      lapse:"), wardFile)
		w.play(asks + `
			101 em receive plan stated=21
			103 em supplied
			111`)
		w.wantSpans(`
			4 check held em
			10 examine held binh
			7 lacking waiting
			80 unrecorded desk
			2 lacking unassigned desk
			8 examine held binh`)
	})

	t.Run("after the case has lapsed", func(t *testing.T) {
		w := newWard(t, edited(licence, "60 days", "40 working hours"), wardFile)
		w.play(asks + `
			101 em correction.reopen plan stated=21 reason
			101 head correction.confirm
			101 em supplied
			111`)
		w.wantSpans(`
			4 check held em
			10 examine held binh
			7 lacking waiting
			80 unrecorded desk
			0 lacking unassigned desk
			10 examine held binh`)
	})
}

func TestTimeBetweenMistakenCaseEndAndReopeningIsChargedToUnitThatEndedCase(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		30 em withdraw
		82 em correction.reopen reason
		82 head correction.confirm
		94`)
	w.want(`
		check 4/8
		examine 38/32: binh 6
		unrecorded 52/0: desk 52
		late 6: desk 52 (90%), binh 6 (10%)`)
}

// Ending the case closes the request to Roads, so that office is not charged the time until the reopening.
func TestConsultedOfficeIsNotChargedForTimeBetweenCaseEndAndReopening(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		10 binh consult
		14 lam agree in=fire
		18 em withdraw
		50 em correction.reopen reason
		50 head correction.confirm
		51 minh agree in=roads
		55`)
	w.wantSpans(`
		4 check held em
		6 examine held binh
		8 opinions asked
		32 unrecorded desk
		1 opinions asked
		4 sign held chair`)
	w.want(`
		check 4/8
		examine 6/32
		opinions 9
		unrecorded 32/0: desk 32
		sign 4/16`)
}

func TestTransitionTakenBackLeavesNoTraceInBreakdown(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		41 binh submit
		41.1 binh take_back
		45`)
	w.want(`
		check 4/8
		examine 41/32: binh 9`)
}

func TestReplacementCaseBreakdownIncludesTimeSpentOnVoidedCase(t *testing.T) {
	const voids = reachesBinh + `
		54 em correction.void reason
		54 head correction.confirm`

	t.Run("once", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(voids + `
			74 em open
			74 em claim
			79 em pass unit=land
			79 cuc claim
			91`)
		w.want(`
			check 9/8: procedure 1
			examine 62/32: binh 18, procedure 12
			unrecorded 20/0: desk 20
			late 3: desk 20 (53%), binh 18 (47%)`)
	})

	t.Run("twice", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(voids + `
			74 em open
			75 em pass unit=works
			75 hai claim
			77 hai correction.void reason
			77 head correction.confirm
			87 em open
			89`)
		w.want(`
			check 7/8
			examine 52/32: binh 18, procedure 2
			unrecorded 20/0: desk 20
			unrecorded 10/0: works 10
			late 1: desk 20 (42%), binh 18 (38%), works 10 (21%)`)
	})

	t.Run("under another procedure", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		permit := edited(licence, "procedure: licence", "procedure: permit")
		w.publish(edited(permit, "88 working", "70 working", "check", "receive"))
		w.load(edited(wardFile, "procedures: {", "procedures: {permit: {version: 1}, "))
		w.play(voids + `
			74 em open procedure=permit
			79`)
		w.want(`
			check 4/8
			examine 50/32: binh 18
			unrecorded 20/0: desk 20
			receive 5/8
			late 9: desk 20 (53%), binh 18 (47%)`)
	})

	t.Run("after a refusal", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + `
			14 binh submit
			21 chair refuse reason
			81 em correction.void reason
			81 head correction.confirm
			91 em open
			93`)
		w.want(`
			check 6/8
			examine 10/32
			sign 7/16
			unrecorded 60/0: board 60
			unrecorded 10/0: desk 10
			late 5: board 60 (86%), desk 10 (14%)`)
	})

	t.Run("but no ruling on that case reaches beyond the void", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(voids)
		voided := w.id
		w.play(`
			74 em open
			91`)

		replacement := w.id
		w.id = voided
		w.play("91 chair rule from=44 to=91 reason")
		w.id = replacement
		w.want(`
			check 21/8: desk 9, procedure 4
			examine 50/32: binh 8, excused 10
			unrecorded 20/0: desk 20
			late 3: desk 29 (62%), excused 10 (21%), binh 8 (17%)`)
	})

	t.Run("that cannot be read", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(voids + `
			89 em open
			91`)
		h := w.history()
		h.Relatives = nil

		a := attribution.Of(h)
		wantBreakdown(t, a, `
			check 2/8
			late 3: procedure 3 (100%)`)
		if !a.IsIncomplete {
			t.Error("the account claims to be complete")
		}
	})
}

func TestStepRenamedByMigrationKeepsOneRowInTimeBreakdown(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		26 binh submit
		29`)
	w.publish(edited(licence, "version: 1", "version: 2", "examine", "appraise"))
	w.load(edited(wardFile, "version: 1", "version: 2"))

	w.play("30")
	renamed := map[string]string{"examine": "appraise"}
	migration := engine.Migration{
		Procedure: "licence", From: 1, To: 2, States: renamed, Reason: "A wrong name", By: "quan",
	}
	_, err := w.engine.Operator().InDistrict("ward").Migrate(t.Context(), migration)
	w.must(err)

	w.play(`
		31 chair back reason
		51`)
	w.want(`
		check 4/8
		appraise 42/32: procedure 10
		sign 5/16`)
}

// The closed day is the hours 16 to 24, so the due date moves from hour 88 to 96.
func TestDayOffDeclaredRetroactivelyIsChargedToNobody(t *testing.T) {
	const closure = `closures: [{date: "2026-03-04", title: Storm}]` + "\n"

	t.Run("in an open case", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + `
			42 binh submit
			90`)
		w.load(wardFile + closure)
		w.play("99")
		w.want(`
			check 4/8
			examine 30/32
			sign 57/16: chair 41
			late 3: chair 41 (100%)`)
	})

	t.Run("in a case that was finished late", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + `
			34 binh submit
			90 chair sign
			93 kim issue
			94`)
		w.load(wardFile + closure)
		w.play("95")
		w.want(`
			check 4/8
			examine 22/32
			sign 56/16: chair 40
			stamp 3/8`)
	})
}

func TestTimeWhileSuspendedCaseWasMistakenlyWithdrawnIsChargedToNobody(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		5 binh suspend reason
		6 em withdraw
		12 em correction.reopen reason
		12 head correction.confirm
		14 binh resume
		15`)
	w.want(`
		check 4/8
		examine 2/32`)
}

// Release 0.7.0 charged the wait to Binh, and so accepted a ruling on his time, which audits must still verify.
func TestWaitForConfirmationOfVoidIsTimeOfAskingUnit(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		10 em correction.void reason
		30 head correction.confirm`)
	w.wantSpans(`
		4 check held em
		6 examine held binh
		20 unrecorded desk`)

	former := attribution.OfIgnoringVoidWaits(w.history()).Spans
	if last := former[len(former)-1]; last.Party.Officer != "binh" || last.Time.Hours() != 26 {
		t.Errorf("ignoring the wait, the last span is %v of %+v, want 26 h of binh", last.Time, last.Party)
	}
}
