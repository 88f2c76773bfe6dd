package admin_test

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// price is what one version of the permit means for an applicant. The zero value stands for no version.
type price struct{ fee, limit string }

// permitFile returns a version of the procedure "permit". legalDate is its key legal.from, or "" for none.
func permitFile(version int, terms price, legalDate string) source.File {
	if legalDate != "" {
		legalDate = fmt.Sprintf(", from: %q", legalDate)
	}
	return source.File{Name: fmt.Sprintf("permit-%d.yaml", version), Text: fmt.Appendf(nil, `language: 1
procedure: permit
version: %d
title: Permit
legal: {basis: [Act]%s}
fee: %s
roles: {desk: Desk}
timers: {legal: {title: Time limit, within: %s, basis: [Act]}}
open: {title: File, by: desk, to: work}
states:
  work: {owner: desk, duty: Examine, within: 1 working day, transitions: {grant: {title: Grant, to: done}}}
  done: {title: Done, outcome: done}
`, version, legalDate, terms.fee, terms.limit)}
}

// areWardsIndependent reports whether t is the run of [forEachStandard] in which each ward chooses its own procedures.
func areWardsIndependent(t *testing.T) bool { return strings.Contains(t.Name(), "independent") }

// fileWithSecondPermit returns the district file that puts version 2 of the permit in force in ward a. That is the
// ward's own file, or its province's if the ward is a member.
func fileWithSecondPermit(t *testing.T) string {
	const procedures = "{letter: {}, permit: {version: 2}}"
	if areWardsIndependent(t) {
		return edited(commune("a"), "[letter]", procedures)
	}
	return standardOwner + "  procedures: " + procedures + "\n"
}

func adoptionOf(files ...source.File) admin.Adoption { return admin.Adoption{Files: files} }

var (
	cheapAndSlow = price{"50 dollars", "10 working days"}
	dearAndSlow  = price{"80 dollars", "10 working days"}
	cheapAndFast = price{"50 dollars", "5 working days"}
	dearAndFast  = price{"80 dollars", "5 working days"}
)

// openPermit opens a case in ward, and returns its version, or 0 if the ward does not run the permit.
func (p testProvince) openPermit(ward string) int {
	p.T.Helper()
	opening := engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "an"}}
	opened, err := p.InDistrict(ward).OpenCase(p.T.Context(), opening)
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrInvalid) {
		return 0
	}
	Must(p.T, err)
	return p.Row(ward, opened.Case).Version
}

func TestForecastComparesWithVersionThatWouldOtherwiseRunOnEachDate(t *testing.T) {
	p, _ := newStandard(t)
	p.wantAdopted(adoptionOf(permitFile(1, cheapAndSlow, "")), `New cases in a, b:
  Permit, in force from now: version 1
    fee: 50 dollars
    Time limit: 10 working days
`)
	p.wantAdopted(adoptionOf(permitFile(2, dearAndSlow, "2026-07-01")))

	// Version 4 is written without the scheduled fee, which is what the administrator must notice.
	pilot := adoptionOf(permitFile(3, cheapAndFast, ""), permitFile(4, cheapAndFast, "2026-07-01"))
	p.wantAdopted(inDistricts(pilot, "a"), `New cases in a:
  Permit, in force from now: version 3 instead of version 1
    fee: 50 dollars
    Time limit: 5 working days instead of 10 working days
  Permit, in force from 01/07/2026: version 4 instead of version 2
    fee: 50 dollars instead of 80 dollars
    Time limit: 5 working days instead of 10 working days
New cases in b:
  Permit, from now: version 1 stays in force
    fee: 50 dollars
    Time limit: 10 working days
  Permit, from 01/07/2026: version 2 stays scheduled
    fee: 80 dollars
    Time limit: 10 working days
`)
}

