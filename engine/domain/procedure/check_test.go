package procedure

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestEveryDeclarationNeedsTitleInBothLanguages(t *testing.T) {
	runLicence(t, reported("C05"), []licenceCase{
		{"a class", func(l *licence) { l.Classes = []Named{{Name: "remote"}} }, "C05 untitled classes.remote"},
		{"a role", func(l *licence) { l.Roles[0].Title.VI = "" }, "C05 untitled roles.desk"},
		{"a document", func(l *licence) { l.Documents[0].Title.EN = "" }, "C05 untitled documents.form"},
		{"a timer", func(l *licence) { l.legal.Title = i18n.Text{} }, "C05 untitled timers.legal.title"},
		{"the opening", func(l *licence) { l.Open.Title = i18n.Text{} }, "C05 untitled open.title"},
		{"a departure from the law", func(l *licence) {
			l.Legal.Differs = []Named{{Name: "one_new_date"}}
		}, "C05 untitled legal.differs.one_new_date"},
		{"an event of two states is reported once", func(l *licence) {
			l.on(l.sign, "pass", "granted")
			l.pass.Title = i18n.Text{}
		}, "C05 untitled states.check.transitions.pass.title"},
		{"an unreadable title serves the whole event", func(l *licence) {
			l.on(l.sign, "pass", "granted")
			l.pass.Title = i18n.Text{}
			l.unreadable("states.sign.transitions.pass.title")
		}, ""},
	})
}

func TestNamesMustBeWellFormedAndUnique(t *testing.T) {
	runLicence(t, reported("C10"), []licenceCase{
		{"64 characters", func(l *licence) { l.declare(strings.Repeat("a", 64), String) }, ""},
		{"a leading digit", func(l *licence) { l.declare("2nd", String) }, "C04 data.2nd"},
		{"a doubled separator", func(l *licence) { l.declare("a__b", String) }, "C04 data.a__b"},
		{"a value in capitals", func(l *licence) {
			l.declare("kind", Enum).Values = []string{"Shop"}
		}, "C04 data.kind.values.1"},
		{"an issuing procedure in capitals", func(l *licence) {
			l.Documents[0].ResultOf = []string{"Survey"}
		}, "C04 documents.form.result_of"},
		{"a class twice", func(l *licence) {
			l.Classes = []Named{{"far", someText}, {"far", someText}}
		}, "C10 classes.far"},
		{"a reserved event in every state", func(l *licence) {
			l.everywhere("claim", "")
		}, "C10 reserved everywhere.claim"},
		{"only a role may name a rank in a body", func(l *licence) {
			l.declare("head@tax", String)
		}, "C04 data.head@tax"},
		{"one opinion in two states", func(l *licence) {
			l.opinion(l.check)
			l.opinion(l.sign)
		}, ""},
		{"one opinion twice in a state", func(l *licence) {
			l.opinion(l.check)
			l.opinion(l.sign)
			l.opinion(l.sign)
		}, "C10 states.sign.opens.view"},
		{"an opinion named as an earlier child", func(l *licence) {
			l.consult(l.check)
			l.opinion(l.sign)
		}, "C10 states.sign.opens.view"},
		{"a child named as an earlier opinion", func(l *licence) {
			l.opinion(l.check)
			l.consult(l.sign)
		}, "C10 states.sign.opens.view"},
	})
}

func TestPersonalFieldCannotBeMarkedForSearch(t *testing.T) {
	runLicence(t, reported("C04"), []licenceCase{
		{"a public field", func(l *licence) { l.field("note").Search = true }, ""},
		{"a personal field", func(l *licence) {
			l.field("note").Search, l.field("note").Personal = true, true
		}, "C04 data.note.search"},
	})
}

func TestLoopPolicyNeedsMaximumAndMessage(t *testing.T) {
	observe := func(l *licence) any {
		l.on(l.sign, "send_back", "check").SendsBack = true
		return reported("C30")(l)
	}
	runLicence(t, observe, []licenceCase{
		{"both", func(l *licence) { l.LoopPolicy = &LoopPolicy{AtMost: 1, Refuse: someText} }, ""},
		{"no maximum", func(l *licence) { l.LoopPolicy = &LoopPolicy{Refuse: someText} }, "C30 loop_policy"},
		{"an unreadable maximum is not reported again", func(l *licence) {
			l.LoopPolicy = &LoopPolicy{Refuse: someText}
			l.unreadable("loop_policy.at_most")
		}, ""},
		{"an unreadable message is not reported again", func(l *licence) {
			l.LoopPolicy = &LoopPolicy{AtMost: 1}
			l.unreadable("loop_policy.refuse")
		}, ""},
	})
}
