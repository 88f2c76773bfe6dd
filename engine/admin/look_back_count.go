package admin

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure"
)

// lookBackCounter counts the limits of a draft over the cases that are added to it.
type lookBackCounter struct {
	draft *procedure.Machine
	lang  i18n.Lang
	doc   LookBack

	open    int
	removed map[[2]string]*RemovedMove // by state and event
	unknown map[i18n.Text]bool
	seen    map[*procedure.Machine]bool
}

// newLookBackCounter returns a counter with an empty row for each clock and step of a draft.
func newLookBackCounter(draft *procedure.Machine, def *procedure.Definition, lang i18n.Lang) *lookBackCounter {
	doc := LookBack{
		Procedure: draft.Name,
		Title:     draft.Title.In(lang),
		Clocks:    []LookBackLimit{},
		Steps:     []LookBackLimit{},
	}
	for _, clock := range draft.Deadlines() {
		doc.Clocks = append(doc.Clocks, LookBackLimit{Name: clock.Name, Title: clock.Title.In(lang)})
	}
	// The steps are those in which the office works, in the order of the file. A wait or an ending is not its work.
	for i := range def.States {
		if state := draft.State(def.States[i].Name); state.Works() {
			doc.Steps = append(doc.Steps, LookBackLimit{Name: state.Name, Title: state.Title.In(lang)})
		}
	}

	return &lookBackCounter{
		draft:   draft,
		lang:    lang,
		doc:     doc,
		removed: map[[2]string]*RemovedMove{},
		unknown: map[i18n.Text]bool{},
		seen:    map[*procedure.Machine]bool{},
	}
}

// add counts a case. It needs Entries, but no History.
func (l *lookBackCounter) add(found *presenter.Case) error {
	runs, err := casefile.Recount(casefile.Premises{Machine: l.draft}, found.Register, found.Entries, found.Now)
	if err != nil {
		return err
	}
	l.doc.Cases++
	if !found.File.Ended() { // it may still become late, so the result says how many such cases there are
		l.open++
	}

	// A case is judged by the limits of the whole case. Only if it has none do the limits of its steps count. Its own
	// version decides that, because the runs come from its journal, which has none for a clock that the draft adds.
	hasClocks := len(found.Machine.Deadlines()) > 0
	countRuns(&l.doc.LookBackCount, runs, func(r *casefile.RecountedRun) bool {
		isOfWholeCase := r.Timer != procedure.VisitClock
		return isOfWholeCase == hasClocks
	})
	for i := range l.doc.Clocks {
		countLimit(&l.doc.Clocks[i], runs, func(r *casefile.RecountedRun) string { return r.Timer })
	}
	for i := range l.doc.Steps {
		countLimit(&l.doc.Steps[i], runs, func(r *casefile.RecountedRun) string { return r.State })
	}

	for i := range runs {
		l.noteUndetermined(&runs[i])
	}
	l.addRemovedMoves(found)

	// A migrated case has run under several versions. Each version is compared with the draft only once.
	for _, version := range append([]*procedure.Machine{found.Machine}, found.Former...) {
		if !l.seen[version] {
			l.seen[version] = true
			l.compareClocks(version)
			l.compareSteps(version)
		}
	}
	return nil
}

// countRuns counts a case as late, in fact or under the draft, if one of the chosen runs of its timers is. The case
// counts once, however many of them are late. The result says whether any run was chosen.
func countRuns(
	count *LookBackCount, runs []casefile.RecountedRun, isChosen func(*casefile.RecountedRun) bool,
) (hasRun bool) {
	var wasLate, wouldBeLate bool
	for i := range runs {
		if run := &runs[i]; isChosen(run) {
			hasRun = true
			wasLate = wasLate || run.WasLate
			wouldBeLate = wouldBeLate || run.WouldBeLate
		}
	}

	if wasLate {
		count.WereLate++
	}
	if wouldBeLate {
		count.WouldBeLate++
	}
	return hasRun
}

func countLimit(l *LookBackLimit, runs []casefile.RecountedRun, nameOf func(*casefile.RecountedRun) string) {
	if countRuns(&l.LookBackCount, runs, func(r *casefile.RecountedRun) bool { return nameOf(r) == l.Name }) {
		l.Cases++
	}
}