// A forecast is brief if it has more than five procedures. Of these seven, only permit6 gets another fee.
func TestForecastOfManyProceduresListsChangedFeesFirstAndOmitsTermsThatStay(t *testing.T) {
	p, _ := newStandard(t)
	list := func(version int, lastTerms price) (files []source.File) {
		for i, terms := range append(slices.Repeat([]price{cheapAndSlow}, 6), lastTerms) {
			name := fmt.Sprint("permit", i)
			text := edited(string(permitFile(version, terms, "").Text), "permit", name, "Permit", name)
			files = append(files, source.File{Name: name + ".yaml", Text: []byte(text)})
		}
		return files
	}
	p.wantAdopted(adoptionOf(list(1, cheapAndSlow)...))
	p.wantAdopted(adoptionOf(list(2, dearAndSlow)...), `New cases in a, b:
  permit6, in force from now: version 2 instead of version 1
    fee: 80 dollars instead of 50 dollars
  permit0, in force from now: version 2 instead of version 1
  permit1, in force from now: version 2 instead of version 1
  permit2, in force from now: version 2 instead of version 1
  permit3, in force from now: version 2 instead of version 1
  permit4, in force from now: version 2 instead of version 1
  permit5, in force from now: version 2 instead of version 1
`)
}

func TestDistrictFileSaysThatItChangesFee(t *testing.T) {
	for on, when := range map[int]string{0: "now", 7: "09/03/2026"} {
		forEachStandard(t, func(t *testing.T, p testProvince) {
			p.Client = p.InLanguage(i18n.EN)
			p.wantAdopted(adoptionOf(permitFile(1, cheapAndSlow, "")))
			p.publish(permitFile(2, dearAndSlow, ""))

			file := fileWithSecondPermit(t)
			var opts admin.LoadOptions
			if on != 0 {
				opts.On = dayAfter(on)
			}
			for _, opts.DryRun = range []bool{true, false} {
				wantText(t, render.Text(p.loadAll(opts, file), i18n.EN),
					"Permit, in force from "+when+": version 2 instead of version 1\n    fee: 80 dollars instead of 50 dollars\n")
			}
			if got := p.loadAll(admin.LoadOptions{}, edited(file, "version: 2", "")).Forecasts; got != nil {
				t.Errorf("a file that changes no version has the forecasts %+v", got)
			}
		})
	}
}

func TestCancellingScheduledDistrictFileSaysWhichFeeAndLimitStay(t *testing.T) {
	forEachStandard(t, func(t *testing.T, p testProvince) {
		p.Client = p.InLanguage(i18n.EN)
		p.wantAdopted(adoptionOf(permitFile(1, cheapAndSlow, "")))
		p.publish(permitFile(2, dearAndFast, ""))

		file := fileWithSecondPermit(t)
		owner := admin.For(p.InDistrict(p.loadAll(admin.LoadOptions{On: dayAfter(7)}, file).Districts[0].District))
		history, err := owner.DistrictHistory(t.Context())
		Must(t, err)
		effect, err := owner.CancelPlan(t.Context(), history.Plans[0].ID)
		Must(t, err)

		wantText(t, render.Text(effect, i18n.EN), `  Permit, from now: version 1 stays in force
    fee: 50 dollars
    Time limit: 10 working days
  Permit, in force from 09/03/2026: version 1 instead of version 2
    fee: 50 dollars instead of 80 dollars
    Time limit: 10 working days instead of 5 working days
`)
		if effect.Notes != nil {
			t.Errorf("the cancellation has the notes %q", effect.Notes)
		}
		p.skipTo(8)
		if got := p.openPermit("a"); got != 1 {
			t.Errorf("after the cancelled date, a case gets version %d, want 1", got)
		}
	})
}

func TestDistrictFileSaysThatItSchedulesFeeAfterAnotherScheduledChange(t *testing.T) {
	p, _ := newStandard(t)
	p.Client = p.InLanguage(i18n.EN)
	p.wantAdopted(adoptionOf(permitFile(1, cheapAndSlow, "")))
	p.adopt(admin.Adoption{Version: 2, On: dayAfter(2)})
	p.publish(permitFile(2, dearAndSlow, "2026-07-01"))

	effect := p.loadAll(admin.LoadOptions{}, standardOwner+"  procedures: {letter: {}, permit: {version: 2}}\n")
	wantText(t, render.Text(effect, i18n.EN), "New cases in a, b:\n",
		"Permit, in force from 01/07/2026: version 2 instead of version 1\n    fee: 80 dollars instead of 50 dollars\n")
}

