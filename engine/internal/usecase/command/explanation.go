package command

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/apicall/casereader"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

// prepareExplanation loads the findings that an explanation may answer, because the decider knows no findings.
func (x executor) prepareExplanation(ctx context.Context, sub *submission) error {
	described, err := x.Read.Case(ctx, sub.key)
	if err != nil {
		return err
	}
	sub.chooseQuestions(described, x.Read.OpenQuestions(described))
	return nil
}

// chooseQuestions sets s.questions to the findings that Command.Finding names or, if that field is empty, to open, the
// findings that need an explanation. A named finding need not be open, because a finding can be answered again.
//
// If a named finding does not exist, s.questions is nil. The decider then refuses a new command, while a retry still
// gets its original result.
func (s *submission) chooseQuestions(subject *presenter.Case, open []journal.Question) {
	s.questions = nil
	if s.cmd.Finding == "" {
		s.questions = open
	}
	if !s.namesFindings() {
		return
	}

	for id := range strings.FieldsSeq(s.cmd.Finding) {
		i := s.indexOfFinding(subject, id)
		if i < 0 {
			s.questions = nil
			return
		}
		if named := &subject.Found()[i]; !slices.ContainsFunc(s.questions, named.IsAskedBy) {
			s.questions = append(s.questions, named.Question())
		}
	}
}

func (s *submission) namesFindings() bool {
	return s.cmd.Finding != "" && s.cmd.Finding != view.NoFinding
}

// indexOfFinding returns the index in subject.Found() of the finding with the given id, or -1 if there is none.
//
// An id can be ambiguous. If several parties needlessly passed the case on, each gets a finding whose id ends in
// "@party". For an id without that suffix, the first of these findings that the actor may answer is preferred.
func (s *submission) indexOfFinding(subject *presenter.Case, id string) int {
	found := subject.Found()
	named := finding.IndexByID(found, id)
	if named < 0 || !found[named].NamesPasser() || strings.Contains(id, "@") {
		return named
	}

	mayAnswer := casereader.MayAnswer(subject, s.cmd.Actor, s.cmd.For, s.now)
	for i := range found {
		if found[i].NamesPasser() && mayAnswer(found[i].Question()) {
			return i
		}
	}
	return named
}

// mayListFindings reports whether the forms that s asks for may include that of an explanation.
func (s *submission) mayListFindings(subject *presenter.Case) bool {
	if s.cmd.Event != "" {
		return s.cmd.Event == journal.EventAnswer || s.cmd.Event == journal.EventExplain
	}
	return !slices.Contains(s.disabled, journal.EventAnswer) || subject.File.IsAsked(s.cmd.Actor)
}

// withAnswerOption completes options, the actions on subject, with the action by which the actor explains findings
// unasked. It adds nothing if options already offer an explanation, as they do to an officer whom a head has asked.
// If it adds the action, it changes the event of s to [journal.EventAnswer].
func (s *submission) withAnswerOption(subject *presenter.Case, options []decider.Option) ([]decider.Option, error) {
	isOffered := slices.ContainsFunc(options, func(o decider.Option) bool { return o.Event == journal.EventExplain })
	// If the command names a finding, add the option in any case, so that the caller sees the form or the refusal.
	mayAnswer := casereader.MayAnswer(subject, s.cmd.Actor, s.cmd.For, s.now)
	isWanted := s.cmd.Finding != "" || slices.ContainsFunc(s.questions, mayAnswer)
	if isOffered || !isWanted || slices.Contains(s.disabled, journal.EventAnswer) {
		return options, nil
	}

	if s.cmd.Event == "" {
		s.cmd.Event = journal.EventAnswer
		answer, err := s.forms(subject)
		if err != nil {
			return nil, err
		}
		if len(answer) == 0 { // see submission.isForDisplay
			return options, nil
		}
		options = append(options, answer...)
	}
	// The decider leaves By empty, because it does not list this action itself.
	options[len(options)-1].By = []string{decider.ByRespondent}
	return options, nil
}