// addRemovedMoves counts the moves of a case that the draft lacks, each of them once.
func (l *lookBackCounter) addRemovedMoves(c *presenter.Case) {
	used := map[[2]string]bool{} // by state and event
	state := ""
	// A move that was undone no longer stands, so it is not counted as one that the case has made.
	for _, entry := range casefile.WithoutTakenBack(c.Entries) {
		// These are the kinds of entries that a move of a state writes. The opening belongs to no state, so it would
		// count as removed in every case.
		isMove := entry.Kind == casefile.Moved || entry.Kind == casefile.Stayed || entry.Kind == casefile.Suspended
		if isMove && !l.draftHasMove(state, entry.Event) {
			used[[2]string{state, entry.Event}] = true
		}
		// An entry that enters no state has no To.
		state = cmp.Or(entry.To, state)
	}

	for key := range used {
		if l.removed[key] == nil {
			state := key[0]
			event := key[1]
			// The draft lacks the move, so the titles come from the first case that made it, or else are the names.
			l.removed[key] = &RemovedMove{
				State:      state,
				StateTitle: cmp.Or(c.Labels.States[state].In(c.Lang), state),
				Event:      event,
				Title:      cmp.Or(c.Labels.Events[event].In(c.Lang), event),
			}
		}
		l.removed[key].Cases++
	}
}

func (l *lookBackCounter) draftHasMove(state, event string) bool {
	s := l.draft.State(state)
	return s != nil && s.Move(event) != nil
}

func (l *lookBackCounter) cannotKnow(msg i18n.Msg, args ...any) {
	l.unknown[i18n.T(msg, args...)] = true
}

// noteUndetermined records a limit of the draft that the journal of a case does not determine.
func (l *lookBackCounter) noteUndetermined(r *casefile.RecountedRun) {
	var title i18n.Text
	if k := l.draft.Clock(r.Timer); k != nil {
		title = k.Title
	} else if s := l.draft.State(r.State); s != nil {
		title = s.Title
	}

	if r.IsUnknown && !title.IsZero() {
		l.cannotKnow("The limit of «%s» depends on facts that some cases lack; these keep their recorded result.", title)
	}
}

// compareClocks records the clocks that the draft and a recorded version do not have alike.
func (l *lookBackCounter) compareClocks(was *procedure.Machine) {
	for _, k := range l.draft.Deadlines() {
		switch old := was.Clock(k.Name); {
		case old == nil || old.IsPeriod:
			l.cannotKnow("«%s» is not counted for the cases of version %d, which has no such time limit.", k.Title, was.Version)
		case !k.RunsLike(old):
			l.cannotKnow("«%s» starts, pauses or stops at other steps than in version %d; here it runs as it was recorded.", k.Title, was.Version)
		}
	}

	for _, k := range was.Deadlines() {
		if l.draft.Clock(k.Name) == nil {
			l.cannotKnow("«%s» of version %d is not in the draft; here it keeps its recorded result.", k.Title, was.Version)
		}
	}
}

// compareSteps records the steps that only one of the draft and a recorded version has, and the fields that the draft
// reads and that version lacks.
func (l *lookBackCounter) compareSteps(was *procedure.Machine) {
	for _, s := range l.draft.States {
		if !s.Final() && was.State(s.Name) == nil {
			l.cannotKnow("How long «%s» would have taken in the cases of version %d, which has no such step.", s.Title, was.Version)
		}
	}

	for _, s := range was.States {
		if !s.Final() && l.draft.State(s.Name) == nil {
			l.cannotKnow("How much time would be saved without the step «%s» of version %d; here its time still counts.", s.Title, was.Version)
		}
	}

	for _, f := range l.draft.Fields {
		if was.Field(f.Name) == nil && l.draft.Reads(f.Name) {
			l.cannotKnow("What «%s» would have held in the cases of version %d, which has no such field.", f.Title, was.Version)
		}
	}
}

// result turns the counts into a LookBack. The caller adds the period and the districts.
func (l *lookBackCounter) result() LookBack {
	doc := l.doc
	doc.RemovedMoves = []RemovedMove{}
	for _, move := range l.removed {
		doc.RemovedMoves = append(doc.RemovedMoves, *move)
	}
	// The moves that most cases used come first. The other keys make the order independent of that of the map.
	slices.SortFunc(doc.RemovedMoves, func(a, b RemovedMove) int {
		return cmp.Or(cmp.Compare(b.Cases, a.Cases), cmp.Compare(a.State, b.State), cmp.Compare(a.Event, b.Event))
	})

	var particular []string
	for text := range l.unknown {
		particular = append(particular, text.In(l.lang))
	}
	slices.Sort(particular)

	general := i18n.T("How people would have acted: only the time limits are recalculated, using the recorded times.")
	doc.Unknown = append([]string{general.In(l.lang)}, particular...)
	if l.open > 0 {
		doc.Unknown = append(doc.Unknown, i18n.T("How the open cases (%d) will end; they are counted until now.", l.open).In(l.lang))
	}
	return doc
}