// Ward a runs the dear version 2, and ward d the cheap version 1. Either a absorbs d, or both become the new ward m.
func TestMergerSaysThatItChangesFeeInFormerWard(t *testing.T) {
	for successor, merged := range map[string]string{"a": "d", "m": "a, d"} {
		forEachStandard(t, func(t *testing.T, p testProvince) {
			p.Client = p.InLanguage(i18n.EN)
			fileOf := followingWard
			if areWardsIndependent(t) {
				fileOf = func(ward string) string { return edited(commune(ward), "[letter]", "[letter, permit]") }
			}
			p.wantAdopted(adoptionOf(permitFile(1, cheapAndSlow, "")))
			p.Load(edited(fileOf("d"), "head: an", "head: ba", "an: [desk], chi: [boss], quan:", "ba: [desk], dao: [boss], em:"))
			p.wantAdopted(inDistricts(adoptionOf(permitFile(2, dearAndSlow, "")), "a"))

			merger := fileOf(successor) + "continues: [" + merged + "]\n"
			for _, isDryRun := range []bool{true, false} {
				wantText(t, render.Text(p.loadAll(admin.LoadOptions{DryRun: isDryRun}, merger), i18n.EN), `New cases in d:
  Permit, in force from now: version 2 instead of version 1
    fee: 80 dollars instead of 50 dollars
`)
			}
			if got := p.openPermit(successor); got != 2 {
				t.Errorf("a case in %s gets version %d, want 2", successor, got)
			}
		})
	}
}

func TestForecastWarnsOfScheduledDistrictFileThatItCannotInclude(t *testing.T) {
	p := virtualProvince(t)
	p.loadAll(admin.LoadOptions{On: dayAfter(7)}, edited(commune("a"), "[letter]", "{letter: {version: 3}}"))
	p.loadAll(admin.LoadOptions{On: dayAfter(8)}, edited(commune("b"), "chi:", "cam:"))

	text, _ := p.tryAdopt(letter(2, 0))
	wantText(t, text, "A district file that is scheduled for 09/03/2026 also changes “Letter”")
	if strings.Contains(text, "10/03/2026") {
		t.Errorf("the adoption warns of a file that changes only the staff:\n%s", text)
	}
}

func TestAdoptionAfterLegalDateCountsOpenCasesReceivedSince(t *testing.T) {
	forEachStandard(t, func(t *testing.T, p testProvince) {
		p.wantAdopted(adoptionOf(permitFile(1, dearAndSlow, "2026-01-01")))
		p.openPermit("a") // on 2 March, before the legal date
		p.skipTo(1)
		p.openPermit("a")
		p.openPermit("b")
		p.skipTo(3)

		const warning = "its legal date, 03/03/2026, has passed; open cases received since then that keep an earlier version: "
		late := adoptionOf(permitFile(2, cheapAndSlow, "2026-03-03"))
		late.DryRun = true
		p.wantAdopted(inDistricts(late, "b"), warning+"1")
		p.wantAdopted(inDistricts(late, "c"), "03/03/2026, has passed; no case received since then is open")
		late.On = dayAfter(7)
		p.wantAdopted(late, warning+"2")
		p.wantAdopted(adoptionOf(late.Files...), warning+"2")

		// The next version has merely kept the date of the file from which it was copied.
		if text, _ := p.tryAdopt(adoptionOf(permitFile(3, cheapAndFast, "2026-03-03"))); strings.Contains(text, "legal date") {
			t.Errorf("a copied legal date is reported as passed:\n%s", text)
		}
	})
}

