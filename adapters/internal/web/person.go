package web

import (
	"crypto/sha256"
	_ "embed"
	"fmt"
	"net/http"
	"net/url"
	"regexp"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Person is a pseudonym of the person to whom a page is shown, or "" for an anonymous visitor. People share browsers,
// so whatever a browser keeps is marked with a Person, and is not shown to anybody else. A Person is not a secret, and
// grants nothing.
type Person string

// NewPerson returns the pseudonym for id, which is the same on every server. kind keeps different sorts of id apart.
func NewPerson(kind, id string) Person {
	sum := sha256.Sum256([]byte(kind + " " + id))
	return Person(fmt.Sprintf("%x", sum[:8]))
}

// OfficerPerson returns the pseudonym of an officer.
func OfficerPerson(who view.Identity) Person {
	return NewPerson("officer", who.District+"/"+who.Officer)
}

// WithPerson returns a copy of r whose pages are shown to person.
func WithPerson(r *http.Request, person Person) *http.Request {
	request := RequestOf(r.Context())
	request.Person = person
	return r.WithContext(WithRequest(r.Context(), request))
}

// PersonScript keeps a tab's history and stored input from the next person. It acts on pages that have an element with
// the attributes data-person and data-home.
//
//go:embed person.js
var PersonScript string

// personInput names the hidden input that says to whom a form was shown.
const personInput = "shown_to"

var (
	formTag     = regexp.MustCompile(`(<form\b[^>]*)>`)
	postFormTag = regexp.MustCompile(`<form\b[^>]* method="post"[^>]*>`)
)

// guardForms returns page with every form made safe for a shared browser. It turns autocomplete off, because a browser
// would otherwise suggest what was typed to anybody, and fill it in again after Back. It also marks the forms that are
// posted, for [CheckSender].
func (p Person) guardForms(page []byte) []byte {
	page = formTag.ReplaceAll(page, []byte(`${1} autocomplete="off">`))
	if p == "" {
		return page
	}
	return postFormTag.ReplaceAll(page, []byte(`${0}<input type="hidden" name="`+personInput+`" value="`+string(p)+`">`))
}

// ErrForeignForm is the error that [CheckSender] returns.
var ErrForeignForm = &errs.Error{
	Kind:    errs.ErrDenied,
	Message: i18n.T("nothing was recorded, because this form was opened by somebody who used this browser before you; open a new form"),
}

// CheckSender returns [ErrForeignForm] if the form that r has posted was shown to somebody else. A browser keeps a
// posted form in its history, and offers to send it again after Back. The next person would then see its values, or
// record them in their own name.
func CheckSender(r *http.Request, posted url.Values) error {
	if posted.Has(personInput) && Person(posted.Get(personInput)) != RequestOf(r.Context()).Person {
		return ErrForeignForm
	}
	return nil
}
