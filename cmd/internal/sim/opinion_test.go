package sim

import (
	"io"
	"slices"

	"github.com/motcua/motcua/engine/view"
)

// opinion: a request for an opinion and its parent case show little of each other. The request shows only one of the
// parent's reasons, namely the question that was put to its office. The parent offers only those files of the request
// that belong to the answer. Neither the question nor the files are shown after their erasure, or to the applicant.
type opinion struct{}

func (*opinion) afterStep(w *world) {
	for _, label := range w.labelsOf(func(c *view.CaseDetail) bool { return c.Parent != nil }) {
		request := w.cases[label]
		parent := w.cases[w.labels[*request.Parent]]
		if parent == nil {
			continue
		}

		for _, child := range parent.Children {
			if child.ID == request.ID {
				checkQuestion(w, parent, request, child.Name)
				checkAnswerFiles(w, parent, request, child.AnswerFiles)
			}
		}
		checkNothingOfAnOpinionIn(w, applicant, request.ForApplicant(nil))
		checkNothingOfAnOpinionIn(w, applicant, parent.ForApplicant(nil))
	}
}

func (*opinion) atEnd(*world) {}

func checkQuestion(w *world, parent, request *view.CaseDetail, name string) {
	if request.Question == "" {
		return
	}

	var asked string
	for _, e := range parent.History {
		if e.HasReason && slices.ContainsFunc(e.Children, func(made view.Child) bool { return made.Name == name }) {
			asked = e.ReasonText
		}
		if slices.ContainsFunc(e.Children, func(made view.Child) bool { return made.ID == request.ID }) {
			break
		}
	}
	if request.Question != asked {
		w.fail("case %s shows the question %q, but was asked %q", w.labels[request.ID], request.Question, asked)
	}
}

func checkAnswerFiles(w *world, parent, request *view.CaseDetail, files []view.CaseFile) {
	content := func(id, ref string) string {
		file, err := w.engine.Operator().Attachment(w.ctx, id, ref)
		w.check(err)
		defer file.Close()
		text, err := io.ReadAll(file)
		w.check(err)
		return string(text)
	}

	for _, file := range filter(files, func(file view.CaseFile) bool { return file.Size != nil }) {
		if request.Outcome == "" || content(parent.ID, file.Ref) != content(request.ID, "opinion") {
			w.fail("case %s offers %s, which is no answer", w.labels[parent.ID], file.Ref)
		}
	}
}

// checkNothingOfAnOpinionIn checks a case as it is shown to somebody who may read neither questions nor answers.
func checkNothingOfAnOpinionIn(w *world, reader string, c view.CaseDetail) {
	if showsOtherSide(&c) {
		w.fail("%s is shown a question or an answer's file in case %s", reader, w.labels[c.ID])
	}
}

// showsOtherSide reports whether a case shows a question or an answer's file. Both are stored in another case.
func showsOtherSide(c *view.CaseDetail) bool {
	hasFiles := func(child view.Child) bool { return len(child.AnswerFiles) > 0 }
	return c.Question != "" || slices.ContainsFunc(c.Children, hasFiles)
}