// The permit declares the role "idle", which no step uses.
func TestDryRunOfAdoptionGivesSameWarningsAsRealRun(t *testing.T) {
	p, _ := newStandard(t)
	file := permitFile(1, cheapAndSlow, "")
	file.Text = []byte(edited(string(file.Text), "roles: {", "roles: {idle: Nobody, "))
	adoption := admin.Adoption{Files: []source.File{file}, Bindings: map[string][]string{"idle": {"desk"}}}

	var warnings [][]string
	for _, adoption.DryRun = range []bool{true, false} {
		effect, err := admin.For(p.Client).Adopt(t.Context(), adoption)
		Must(t, err)
		warnings = append(warnings, effect.Warnings)
	}
	if !strings.Contains(fmt.Sprint(warnings[1]), "idle") || !slices.Equal(warnings[0], warnings[1]) {
		t.Errorf("the dry run warns %q, and the real run %q; want one text about “idle”", warnings[0], warnings[1])
	}
}

// The random rollouts take place on this many Mondays, in these wards.
const rolloutWeeks = 5

var rolloutWards = []string{"a", "b", "c"}

// wardWeek is one ward on the Monday of one week, counted from 0.
type wardWeek struct {
	ward string
	week int
}

// rollout makes random changes to the versions of the permit.
type rollout struct {
	testProvince
	random *rand.Rand
	week   int
	prices []price // by version
}

// nextChange returns a random adoption, pilot, withdrawal or repeal, for now or for a later week.
func (r *rollout) nextChange() (change admin.Adoption) {
	someDate := func() calendar.Date { return dayAfter(7 * (r.week + r.random.IntN(rolloutWeeks-r.week))) }
	newVersion := func(legalDate string) source.File {
		terms := []price{cheapAndSlow, dearAndSlow, cheapAndFast, dearAndFast}[r.random.IntN(4)]
		r.prices = append(r.prices, terms)
		file := permitFile(len(r.prices)-1, terms, legalDate)
		r.publish(file)
		return file
	}
	someVersion := 1 + r.random.IntN(len(r.prices)-1)

	switch r.random.IntN(10) {
	case 0, 1:
		change = adoptionOf(newVersion(""))
	case 2, 3:
		change = adoptionOf(newVersion(someDate().String()))
	case 4, 5:
		change = adoptionOf(newVersion(""), newVersion(someDate().String()))
	case 6:
		change = admin.Adoption{Procedure: "permit", Version: someVersion}
	case 7, 8:
		change = admin.Adoption{Procedure: "permit", Version: someVersion, Withdraw: true}
	default:
		change = admin.Adoption{Procedure: "permit", Withdraw: true}
	}

	if r.random.IntN(3) == 0 {
		change.On = someDate()
	}
	if r.random.IntN(2) == 0 {
		first := r.random.IntN(len(rolloutWards))
		change.Districts = rolloutWards[first:min(first+1+r.random.IntN(2), len(rolloutWards))]
	}
	return change
}

// observe opens a case in every ward in this and each later week, in a copy of the database, and returns their prices.
func (r *rollout) observe() map[wardWeek]price {
	db := memory.New(memory.Config{Virtual: true})
	Must(r.T, ErrOf(backup.Write(r.T.Context(), r.Engine, db, backup.Options{})))
	future := testProvince{OpenCity(r.T, engine.Config{Store: db, Log: slog.New(slog.DiscardHandler)})}

	seen := map[wardWeek]price{}
	for week := r.week; week < rolloutWeeks; week++ {
		if week > r.week {
			future.skipTo(7 * week)
		}
		for _, ward := range rolloutWards {
			seen[wardWeek{ward, week}] = r.prices[future.openPermit(ward)]
		}
	}
	return seen
}

