package forms

import (
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// The HTML inputs that belong to confidential cases.
const (
	// concernsInput lists the officers whom a new case concerns. Its value noOfficer says that there are none.
	concernsInput = "concerns"
	noOfficer     = "-"
	// namedPrefix precedes the ID of an officer whose name occurs in a new case. The value is excludeAnswer or
	// namesakeAnswer.
	namedPrefix    = "named."
	excludeAnswer  = "exclude"
	namesakeAnswer = "namesake"
	// ShownInput holds the [TransitionForm.Disclosure] that the user saw.
	ShownInput = "shown"
)

// Concerned is the part of an application form that asks which officers a confidential case concerns.
type Concerned struct {
	Officers []view.Choice
	// First is the answer in the menu: an officer's ID, "-" for no officer, or "" if there is no answer yet. Further
	// holds the officers who are ticked as well.
	First   string
	Further []string
	// Named lists the officers whose names occur in the form, and who are not chosen above.
	Named []NamedOfficer
}

// NamedOfficer is the question whether a name in a confidential case means the officer of that name.
type NamedOfficer struct {
	view.Choice
	Answer string // the user's answer so far, or ""
	IsUser bool   // the user cannot be their own namesake
}

// IsTicked reports whether officer is among c.Further.
func (c *Concerned) IsTicked(officer string) bool { return slices.Contains(c.Further, officer) }

// IsAsking reports whether a question about a named officer is still unanswered. c may be nil.
func (c *Concerned) IsAsking() bool {
	return c != nil && slices.ContainsFunc(c.Named, func(officer NamedOfficer) bool { return officer.Answer == "" })
}

// newConcerned fills in the engine's question with the given answers. It returns nil if asked is nil.
func newConcerned(lang i18n.Lang, asked *view.Concerned, user string, given url.Values) *Concerned {
	if asked == nil {
		return nil
	}

	concerned := &Concerned{Officers: SortedChoices(lang, slices.Clone(asked.Officers)), First: given.Get(concernsInput)}
	if chosen := given[concernsInput]; len(chosen) > 1 {
		concerned.Further = chosen[1:]
	}
	for _, officer := range asked.Named {
		if !slices.Contains(given[concernsInput], officer.Value) {
			answer := given.Get(namedPrefix + officer.Value)
			concerned.Named = append(concerned.Named, NamedOfficer{officer, answer, officer.Value == user})
		}
	}
	return concerned
}

// completeConfidentialForm adds to the form of an existing case a question for each officer whom its values name. In
// the form for an exclusion, it offers the officers in a sorted menu.
func completeConfidentialForm(req *ui.Request, form *TransitionForm, option *view.Option, given url.Values) {
	if field := form.FieldFor(engine.KeyOfficer); field != nil && option.Event == engine.Exclude {
		field.Input = "list"
		field.Choices = SortedChoices(req.Lang, slices.Clone(field.Choices))
	}

	for _, officer := range option.Named {
		if officer.Value == req.User.Officer { // the refusal says to let a colleague do it
			continue
		}
		name := namedPrefix + officer.Value
		form.Fields = append(form.Fields, Field{
			Key: name, Name: name, Input: "one", Given: given[name],
			Title: req.Tr("The case contains the name %s. Is that the officer of this office?", officer.Title),
			Choices: []view.Choice{
				{Value: excludeAnswer, Title: req.Tr("Yes, keep the case from this officer")},
				{Value: namesakeAnswer, Title: req.Tr("No, it is somebody else with the same name")},
			},
		})
	}
}

// readConcerned sets cmd.Exclude and cmd.Namesakes from a submitted form.
func readConcerned(cmd *engine.Command, form url.Values) {
	cmd.Exclude, cmd.Namesakes = nil, nil
	for _, officer := range form[concernsInput] {
		if officer != "" && officer != noOfficer {
			cmd.Exclude = append(cmd.Exclude, officer)
		}
	}

	for name := range form {
		officer, isNamed := strings.CutPrefix(name, namedPrefix)
		switch answer := form.Get(name); {
		case isNamed && answer == excludeAnswer:
			cmd.Exclude = append(cmd.Exclude, officer)
		case isNamed && answer == namesakeAnswer:
			cmd.Namesakes = append(cmd.Namesakes, officer)
		}
	}
}

// Disclosure returns what the user must have seen before the form's command is sent: who gains access to a confidential
// case, and which steps become blocked. It returns "" if there is nothing to see.
//
// For a new case it leaves out the readers. The form lists them from the start, and an exclusion only shortens the list.
func (f *TransitionForm) Disclosure() string {
	access := ui.Deref(f.Access)
	blocked := ui.Deref(access.Blocked).Message
	if f.Concerned != nil {
		return blocked
	}
	return access.Notice + blocked
}

// HasUnseenDisclosure reports whether the answers in posted have consequences that the submitted form did not show yet,
// as when the user has chosen to exclude the only officer of a step. f must have been loaded with those answers.
func (f *TransitionForm) HasUnseenDisclosure(posted url.Values) bool {
	return f.Disclosure() != "" && f.Disclosure() != posted.Get(ShownInput)
}