// forecastFor returns the prices that effect gives for one ward and week, with and without the change. It reports false
// if effect does not mention the ward.
func forecastFor(effect admin.Effect, at wardWeek) (is, otherwise price, ok bool) {
	priceOf := func(terms admin.Terms) price {
		if terms.Version == 0 {
			return price{}
		}
		return price{terms.Fee, terms.Limits[0].Budget.In(i18n.EN)}
	}
	for _, forecast := range effect.Forecasts {
		for _, period := range forecast.Periods {
			if slices.Contains(forecast.Districts, at.ward) && period.From <= dayAfter(7*at.week) {
				is, otherwise, ok = priceOf(period.Terms), priceOf(period.Otherwise), true
			}
		}
	}
	return is, otherwise, ok
}

// checkChange makes one random change, and compares its result with the cases that the wards open with and without the
// change. It takes the prices without the change, and returns the prices with it.
func (r *rollout) checkChange(t *testing.T, before map[wardWeek]price) (after map[wardWeek]price) {
	change := r.nextChange()
	client := admin.For(r.InLanguage(i18n.EN))
	change.DryRun = true
	preview, err := client.Adopt(t.Context(), change)
	if errors.Is(err, errs.ErrInvalid) || errors.Is(err, errs.ErrNotFound) {
		return before
	}
	Must(t, err)
	change.DryRun = false
	effect, err := client.Adopt(t.Context(), change)
	Must(t, err)

	text := render.Text(effect, i18n.EN)
	t.Logf("week %d, withdrawal %t, districts %v:\n%s", r.week, change.Withdraw, change.Districts, text)
	if !reflect.DeepEqual(render.ForecastGroups(preview, i18n.EN), render.ForecastGroups(effect, i18n.EN)) {
		t.Fatalf("the dry run said something else:\n%s", render.Text(preview, i18n.EN))
	}

	after = r.observe()
	for at, got := range after {
		was := before[at]
		is, otherwise, isMentioned := forecastFor(effect, at)
		if (isMentioned || got != was) && (is != got || otherwise != was) {
			t.Fatalf("in %+v, a case gets %v instead of %v, but the result says %v instead of %v", at, got, was, is, otherwise)
		}

		replaces := got != price{} && was != price{}
		if replaces && got.fee != was.fee {
			wantText(t, text, "fee: "+got.fee+" instead of "+was.fee)
		}
		if replaces && got.limit != was.limit {
			wantText(t, text, "Time limit: "+got.limit+" instead of "+was.limit)
		}
	}
	return after
}

// checkCoverage checks that the coverage report has an exception for one of any two members whose prices ever differ.
func (r *rollout) checkCoverage(t *testing.T, prices map[wardWeek]price) {
	coverage, err := admin.For(r.Client).Coverage(t.Context())
	Must(t, err)
	isListed := func(at wardWeek) bool {
		return slices.ContainsFunc(coverage.Exceptions, func(e admin.Exception) bool {
			return slices.Contains(e.Districts, at.ward) && e.From <= dayAfter(7*at.week)
		})
	}
	for at, own := range prices {
		first := wardWeek{rolloutWards[0], at.week}
		if own != prices[first] && !isListed(at) && !isListed(first) {
			t.Fatalf("%+v differs from %+v, but the exceptions are %+v", at, first, coverage.Exceptions)
		}
	}
}

func TestRandomRolloutsReportEveryChangeOfFeeOrLegalLimit(t *testing.T) {
	for seed := range testenv.Choose[uint64](1, 4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			forEachStandard(t, func(t *testing.T, p testProvince) {
				random := rand.New(rand.NewPCG(seed, 0))
				r := &rollout{testProvince: p, random: random, prices: []price{{}, cheapAndSlow}}
				r.wantAdopted(adoptionOf(permitFile(1, cheapAndSlow, "")))

				prices := r.observe()
				for ; r.week < rolloutWeeks-2; r.week++ {
					r.skipTo(7 * r.week)
					for range 4 {
						prices = r.checkChange(t, prices)
						r.checkCoverage(t, prices)
					}
					maps.DeleteFunc(prices, func(at wardWeek, _ price) bool { return at.week == r.week })
				}
			})
		})
	}
}
